import { beforeEach, expect, it } from '@jest/globals';
import { UnprovenReleases } from '../../controller/unproven-releases.js';
import { client, stage } from '../../store-stage.fake.js';
import { KeyRing } from '../../values/encryption/key-ring.js';
import { SHARED_DOCUMENT } from '../../values/references/marks.js';
import { SecretRecords } from '../../znodes/secret-records.js';
import type { ConfigStore } from '../config-store.js';
import { storePartsOf } from '../store-parts.js';

const keys = KeyRing.parse(`k:${Buffer.alloc(32, 7).toString('base64')}`);
let store: ConfigStore;

const set = (scope: string, name: string, text?: string, document?: string) =>
  stage.run(store.publish({ scope, changes: [], edits: [{ name, text, unset: text === undefined, document }] }));
const valuesOf = async (scope: string) => (await stage.run(store.effective(scope, { decrypt: true }))).values;

beforeEach(async () => {
  store = stage.store(client, { keys });
  await set('shop', 'DB_PASSWORD', 'first-81x', SHARED_DOCUMENT);
  await set('shop/cart', 'url', 'postgres://app:{corral:shared:DB_PASSWORD}@db-1/shop');
  await set('shop/wiki', 'title', 'Wiki');
});

it('gives a rotation and its revert to the referrers alone, and plans for those', async () => {
  const edits = [{ name: 'DB_PASSWORD', text: 'second-92y' }];
  expect(await stage.run(store.planRelease({ scope: 'shop', edits }))).toMatchObject({ applications: ['cart'] });
  await set('shop', 'DB_PASSWORD', 'second-92y');
  expect(await valuesOf('shop/cart')).toEqual({ url: 'postgres://app:second-92y@db-1/shop' });
  expect(await valuesOf('shop/wiki')).toEqual({ title: 'Wiki' });
  await stage.run(store.revert('shop', 2));
  expect(await valuesOf('shop/cart')).toEqual({ url: 'postgres://app:first-81x@db-1/shop' });
});

it('refuses every way of removing a target in use, until its referrer is gone', async () => {
  const names = 'in shop/cart, url refers to the shared value DB_PASSWORD';
  await expect(set('shop', 'DB_PASSWORD')).rejects.toThrow(names);
  await expect(stage.run(store.revert('shop', 1))).rejects.toThrow(names);
  await expect(stage.run(store.rollback('shop', 0))).rejects.toThrow(names);
  await expect(stage.run(store.remove('shop'))).rejects.toThrow(names);
  const folder = await stage.run(
    store.plan({ namespace: 'shop', prune: true, partial: true, scopes: [{ documents: [] }] }),
  );
  expect(folder.scopes.flatMap(({ errors }) => errors)).toEqual([expect.stringContaining(names)]);
  await set('shop/cart', 'url');
  await set('shop', 'DB_PASSWORD');
});

it('refuses that in an emergency too, and to the watch', async () => {
  await set('shop', 'MAIL_PASSWORD', 'mail-81x', SHARED_DOCUMENT);
  await set('shop/wiki', 'mail', '{corral:shared:MAIL_PASSWORD}');
  const names = 'mail refers to the shared value MAIL_PASSWORD';
  await expect(stage.run(store.emergencyRollback('shop', 1, 'incident'))).rejects.toThrow(names);
  const watched = new UnprovenReleases({ namespace: 'shop' }, storePartsOf(client, { keys, clock: stage.clock }));
  await expect(stage.run(watched.revert([2], 2, 'bad', new AbortController().signal))).rejects.toThrow(names);
});

it('refuses the removal of an ordinary default that a secret refers to', async () => {
  await set('mail', 'host', 'smtp-1');
  await set('mail/sender', 'url', 'smtp://app:tea-kettle@{corral:ref:host}');
  await expect(set('mail', 'host')).rejects.toThrow('url refers to the key host');
});

it('keeps shared values apart from defaults and from applications', async () => {
  await expect(set('shop', 'DB_PASSWORD', 'x-81', 'main')).rejects.toThrow('both a shared value and a default');
  await expect(set('shop/wiki', 'a', 'b', SHARED_DOCUMENT)).rejects.toThrow('belongs to a namespace');
  await expect(set('shop/wiki', 'DB_PASSWORD', '{encrypted}')).rejects.toThrow('has no secret to keep');
  const { keys: source } = await stage.run(store.keys.list('shop'));
  const { differences } = await stage.run(store.keys.compare('staging', source));
  expect(differences[0]!.edit.document).toBe(SHARED_DOCUMENT);
});

it('stores a format that 0.7.0 refuses for as long as a scope has references or shared values', async () => {
  const formatOf = async (scope: string) =>
    /^\{"format":(\d)/u.exec((await stage.run(client.get(`/corral/config/${scope}/current`))).data.toString())![1];
  expect([await formatOf('shop/_defaults'), await formatOf('shop/cart'), await formatOf('shop/wiki')]).toEqual([
    ...'221',
  ]);
  await set('shop/cart', 'url', 'postgres://app:tea-kettle@{corral:shared:DB_PASSWORD}');
  await stage.run(stage.store(client).publish({ scope: 'shop/cart', changes: [], edits: [{ name: 'a', text: '1' }] }));
  expect(await formatOf('shop/cart')).toBe('2');
  await set('shop/cart', 'url');
  expect(await formatOf('shop/cart')).toBe('1');
});

it('encrypts a shared string under any name, but not the keys of that name elsewhere', async () => {
  const stored = async (scope: string, name: string) => (await stage.run(store.getDocument(scope, { name }))).content;
  await set('mail', 'orders', 'tea-kettle', SHARED_DOCUMENT);
  await set('mail', 'region', '{unencrypted}europe', SHARED_DOCUMENT);
  await set('mail', 'port', '5432', SHARED_DOCUMENT);
  await set('mail/sender', 'orders', 'daily');
  expect(await stored('mail', SHARED_DOCUMENT)).toMatch(/orders: .\{aes-gcm:.*region: .?europe.*port: 5432/su);
  expect(await stored('mail/sender', 'main')).toContain('daily');
});

it('finds a text in a secret without showing it, and names the referrers', async () => {
  const scopes = [{ namespace: 'shop' }];
  expect((await stage.run(store.keys.search('first-8', scopes))).matches).toMatchObject([
    { name: 'DB_PASSWORD', text: '{encrypted}', referrers: [{ scope: 'shop/cart', name: 'url' }] },
  ]);
  expect(await stage.run(stage.store(client).keys.search('first-8', scopes))).toMatchObject({
    total: 0,
    unsearchedSecrets: 1,
  });
});

it('refuses a first reference while a direct subscriber of 0.7.0 runs, but not beside a present one', async () => {
  const subscription = stage.subscribe(await stage.client(), { keys }, { namespace: 'shop', application: 'wiki' });
  await stage.runFor(2000, subscription.ready());
  const acks = '/corral/config/shop/wiki/acks';
  const [name] = await stage.run(client.children(acks));
  await stage.run(client.create(`${acks}/${name}-old`, '{"release":1,"defaultsRelease":1}'));
  await expect(set('shop/wiki', 'copy', '{corral:ref:title}')).rejects.toThrow('-old are too old');
  await stage.run(client.delete(`${acks}/${name}-old`));
  await stage.runFor(
    2000,
    store.publish({ scope: 'shop/wiki', changes: [], edits: [{ name: 'copy', text: '{corral:ref:title}' }] }),
  );
  await stage.pass(2000);
  expect(subscription.current.values).toEqual({ title: 'Wiki', copy: 'Wiki' });
});

it('stores a reference of a .env file as one, unless its target is set twice', async () => {
  const content = 'A=1\nB=${A}\nE=\nF=${E}\nG=${F:-d}\nP=a\nQ=$P\nP=${P}:b\n';
  await stage.run(store.publish({ scope: 'mail/env', changes: [{ name: 'main', format: 'env', content }] }));
  await set('mail/env', 'A', '2');
  expect(await valuesOf('mail/env')).toEqual({ A: '2', B: '2', E: '', F: '', G: 'd', P: 'a:b', Q: 'a' });
});

it('copies the variables of a .env file while a platform of 0.7.0 serves a subscriber', async () => {
  const documents = [{ name: 'main', format: 'env', content: 'A=1\nB=${A}\n' } as const];
  const publish = () => stage.run(store.publish({ scope: 'shop/wiki', changes: documents, force: true }));
  const stored = async () => (await stage.run(store.getDocument('shop/wiki', { name: 'main' }))).content;
  await stage.runFor(
    2000,
    stage.subscribe(await stage.client(), { keys }, { namespace: 'shop', application: 'wiki' }).ready(),
  );
  const acks = '/corral/config/shop/wiki/acks';
  const old = `${acks}/${(await stage.run(client.children(acks)))[0]}-old`;
  await stage.run(client.create(old, '{"release":1,"defaultsRelease":1,"hosting":{}}'));
  await expect(set('shop/wiki', 'copy', '{corral:ref:title}')).rejects.toThrow('-old are too old');
  await publish();
  expect(await stored()).toContain('"B": "1"');
  await stage.run(client.delete(old));
  await publish();
  expect(await stored()).toContain('"B": "{corral:ref:A}"');
});

it('keeps the copies that a .env file has supplied until it changes their values', async () => {
  const publish = (content: string, take?: string[]) =>
    stage.run(
      store.publish({ scope: 'mail/old', file: '.env', changes: [{ name: 'main', format: 'env', content }], take }),
    );
  // This is what 0.7.0 has stored and remembered of the file below.
  await publish('HOST=a\nPASSWORD=p@ss-81x\nDB=db://app:p@ss-81x@a\nWEB=http://a\nLOG=log://a\n');
  await set('mail/old', 'WEB', 'http://standby');
  await set('mail/old', 'HOST', 'b');
  const file = 'HOST=a\nPASSWORD=p@ss-81x\nDB=db://app:${PASSWORD}@${HOST}\nWEB=http://${HOST}\nLOG=log://${HOST}\n';
  expect(await publish(file)).toMatchObject({
    isUnchanged: true,
    warnings: [expect.stringContaining('--take DB,WEB,LOG')],
  });
  await publish(`${file}MORE=1\n`);
  expect(await valuesOf('mail/old')).toMatchObject({
    DB: 'db://app:p@ss-81x@a',
    WEB: 'http://standby',
    LOG: 'log://a',
  });
  await publish(`${file.replace('p@ss-81x', 'second-92y')}MORE=1\n`, ['LOG']);
  expect(await valuesOf('mail/old')).toMatchObject({
    DB: 'db://app:second-92y@b',
    WEB: 'http://standby',
    LOG: 'log://b',
  });
});

it('refuses to turn a copied variable into a reference that an override would change', async () => {
  const publish = (content: string, force = false) =>
    stage.run(store.publish({ scope: 'mail', changes: [{ name: 'main', format: 'env', content }], force }));
  await publish('PORT=5432\nHOST=a\nDB=db:5432\nURL=a\n');
  await set('mail/api', 'PORT', '3000');
  await publish('PORT=5432\nHOST=a\nDB=db:5432\nURL=${HOST}\nNEW=${PORT}\n');
  const content = 'PORT=5432\nHOST=a\nDB=db:${PORT}\nURL=${HOST}\nNEW=${PORT}\n';
  await expect(publish(content)).rejects.toThrow('in mail/api, DB would begin to follow the PORT');
  await publish(content, true);
  await publish(`${content}MORE=1\n`);
  expect(await valuesOf('mail/api')).toMatchObject({ DB: 'db:3000', URL: 'a' });
});

it("refuses a new reference that Spring's mirror would leave out, and no other release", async () => {
  await stage.run(new SecretRecords(client, '/corral/config').markMirror('shop', new AbortController().signal));
  await expect(set('shop/wiki', 'login', '{corral:shared:DB_PASSWORD}')).rejects.toThrow('would leave it out');
  await set('shop/wiki', 'heading', '{corral:ref:title}');
  await set('shop/cart', 'size', '3');
});

it('encrypts a file for git by the rule of a publish, and keeps its opt-outs', async () => {
  const content = [
    'password: kettle0',
    'env: [{ name: DB_PASSWORD, value: kettle1 }, { name: LEVEL, value: debug }]',
    'cache: cache:6380,password=kettle2,ssl=True',
    'JAVA_OPTS: -Xmx1g -Djavax.net.ssl.keyStorePassword=kettle3',
    'DB_PASSWORD_REPORTING: kettle4',
    'DB_PASSWORD_FILE: /run/pw',
    'demoPassword: "{unencrypted}guest"',
  ].join('\n');
  const encrypted = await stage.run(store.encryptDocument('shop/web', { name: 'main', format: 'yaml', content }));
  expect(encrypted.content).not.toContain('kettle');
  expect(encrypted.content).toMatch(/debug[^]*\/run\/pw[^]*\{unencrypted\}guest/u);
});
