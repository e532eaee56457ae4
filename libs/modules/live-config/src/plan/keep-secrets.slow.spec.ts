import { SCOPE } from '@corral/live-config/testing';
import { beforeEach, describe, expect, it } from '@jest/globals';
import { randomBytes } from 'node:crypto';
import { client, stage, store } from '../store-stage.fake.js';
import type { ConfigStore } from '../store/config-store.js';
import { ConfigSubscription } from '../subscription/config-subscription.js';
import type { DocumentWrite } from '../values/documents.js';
import { KeyRing } from '../values/encryption/key-ring.js';
import type { Scope } from '../values/names.js';

const keys = new KeyRing([{ id: 'k', key: randomBytes(32) }]);
const OTHER = { namespace: 'production', application: 'cart' };
let keyed: ConfigStore;

const write = (on: ConfigStore, content: string, more: Partial<DocumentWrite> = {}, scope: Scope = SCOPE) =>
  stage.run(on.publish({ scope, changes: [{ name: 'main', format: 'yaml', content, ...more }] }));
const stored = (decrypt?: 'marked') => stage.run(keyed.getDocument(SCOPE, { name: 'main' }, { decrypt }));
const values = async (scope: Scope = SCOPE) => (await stage.run(keyed.effective(scope, { decrypt: true }))).values;

beforeEach(() => {
  keyed = stage.store(client, { keys });
});

describe('a document that is encrypted whole', () => {
  beforeEach(() => write(keyed, 'password: old', { encrypted: true }));

  it('stays so until a publish says otherwise', async () => {
    await write(keyed, 'password: "{encrypt}new"');
    expect([(await stored()).encrypted, await values()]).toEqual([true, { password: 'new' }]);
    await expect(write(store, 'password: leaked')).rejects.toThrow(
      'main is encrypted as a whole, and there is no key ring',
    );
    await write(store, 'user: public', { encrypted: false });
    expect((await stored()).content).toBe('user: public');
  });

  it('is recognized when its stored text is published again', async () => {
    const { content } = await stored();
    await stage.run(keyed.remove(SCOPE));
    await write(keyed, `${content}\n`);
    expect([(await stored()).encrypted, await values()]).toEqual([true, { password: 'old' }]);
  });

  it('is recognized if its ciphertext is so long that parts of it look like numbers', async () => {
    const password = randomBytes(20_000).toString('base64url');
    await write(keyed, `password: "${password}"`, { encrypted: true });
    const { content } = await stored();
    expect(content).toMatch(/\de\d/);
    await stage.run(keyed.remove(SCOPE));
    await write(keyed, content);
    expect(await values()).toEqual({ password });
  });
});

describe('an encrypted value', () => {
  beforeEach(() => write(keyed, 'password: "{encrypt}secret"\n'));

  it('is carried along without keys, but not published where it cannot be read', async () => {
    const { content } = await stored();
    await write(store, `${content}pool: 2\n`);
    expect(await values()).toEqual({ password: 'secret', pool: 2 });
    await expect(write(store, content, {}, OTHER)).rejects.toThrow('main/password is a new encrypted value');
    await expect(write(store, content.replace('password', 'renamed'))).rejects.toThrow('main/renamed');
    await expect(write(keyed, content, {}, OTHER)).rejects.toThrow('the value was moved');
  });

  it('is checked in a large document too, in a worker thread', async () => {
    const padding = Array.from({ length: 4000 }, (_, i) => `key${i} = ${i}\n`).join('');
    const token = /\{aes-gcm[^"]+/u.exec((await stored()).content)![0];
    stage.ensemble.automatic();
    const publish = (name: string) =>
      store.publish({
        scope: SCOPE,
        changes: [{ name: 'main', format: 'toml', content: `${name} = "${token}"\n${padding}${'#'.repeat(100_000)}` }],
      });
    await expect(publish('renamed')).rejects.toThrow('main/renamed is a new encrypted value');
    await publish('password');
    stage.ensemble.stopAutomatic();
    expect(await values()).toMatchObject({ password: 'secret', key3999: 3999 });
  });

  it('can be revealed and published elsewhere, where it is encrypted again', async () => {
    await write(keyed, (await stored('marked')).content, {}, OTHER);
    expect(await values(OTHER)).toEqual({ password: 'secret' });
    expect((await stage.run(store.getDocument(OTHER, { name: 'main' }))).content).toContain('{aes-gcm:k}');
  });

  it('shows in a difference when it has changed', async () => {
    await write(keyed, 'password: "{encrypt}other"\n');
    const { documents } = await stage.run(store.diff(SCOPE, 1, 2));
    expect(documents[0]?.text).toBe('@@ -1 +1 @@\n-password: "{encrypted}"\n+password: "{encrypted}"');
  });

  it('without its key is reported with that remedy', async () => {
    await expect(stage.run(stage.subscribe(client).started())).rejects.toThrow('Pass a key ring with that key');
  });

  it('is masked in the view of a platform', async () => {
    await write(keyed, 'db: {user: ada, ports: [1]}', { name: 'vault', encrypted: true });
    const view = { isStableOnly: true, masksSecrets: true };
    const subscription = new ConfigSubscription(client, SCOPE, { keys, clock: stage.clock, acknowledge: false }, view);
    const { documents, values } = await stage.run(subscription.start().ready());
    expect(values).toEqual({ password: '{encrypted}', db: { user: '{encrypted}', ports: ['{encrypted}'] } });
    expect(JSON.stringify([...documents])).not.toMatch(/secret|ada|aes-gcm/u);
  });
});
