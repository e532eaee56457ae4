/** Going back to an old release: documents go back, the rules that an administrator set stay. */
import { SCOPE } from '@corral/live-config/testing';
import { beforeEach, describe, expect, it } from '@jest/globals';
import { client, stage, store } from '../../store-stage.fake.js';
import { KeyRing } from '../../values/encryption/key-ring.js';
import { type ApprovalRequiredError, KeyMissingError, ValidationError } from '../../values/errors.js';
import { CALLER } from '../policy/identity.js';

const POSITIVE = { properties: { a: { type: 'integer', minimum: 1 } } };

beforeEach(async () => {
  await stage.publish(store, 'a: 1\n');
  await stage.publish(store, 'a: 0\n');
  await stage.publish(store, 'a: 3\n');
  await stage.run(store.setSchema(SCOPE, '*', POSITIVE));
});

describe('a rollback to a release from before a schema', () => {
  it('keeps the schema', async () => {
    const { release } = await stage.run(store.rollback(SCOPE, 1));
    expect(release).toMatchObject({ release: 5, rollbackOf: 1, schemas: ['*'] });
    expect((await stage.run(store.effective(SCOPE))).values).toEqual({ a: 1 });
    await expect(stage.publish(store, 'a: 0\n')).rejects.toThrow(ValidationError);
  });

  it.each([false, true])(
    'restores the previous release, and keeps a schema that was bound since (approval: %s)',
    async (requireApproval) => {
      await stage.run(store.setPolicy('shop', { requireApproval }));
      const as = (name: string): object => ({ [CALLER]: name });
      const made = await stage.run(store.rollback(SCOPE, 2, as('ada')).catch((error: ApprovalRequiredError) => error));
      if ('approval' in made) await stage.run(store.approvals.approve('shop', made.approval, as('bob')));
      expect((await stage.run(store.effective(SCOPE))).values).toEqual({ a: 0 });
      await expect(stage.publish(store, 'a: -1\n')).rejects.toThrow(ValidationError);
    },
  );

  it('takes back a schema that came with the undone change', async () => {
    const changes = [{ name: 'main', format: 'yaml' as const, content: 'b: 1' }];
    await stage.run(store.publish({ scope: SCOPE, changes, schemas: { main: { required: ['b'] } } }));
    expect(await stage.run(store.rollback(SCOPE, 4))).toMatchObject({
      release: { schemas: ['*'] },
      warnings: [expect.stringContaining('are taken back with it')],
    });
  });

  it('is refused, and names the way, when the documents of an older release break the schema', async () => {
    await stage.publish(store, 'a: 4\n');
    for (const rollback of [store.rollback(SCOPE, 2), store.emergencyRollback(SCOPE, 2, 'down')].map((each) =>
      each.catch(String),
    ))
      expect(await stage.run(rollback)).toMatch(/must be >= 1; an admin can .* shop\/cart 2 --with-schemas/u);
    expect((await stage.run(store.status(SCOPE))).release).toBe(5);
  });

  it('restores previous defaults that an application rejects only in an emergency', async () => {
    for (const content of ['b: 1', 'b: 2\nc: 1'])
      await stage.run(store.publish({ scope: 'shop', changes: [{ name: 'main', format: 'yaml', content }] }));
    await stage.run(store.setSchema(SCOPE, '*', { required: ['c'] }));
    await expect(stage.run(store.rollback('shop', 1))).rejects.toThrow('roll them back first; an emergency rollback');
    const { warnings } = await stage.run(store.emergencyRollback('shop', 1, 'down'));
    expect(warnings).toContainEqual(expect.stringContaining('the restored configuration is not valid'));
    expect((await stage.run(store.effective(SCOPE))).values).toEqual({ a: 3, b: 1 });
  });

  it('takes the schema away when asked for', async () => {
    const { release } = await stage.run(store.rollback(SCOPE, 2, { withSchemas: true }));
    expect(release).toMatchObject({ release: 5, schemas: [] });
    const back = await stage.run(store.rollback(SCOPE, 4, { withSchemas: true }));
    expect(back.release).toMatchObject({ release: 6, schemas: ['*'] });
  });
});

describe('a rollback from a release whose record is lost', () => {
  it('succeeds, while a change of one document is refused by the name of the znode', async () => {
    const path = '/corral/config/shop/cart/releases/0000000004';
    // Without the copies that ride along in the current release, and in a process that has not read the record.
    const current = JSON.parse((await stage.run(client.get('/corral/config/shop/cart/current'))).data.toString()) as {
      stable: { record: { hash: string } };
    };
    const hash = 'f'.repeat(64);
    const unreadable = {
      ...current,
      inline: {},
      stable: { ...current.stable, record: { ...current.stable.record, hash } },
    };
    await stage.run(client.set('/corral/config/shop/cart/current', JSON.stringify(unreadable)));
    await stage.run(client.delete(path));
    await expect(stage.publish(store, 'a: 7\n')).rejects.toThrow(path);
    expect((await stage.run(store.rollback(SCOPE, 3))).release).toMatchObject({ release: 5, rollbackOf: 3 });
    expect((await stage.run(store.effective(SCOPE))).values).toEqual({ a: 3 });
  });
});

describe('a rollback of documents with secrets', () => {
  const scope = 'shop/web';
  const storeWith = (...ids: string[]) =>
    stage.store(client, { keys: new KeyRing(ids.map((id) => ({ id, key: Buffer.alloc(32, id) }))) });
  const publish = (on: typeof store, content: string, encrypted = false) =>
    stage.run(on.publish({ scope, changes: [{ name: 'main', format: 'yaml', content, encrypted }] }));

  it.each([
    ['a marked value', 'password: "{encrypt}x"', false],
    ['a document that is encrypted whole', 'password: x', true],
  ])('goes back past a second publication of the same file with %s', async (_name, secret, encrypted) => {
    const keyed = storeWith('a');
    for (const mode of ['good', 'bad', 'bad']) await publish(keyed, `${secret}\nmode: ${mode}\n`, encrypted);
    expect((await stage.run(keyed.planRelease({ scope, rollback: {} }))).rollbackOf).toBe(1);
  });

  it('is refused if their key is retired, because no subscriber could read them', async () => {
    await publish(storeWith('a'), 'password: "{encrypt}x"');
    await publish(storeWith('b', 'a'), 'password: "{encrypt}x"');
    await expect(stage.run(storeWith('b').rollback(scope, 1))).rejects.toThrow(KeyMissingError);
    await expect(stage.run(storeWith('b').emergencyRollback(scope, 1, 'outage'))).rejects.toThrow(KeyMissingError);
    await expect(stage.run(storeWith('b', 'a').rollback(scope, 1))).resolves.toMatchObject({ release: { release: 3 } });
  });
});

it('does not go back to a release that an online restore has undone', async () => {
  const path = '/corral/config/shop/web/current';
  const publish = (content: string) =>
    stage.run(stage.store(client).publish({ scope: 'shop/web', changes: [{ name: 'main', format: 'yaml', content }] }));
  await publish('db: good');
  const backup = await stage.run(client.get(path));
  for (const db of ['mistake', 'worse']) await publish(`db: ${db}`);
  await stage.run(client.set(path, backup.data));
  await publish('db: good\ntimeout: 5');
  expect((await stage.run(stage.store(client).planRelease({ scope: 'shop/web', rollback: {} }))).rollbackOf).toBe(1);
});
