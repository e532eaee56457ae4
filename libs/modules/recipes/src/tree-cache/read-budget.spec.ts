import { ops } from '@corral/client';
import { TestEnsemble } from '@corral/client/testing';
import { describe, expect, it, jest } from '@jest/globals';
import { READS_MAX } from './read-queue.js';
import { TreeCache } from './tree-cache.js';

describe('the caches of one client', () => {
  it('share a bound on their reads when they all fill themselves', async () => {
    const ensemble = new TestEnsemble({}, { memberCount: 1 });
    const client = await ensemble.connect();
    const roots = ['/a', '/b', '/c'];
    for (const root of roots) {
      const children = Array.from({ length: READS_MAX / 2 }, (_, index) => ops.create(`${root}/${index}`));
      await ensemble.result(client.multi([ops.create(root), ...children]));
    }

    const multiRead = client.multiRead.bind(client);
    let [total, underWay, peak] = [0, 0, 0];
    jest.spyOn(client, 'multiRead').mockImplementation((reads) => {
      total += reads.length;
      peak = Math.max(peak, (underWay += reads.length));
      return multiRead(reads).finally(() => (underWay -= reads.length));
    });
    const caches = roots.map((root) => new TreeCache(client, root));
    await ensemble.result(Promise.all(caches.map((cache) => cache.ready())));
    expect(total).toBe(3 * (READS_MAX / 2));
    expect(peak).toBeLessThanOrEqual(READS_MAX);
    expect(peak).toBeGreaterThan(READS_MAX / 2);
    expect(caches.map(({ state }) => state)).toEqual(['current', 'current', 'current']);
  });
});
