import { describe, expect, it } from '@jest/globals';
import { type ExportedKey, type KeySelection, readExports, selectKeys } from '../consul/consul-export.js';
import { fromConsul } from '../consul/from-consul.js';
import { effectiveValues } from './effective-values.js';
import { fromApollo } from './from-apollo.js';
import { fromNacos } from './from-nacos.js';
import { fromSpring } from './from-spring.js';
import type { SourceFile } from './imported-document.js';
import { preserveValues } from './preserve-values.js';
import { shareValues } from './share-values.js';
import type { Source } from './source.js';

type Texts = Readonly<Record<string, string>>;

const files = (texts: Texts): SourceFile[] => Object.entries(texts).map(([path, text]) => ({ path, text }));

/** Lists each document as `application profile name format`, with `-` for an absent field. */
const placesOf = (source: Source): string[] =>
  preserveValues(source).documents.map(
    ({ application = '-', format, name, profile = '-' }) => `${application} ${profile} ${name} ${format}`,
  );

/** What `till` or `till prod` sees after the import. */
function seen(source: Source, who: string): object {
  const [application, ...profiles] = who.split(' ');
  const { documents } = preserveValues(source, profiles.length > 1 ? [profiles] : []);
  return Object.fromEntries(effectiveValues(documents, { application, profiles }));
}

describe('the directory of a Spring Cloud Config server', () => {
  const onProfile = (expression: string): string => `---\nspring.config.activate.on-profile: "${expression}"\n`;

  it('has applications, their profiles, and what all of them share', () => {
    const source = fromSpring(
      files({
        '.github/workflows/ci.yml': 'on: push',
        'README.md': 'no configuration',
        'application.yml': 'a: 1',
        'application-eu.properties': 'b=2',
        'web.yml': 'a: 3',
        'web-eu.yml': 'a: 4',
        'order-service.yml': 'a: 5',
        'order-service-dev.yml': 'a: 6',
        'billing/mail-eu.yml': 'a: 7',
        'web.json': '{}',
      }),
    );
    expect(placesOf(source).sort()).toEqual([
      '- - main yaml',
      '- eu main properties',
      'mail eu main yaml',
      'order-service - main yaml',
      'order-service dev main yaml',
      'web - main yaml',
      'web eu main yaml',
    ]);
    expect(source.notes).toContain('skipped files that are neither YAML nor properties: web.json');
  });

  it.each([
    ['readTimeout', [expect.stringContaining('t.read-timeout and t.readTimeout')]],
    ['read-timeout', []],
  ])('warns if %s overrides a default only in Spring', (name, notes) => {
    const texts = { 'application.yml': 't.read-timeout: 1', 'web.yml': `t: { ${name}: 2 }` };
    expect(preserveValues(fromSpring(files(texts))).notes.filter((note) => note.includes('spelling'))).toEqual(notes);
  });

  it('has several documents in one file, each for its profile, with its comments', () => {
    const text =
      'port: 80\n---\nspring:\n  config:\n    activate:\n      on-profile: eu\n  x: 2\n# euro\nport: 81\n---\nspring.x: 1\n';
    const { documents } = preserveValues(fromSpring(files({ 'web.yml': text })));
    expect(documents.slice(0, 3).map(({ profile, content }) => [profile, content])).toEqual([
      [undefined, 'port: 80\n'],
      [undefined, 'spring.x: 1\n'],
      ['eu', 'spring:\n  x: 2\n# euro\nport: 81\n'],
    ]);
  });

  it.each<[string, Texts, string, object]>([
    [
      'a shared profile overrides the application',
      { 'application-prod.yml': 'a: live', 'till.yml': 'a: sandbox' },
      'till prod',
      { a: 'live' },
    ],
    [
      'the last of two profiles wins',
      { 'application-eu.yml': 'a: eu', 'till-prod.yml': 'a: prod', 'till.yml': 'b: 1' },
      'till prod eu',
      { a: 'eu', b: 1 },
    ],
    ['the profile default', { 'till-default.yml': 'a: 1', 'till.yml': 'a: 0' }, 'till', { a: 1 }],
    ['a key of a negation', { 'till.yml': `a: 1\n${onProfile('!prod')}b: 2` }, 'till prod', { a: 1 }],
    [
      'an imported file, and its profile',
      { 'application.yml': 'a: 1\nspring.config.import: classpath:/db.yml', 'db.yml': 'a: 2', 'db-prod.yml': 'b: 3' },
      'till prod',
      { a: 2, b: 3 },
    ],
    ['two profiles at once', { 'till.yml': `a: 1\n${onProfile('prod & eu')}a: 2` }, 'till prod eu', { a: 2 }],
    ['one of two profiles', { 'till.yml': `a: 1\n${onProfile('prod & eu')}a: 2` }, 'till prod', { a: 1 }],
    [
      'an include within a profile',
      { 'application-dev.yml': 'spring.profiles.include: x\na: 1', 'application-x.yml': 'a: 2' },
      'till dev',
      { a: 2, 'spring.profiles.include': 'x' },
    ],
    ['carriage returns alone', { 'till.yml': '# shop\ra: 1\r---\rb: off\r' }, 'till', { a: 1, b: false }],
    ['properties override YAML', { 'till.properties': 'a=2', 'till.yml': 'a: 1\nb: 1' }, 'till', { a: '2', b: 1 }],
    ['a document for two profiles', { 'till.yml': `a: 1\n${onProfile('dev,test')}a: 2` }, 'till test', { a: 2 }],
    ['a negated profile', { 'till.yml': `a: 1\n${onProfile('!prod')}a: 2` }, 'till prod', { a: 1 }],
    [
      'a divided properties file',
      { 'till.properties': 'a=1\n#---\nspring.config.activate.on-profile=prod\na=2' },
      'till dev',
      { a: '1' },
    ],
    [
      'a folder for each application',
      { 'till/application.yml': 'a: 1', 'mail/application.yml': 'a: 2' },
      'till',
      { a: 1 },
    ],
    ['only files of profiles', { 'till-dev.yml': 'a: 1', 'till-prod.yml': 'a: 2' }, 'till prod', { a: 2 }],
    [
      'a name that begins with another',
      { 'order.yml': 'a: 1', 'order-history.yml': 'b: 2', 'order-history-prod.yml': 'c: 3' },
      'order-history prod',
      { b: 2, c: 3 },
    ],
    [
      'YAML 1.1',
      { 'till.yml': 'a: off\nb: 010\nc: 1_000\nd: 1:30\ne:\nf: 0o7\non: "no"' },
      'till',
      { a: false, b: 8, c: 1000, d: 90, e: '', f: '0o7', true: 'no' },
    ],
  ])('keeps its values: %s', (_title, texts, who, values) => {
    expect(seen(fromSpring(files(texts)), who)).toEqual(values);
  });

  it.each<[Texts, string]>([
    [
      { 'web.yml': 'a: 1', 'web-eu.yml': 'a: 2' },
      'web-eu (or the profile eu of web); list all applications with --applications',
    ],
    [{ 'prod/till.yml': 'a: 1', 'dev/till.yml': 'a: 2' }, '--search-paths'],
    [{ 'till.yml': `a: 1\n${onProfile('prod & eu & a')}a: 2` }, 'need the profiles prod and eu and a at once'],
    [{ 'till.yml': `a: 1\n${onProfile('!prod')}spring.profiles.include: eu` }, 'depends on a profile expression'],
    [{ 'till.yml': 'spring.config.activate.on-cloud-platform: kubernetes' }, 'cannot evaluate'],
    [{ 'till.yml': 'key: "{cipher}abc"' }, 'key is encrypted with {cipher}'],
    [{ 'till.yml': 'hosts: [a, b]', 'till-prod.properties': 'hosts[1]=c' }, 'hosts[1] overrides an entry'],
    [{ 'till.yml': 'a: 1\n---\nb: 1\nb: 2' }, 'till.yml:4:1: the key "b" is there twice'],
  ])('stops where values would differ: %j', (texts, message) => {
    expect(() => preserveValues(fromSpring(files(texts)))).toThrow(message);
  });

  it('searches the folders of profiles in the order of the profiles', () => {
    const source = fromSpring(files({ 'prod/till.yml': 'a: 1', 'eu/application.yml': 'a: 2' }), {
      searchPaths: ['{profile}'],
    });
    expect(seen(source, 'till prod eu')).toEqual({ a: 2 });
  });

  it('takes the options that its messages name', () => {
    expect(
      seen(fromSpring(files({ 'web.yml': 'a: 1', 'web-eu.yml': 'a: 2' }), { applications: ['web'] }), 'web eu'),
    ).toEqual({ a: 2 });
    expect(
      seen(
        fromSpring(files({ 'prod/till.yml': 'a: 1', 'dev/till.yml': 'a: 2' }), { searchPaths: ['{profile}'] }),
        'till prod',
      ),
    ).toEqual({ a: 1 });
  });

  it("reads an application's resources as Spring Boot does", () => {
    const texts = {
      'application.yml': 'a: 1',
      'config/application.yml': 'a: 2',
      'openapi.yml': '- x',
      'logback.xml': '',
    };
    const source = fromSpring(files(texts), { isResources: true });
    expect([seen(source, 'till'), source.skipped]).toEqual([{ a: 2 }, []]);
  });
});

describe("the export of Nacos's console", () => {
  it('has groups, and a type that counts where the name has no ending', () => {
    const metadata =
      'metadata:\n- {dataId: limits, group: EDGE, type: json}\n- {dataId: web-dev.properties, group: DEFAULT_GROUP, type: text}\n';
    const source = fromNacos(
      files({
        '.metadata.yml': metadata,
        'DEFAULT_GROUP/web.yaml': 'a: 1\n---\nb: off',
        'DEFAULT_GROUP/web-dev.properties': 'a=2',
        'EDGE/limits': '{}',
      }),
    );
    expect(placesOf(source)).toEqual([
      'limits - EDGE json',
      'web - main yaml',
      'web - main-2 yaml',
      'web dev main properties',
    ]);
    expect(seen(source, 'web dev')).toEqual({ a: '2', b: false });
  });

  it('does not mix the groups of one application', () => {
    const exported = files({ 'DEV/web.yaml': 'a: 1', 'PROD/web.yaml': 'a: 2' });
    expect(() => fromNacos(exported)).toThrow('web is in the groups DEV, PROD');
    expect(seen(fromNacos(exported, { group: 'DEV' }), 'web')).toEqual({ a: 1 });
  });
});

describe("the export of Apollo's portal", () => {
  const items = (values: Texts): string =>
    JSON.stringify([
      { key: '', value: '', comment: '# note' },
      ...Object.entries(values).map(([key, value]) => ({ id: 0, key, value })),
    ]);

  it('has environments and clusters, as lists of items or as text', () => {
    const exported = files({
      'web+application.appnamespace.metadata': '{}',
      'ada/web/app.metadata': '{}',
      'ada/web/DEV/default.cluster.metadata': '{}',
      'ada/web/DEV/web+default+application.properties': items({ 'a.b': ' C:\\x\n' }),
      'ada/web/DEV/web+eu+application.properties': '[]',
      'ada/web/DEV/web+eu+limits.yml': items({ content: 'max: 2' }),
      'ada/web/PRO/web+default+application.properties': 'a = 3',
    });
    expect(placesOf(fromApollo(exported, { env: 'DEV' }))).toEqual([
      'web - application properties',
      'web eu limits yaml',
    ]);
    expect(seen(fromApollo(exported, { env: 'DEV' }), 'web eu')).toEqual({ 'a.b': ' C:\\x\n', max: 2 });
    expect(seen(fromApollo(exported, { env: 'PRO' }), 'web')).toEqual({ a: '3' });
    expect(() => fromApollo(exported)).toThrow('say which environment: --env DEV or --env PRO');
  });

  it('keeps the comments and the order of its items', () => {
    const text = JSON.stringify([
      { key: '', value: '', comment: '# Limits', lineNum: 1 },
      { key: 'b', value: '1', comment: 'In seconds\r\nc=3', lineNum: 2 },
      { key: '', value: '', comment: '', lineNum: 3 },
      { key: 'a', value: '2', comment: null, lineNum: 4 },
    ]);
    const [part] = fromApollo(files({ 'DEV/web+default+application.properties': text })).parts;
    expect(part!.content).toBe('# Limits\n# In seconds\n# c=3\nb=1\n\na=2\n');
  });

  it('has clusters that replace a whole namespace', () => {
    const exported = files({
      'DEV/web+default+application.properties': items({ a: '1', b: '1' }),
      'DEV/web+eu+application.properties': items({ a: '2' }),
    });
    expect(seen(fromApollo(exported), 'web eu')).toEqual({ a: '2' });
    expect(seen(fromApollo(exported, { cluster: 'eu' }), 'web')).toEqual({ a: '2' });
  });

  it('has public namespaces that applications override', () => {
    const exported = files({
      'infra+shop.db.appnamespace.metadata': '{"name":"shop.db","appId":"infra","isPublic":true}',
      'DEV/infra+default+shop.db.properties': items({ url: 'main', pool: '5' }),
      'DEV/web+default+shop.db.properties': items({ pool: '9' }),
    });
    expect(seen(fromApollo(exported), 'web')).toEqual({ url: 'main', pool: '9' });
  });

  it('shares the values of a public namespace, with those of each cluster', () => {
    const exported = files({
      'infra+shop.db.appnamespace.metadata': '{"name":"shop.db","appId":"infra","isPublic":true}',
      'DEV/infra+default+shop.db.properties': items({ url: 'main', 'hosts[0]': 'a', 'odd key': '1' }),
      'DEV/infra+eu+shop.db.properties': items({ url: 'eu' }),
      'DEV/web+default+shop.db.properties': '[]',
    });
    const source = shareValues(fromApollo(exported), []);
    expect(source.parts.find(({ application }) => application === 'web')!.content).toContain(
      'url={corral:shared:shop.db.url}',
    );
    expect([seen(source, 'web'), seen(source, 'web eu')]).toEqual([
      { url: 'main', hosts: ['a'], 'odd key': '1' },
      { url: 'eu' },
    ]);
  });

  it('needs the order of namespaces that set the same key', () => {
    const exported = files({
      'DEV/web+default+application.properties': items({ a: '1' }),
      'DEV/web+default+db.properties': items({ a: '2' }),
    });
    expect(() => fromApollo(exported)).toThrow('web: several namespaces set a');
    expect(seen(fromApollo(exported, { order: ['application', 'db'] }), 'web')).toEqual({ a: '1' });
  });
});

describe('the keys of Consul', () => {
  const exported = (texts: Texts, selection: KeySelection = { namespace: 'config' }): ExportedKey[] => {
    const entries = Object.entries(texts).map(([key, text]) => ({ key, flags: 0, value: btoa(text) }));
    return selectKeys(readExports(files({ 'kv.json': JSON.stringify(entries) })), selection).selected;
  };

  it('are documents and properties', () => {
    const source = fromConsul(
      exported({
        'config/': '',
        'config/application/data': 'a: 1',
        'config/web,eu/data': 'a=2\r\n# b\r\n',
        'config/web/server/port': '80',
        'config/web/server/name': 'a b',
        'locks/web/owner': 'x',
      }),
    );
    expect(placesOf(source)).toEqual(['- - main yaml', 'web eu main properties', 'web - properties properties']);
    expect(seen(source, 'web eu')).toEqual({ a: '2', 'server.name': 'a b', 'server.port': '80' });
    expect(() => readExports(files({ 'kv.json': '{}' }))).toThrow('kv.json is not the output of "consul kv export"');
  });

  it('are files', () => {
    expect(
      seen(
        fromConsul(
          exported({
            'config/web.yml': 'a: 1\nb: 1',
            'config/web-prod.properties': 'a=2',
            'config/web,prod.yml': 'b: 3',
          }),
        ),
        'web prod',
      ),
    ).toEqual({ a: '2', b: 3 });
  });

  it('of several prefixes or formats are not mixed', () => {
    const prefixed = { 'dev/web/a': '1', 'prod/web/a': '2' };
    expect(() => exported(prefixed)).toThrow('--prefix');
    expect(seen(fromConsul(exported(prefixed, { namespace: 'config', prefix: 'dev' })), 'web')).toEqual({ a: '1' });
    const mixed = exported({ 'config/web/data': 'a: 1', 'config/web/a': '2' });
    expect(() => fromConsul(mixed)).toThrow('--format');
    expect(seen(fromConsul(mixed, { format: 'yaml' }), 'web')).toEqual({ a: 1 });
  });
});
