/** Going back to an old release: documents go back, the rules that an administrator set stay. */
import { client, stage, store } from '../../store-stage.fake.js';
import { beforeEach, describe, expect, it } from '@jest/globals';
import { SCOPE } from '../../config-stage.fake.js';
import { ValidationError } from '../../errors.js';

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

  it('is refused when the old documents break the schema', async () => {
    await expect(stage.run(store.rollback(SCOPE, 2))).rejects.toThrow(ValidationError);
    expect((await stage.run(store.status(SCOPE))).release).toBe(4);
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
