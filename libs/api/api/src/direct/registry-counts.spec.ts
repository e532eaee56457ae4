import type { ServiceInstance } from '@corral/registry';
import { expect, it } from '@jest/globals';
import { countsOf } from './registry.js';

it('counts the healthy instances that a platform does not offer, and leaves them out with healthy=true', () => {
  const instance = { id: 'a', status: 'UP', health: 'unknown', weight: 1, metadata: {} } as ServiceInstance;
  const all = [{ service: 'web', instances: [instance] }];
  expect(countsOf(all, {}).services).toEqual([{ service: 'web', healthy: 1, instances: 1 }]);
  expect(countsOf(all, {}, () => false).services).toEqual([{ service: 'web', healthy: 1, instances: 1, localOnly: 1 }]);
  expect(countsOf(all, { healthy: true }, () => false).services).toEqual([]);
});
