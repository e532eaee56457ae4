import { Mutex } from '@corral/recipes';
import { expect, it } from '@jest/globals';
import { TestEnsemble } from '@corral/client/testing';
import { GrantLeases } from './grant-leases.js';
import { ORPHANED_MS } from './lease-writes.js';

const TTL_MS = 60_000;
/** How often the server looks for znodes whose time is over. */
const CHECK_MS = 60_000;

it('a lease is ended by the server, much later, when no process is left that could end it', async () => {
  // One member is enough, because a long time passes, and other members would not matter.
  const ensemble = new TestEnsemble({}, { memberCount: 1 });
  const client = await ensemble.connect({ sessionTimeoutMs: 40_000 });
  const lock = new Mutex(client, '/locks/report');
  const grant = await ensemble.result(lock.acquire());
  await ensemble.result(new GrantLeases(client).keep(grant, { id: 'script-1', ttlMs: TTL_MS }));
  await ensemble.pass(TTL_MS + ORPHANED_MS);
  expect(await ensemble.result(lock.tryAcquire())).toBeUndefined();
  await ensemble.pass(CHECK_MS);
  expect((await ensemble.result(lock.tryAcquire()))?.isHeld).toBe(true);
  expect(await ensemble.result(client.children('/corral/leases'))).toEqual([]);
  await ensemble.result(client.close());
});
