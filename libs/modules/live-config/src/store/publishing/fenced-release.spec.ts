/** A release that carries the fence of a grant is made only while the grant is held. */
import { FencedError } from '@corral/client';
import { SCOPE } from '@corral/live-config/testing';
import { Mutex } from '@corral/recipes';
import { expect, it } from '@jest/globals';
import { client, stage, store } from '../../store-stage.fake.js';

it('is made by the holder of a lock, and by no other', async () => {
  const changes = [{ name: 'a', format: 'yaml', content: 'a: 1\n' }] as const;
  const { fence } = await stage.run(new Mutex(client, '/locks/publisher').acquire());
  await stage.run(store.publish({ scope: SCOPE, changes, fence }));
  await stage.run(client.delete(fence.path));
  await expect(stage.run(store.publish({ scope: SCOPE, changes, fence }))).rejects.toBeInstanceOf(FencedError);
  await expect(stage.run(store.rollback(SCOPE, 1, { fence }))).rejects.toBeInstanceOf(FencedError);
  await expect(stage.run(store.remove(SCOPE, { fence }))).rejects.toBeInstanceOf(FencedError);
  expect((await stage.run(store.status(SCOPE))).lastRelease).toBe(1);
});
