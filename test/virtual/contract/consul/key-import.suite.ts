import { ConfigStore } from '@corral/live-config';
import { fetchOver, type TestPlatform } from '@corral/platform/testing';
import { beforeAll, expect, it, jest } from '@jest/globals';
import { writeFileSync } from 'node:fs';
import { type CliStage, type Via, VIAS } from '../cli/cli-stage.js';
import { CONSUL_ON } from './consul-caller.js';

/** The values are in Latin-1, so that each character is one byte. */
type Keys = Readonly<Record<string, string>>;

export function keyImportSuite(stage: CliStage): void {
  let platform: TestPlatform;
  beforeAll(async () => {
    const environment = { ...CONSUL_ON, CORRAL_PLATFORM_CONFIG_KEY_FILE: stage.keyFile };
    platform = await stage.cluster.startPlatform({ environment });
  });

  function importKeys(keys: Keys, flags = '', via: Via = 'platform'): Promise<[number, string]> {
    const entries = Object.entries(keys).map(
      ([key, value]) => `{"key":"${key}","flags":9007199254740993,"value":"${btoa(value)}"}`,
    );
    writeFileSync(stage.file('keys.json'), `[${entries.join()}]`);
    return stage.run(via, `config import consul ${stage.file('keys.json')} ${flags}`);
  }

  async function listed(prefix: string): Promise<Keys> {
    const { caller, network } = stage.cluster;
    const fetch = fetchOver(() => network.connect(caller, { address: platform.address, port: 8500 }));
    const text = await stage.result(
      fetch(`http://localhost/v1/kv/${prefix}?recurse`).then((response) => response.text()),
    );
    const entries = JSON.parse(text) as { Key: string; Value: string | null }[];
    expect(text.split('"Flags":9007199254740993,')).toHaveLength(entries.length + 1);
    return Object.fromEntries(entries.map(({ Key, Value }) => [Key, atob(Value ?? '')]));
  }

  const valuesOf = async (scope: string, ...profiles: string[]): Promise<unknown> =>
    (
      await stage.result(
        new ConfigStore(stage.client, { keys: stage.keys }).effective(scope, { profiles, decrypt: true }),
      )
    ).values;

  it.each(VIAS)('keeps every name, value and flag through the %s, and changes nothing the second time', async (via) => {
    const name = `kv-${via}`;
    const keys = {
      [name]: 'no namespace',
      [`${name}-billing/rate`]: '1.10',
      [`${name}/`]: '',
      [`${name}/application/region`]: 'eu',
      [`${name}/edge/`]: '',
      [`${name}/edge/files/settings.yaml`]: 'port: 8000\n',
      [`${name}/edge/log.level`]: 'dot',
      [`${name}/edge/log/level`]: 'slash',
      [`${name}/edge/store`]: '\xff\x00',
      [`${name}/mixed/a`]: '1',
      [`${name}/mixed/data`]: 'a: 2',
      [`${name}/till,eu/data`]: 'a: 1\n---\nb: 2\n',
      [`${name}/till/data`]: 'debug: off # YAML 1.1\n',
    };
    const warn = jest.spyOn(console, 'error').mockImplementation(() => undefined);
    expect(await importKeys(keys, '', via)).toEqual([0, expect.any(String)]);
    expect(warn.mock.calls).toEqual([[expect.stringMatching(/mixed are imported for Consul's clients.*--format/)]]);
    expect(await listed(name)).toEqual(keys);
    expect(await valuesOf(`${name}/till`, 'eu')).toEqual({ region: 'eu', debug: false, a: 1, b: 2 });
    expect(await valuesOf(`${name}/edge`)).toMatchObject({ log: { level: 'slash' } });
    expect((await importKeys(keys, '', via))[1]).not.toMatch(/release \d/);
  });

  it('keeps files, and lets corral config change them', async () => {
    const keys = { 'files/shop-prod.yml': 'port: 81\n', 'files/shop.yaml': 'debug: false\nport: 8080\n' };
    expect((await importKeys(keys, '--namespace files'))[0]).toBe(0);
    expect([await listed('files/'), await valuesOf('files/shop', 'prod')]).toEqual([keys, { debug: false, port: 81 }]);
    await stage.run('platform', 'config set files/shop port=80');
    expect(await listed('files/')).toEqual({ ...keys, 'files/shop.yaml': 'debug: false\nport: 80\n' });
  });

  it('adds to the keys that name no application', async () => {
    await importKeys({ 'loose/a': '1', 'loose/b': '1' });
    await importKeys({ 'other/b': '2' }, '--namespace loose');
    expect(await listed('loose/')).toEqual({ 'loose/a': '1', 'loose/b': '2' });
  });

  it('keeps the keys that a later export lacks, also if another key takes their value in a document', async () => {
    const kept = {
      'again/application/a': '1',
      'again/shop/a': '1',
      'again/shop/x.y': 'dot',
      'again/till/data': 'a: 1',
    };
    await importKeys({ ...kept, 'again/shop/b': '1' });
    const later = { 'again/application/b': '2', 'again/shop/b': '2', 'again/shop/x/y': 'slash' };
    expect((await importKeys(later))[0]).toBe(0);
    expect((await importKeys({ 'again/till.yml': 'a: 2' }))[0]).toBe(0);
    expect(await listed('again/')).toEqual({ ...kept, ...later, 'again/till.yml': 'a: 2' });
    expect(await valuesOf('again/shop')).toEqual({ a: '1', b: '2', x: { y: 'slash' } });
  });

  it.each(VIAS)('keeps the encryption that values have got since the last import, through the %s', async (via) => {
    const name = `safe-${via}`;
    const ring = via === 'ensemble' ? `--key-file ${stage.keyFile}` : '';
    const keysWith = (pin: string): Keys => ({
      [`${name}/pin`]: pin,
      [`${name}/till/data`]: `debug: off\npin: ${pin}\n`,
      [`${name}/web/pin`]: pin,
      [`${name}/whole/data`]: `debug: off\npin: ${pin}\n`,
    });
    const store = new ConfigStore(stage.client, { keys: stage.keys });
    await importKeys(keysWith('s3cret'), ring, via);
    for (const target of ['consul-keys --document properties', 'web --document properties', 'till'])
      expect((await stage.run(via, `config set ${name}/${target} pin={encrypt}s3cret ${ring}`))[0]).toBe(0);
    const whole = { name: 'main', format: 'yaml', content: 'pin: s3cret', encrypted: true } as const;
    await stage.result(store.publish({ scope: `${name}/whole`, changes: [whole] }));
    for (const pin of ['s3cret', 's3cret2']) {
      expect(await importKeys(keysWith(pin), ring, via)).toEqual([0, expect.any(String)]);
      expect(Object.values(await listed(`${name}/`))).toEqual(Array(4).fill(expect.stringContaining(pin)));
      for (const application of ['consul-keys', 'till', 'web', 'whole']) {
        const scope = `${name}/${application}`;
        const keys = await stage.result(store.listDocuments(scope));
        const documents = await stage.result(Promise.all(keys.map((key) => store.getDocument(scope, key))));
        expect(JSON.stringify(documents)).toContain('{aes-gcm:');
        expect(JSON.stringify(documents)).not.toContain('s3cret');
      }
    }
    expect((await importKeys(keysWith('s3cret2'), ring, via))[1]).not.toMatch(/release \d/);
    const binary = { [`${name}/web/pin`]: '\xff' };
    expect(await importKeys(binary, ring, via)).toEqual([1, expect.stringContaining('is encrypted')]);
  });

  it.each(['main', '*', 'none'])('keeps the types of a document, with the schema %s', async (schema) => {
    const scope = `typed/${schema.replace('*', 'all')}`;
    const properties = { port: { type: 'integer' }, debug: { type: 'boolean' } };
    const changes = [{ name: 'main', format: 'yaml', content: 'port: 80\ndebug: false\n' } as const];
    const schemas = schema === 'none' ? {} : { [schema]: { properties } };
    await stage.result(new ConfigStore(stage.client).publish({ scope, changes, schemas }));
    const keys = { [`${scope}/debug`]: 'false', [`${scope}/port`]: '81' };
    expect((await importKeys(keys))[0]).toBe(0);
    if (schema !== 'none') expect((await importKeys({ [`${scope}/port`]: 'http' }))[0]).toBe(1);
    await stage.result(stage.client.sync('/'));
    expect([await valuesOf(scope), await listed(scope)]).toEqual([{ port: 81, debug: false }, keys]);
    expect((await importKeys(keys))[1]).not.toMatch(/release \d/);
  });

  it.each([
    ['heir/single/db/password', 's3cret'],
    ['heir/profile,eu/db/password', 's3cret'],
    ['heir/file.yml', 'db:\n  password: s3cret\n'],
  ])('keeps an inherited secret encrypted in the key %s', async (key, value) => {
    await stage.run('platform', 'config set heir db.password={encrypt}s3cret');
    const warn = jest.spyOn(console, 'error').mockImplementation(() => undefined);
    warn.mockClear();
    expect((await importKeys({ [key]: value.replace('s3cret', 's3cret2') }))[0]).toBe(0);
    expect(warn.mock.calls.join()).not.toContain('db.password');
    await stage.result(stage.client.sync('/'));
    const [scope, store] = [/^\w+\/\w+/.exec(key)![0], new ConfigStore(stage.client)];
    const keys = await stage.result(store.listDocuments(scope));
    const documents = await stage.result(Promise.all(keys.map((each) => store.getDocument(scope, each))));
    expect(JSON.stringify(documents)).not.toContain('s3cret');
    expect(await valuesOf(scope, 'eu')).toEqual({ db: { password: 's3cret2' } });
  });

  async function publish(scope: string, name: string, content: string, schemas = {}): Promise<void> {
    const changes = [{ name, format: name === 'properties' ? 'properties' : 'yaml', content } as const];
    await stage.result(new ConfigStore(stage.client).publish({ scope, changes, schemas }));
  }

  it('gives the keys of an import by 263d0b71 their own names and values', async () => {
    await publish('earlier', 'properties', 'db=dev\n');
    await publish('earlier/shop', 'properties', 'log.level=slash\n');
    const keys = {
      'earlier/application,prod/db': 'prod',
      'earlier/application/db': 'dev',
      'earlier/shop/log.level': 'dot',
      'earlier/shop/log/level': 'slash',
    };
    expect((await importKeys(keys))[0]).toBe(0);
    expect(await listed('earlier/')).toEqual(keys);
    expect((await importKeys(keys))[1]).not.toMatch(/release \d/);
  });

  it('converts the files of an application that has a schema', async () => {
    await publish('checked/shop', 'main', 'debug: true', { main: { properties: { debug: { type: 'boolean' } } } });
    for (const db of ['old', 'new']) {
      const keys = { 'checked/shop.yml': 'debug: off\n', 'checked/shop-eu.yml': `db: ${db}\n` };
      expect(await importKeys(keys, '--applications shop')).toEqual([0, expect.any(String)]);
      await stage.result(stage.client.sync('/'));
      expect(await valuesOf('checked/shop', 'eu')).toEqual({ debug: false, db });
    }
  });

  it('overrides an item of an inherited list', async () => {
    await publish('lists', 'main', 'hosts: [default]');
    expect(await importKeys({ 'lists/shop/hosts[0]': 'own' })).toEqual([0, expect.any(String)]);
    await stage.result(stage.client.sync('/'));
    expect(await valuesOf('lists/shop')).toEqual({ hosts: ['own'] });
  });

  it('encrypts marked values, and keeps no plain copy', async () => {
    await importKeys({ 'vault/web/pin': '{encrypt}s3cret', 'vault/till/data': 'on: off\npin: "{encrypt}s3cret"' });
    expect(Object.values(await listed('vault/'))).toEqual([expect.stringContaining('"s3cret"'), 's3cret']);
    for (const scope of ['vault/web', 'vault/till'])
      expect(await stage.run('platform', `config get ${scope} consul-keys`)).toEqual([
        0,
        expect.not.stringContaining('s3cret'),
      ]);
  });
}
