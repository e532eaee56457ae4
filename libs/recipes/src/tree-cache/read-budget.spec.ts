import { describe, expect, it, jest } from '@jest/globals';
import { ops } from '@corral/client';
import { TestEnsemble } from '@corral/client/testing';
import { READS_MAX } from './read-budget.js';
import { TreeCache } from './tree-cache.js';

describe('the caches of one client', () => {
  it('share a bound on their reads when they all refill after a reconnect', async () => {
    const ensemble = new TestEnsemble({}, { memberCount: 1 });
    const client = await ensemble.connect();
    const roots = ['/a', '/b', '/c'];
    for (const root of roots) {
      const children = Array.from({ length: READS_MAX / 2 }, (_, index) => ops.create(`${root}/${index}`));
      await ensemble.result(client.multi([ops.create(root), ...children]));
    }
    const caches = roots.map((root) => new TreeCache(client, root));
    await ensemble.result(Promise.all(caches.map((cache) => cache.ready())));

    const read = client.getOrUndefined.bind(client);
    let [underWay, peak] = [0, 0];
    const reads = jest.spyOn(client, 'getOrUndefined').mockImplementation((path) => {
      peak = Math.max(peak, (underWay += 1));
      return read(path).finally(() => (underWay -= 1));
    });
    ensemble.drop(client);
    await ensemble.pass(2000);
    expect(reads).toHaveBeenCalledTimes(3 * (READS_MAX / 2 + 1));
    expect(peak).toBe(READS_MAX);
    expect(caches.map(({ state }) => state)).toEqual(['current', 'current', 'current']);
  });
});
