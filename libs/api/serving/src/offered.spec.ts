import { ownHostName } from '@corral/recipes/internal';
import type { ServiceInstance } from '@corral/registry';
import { expect, it } from '@jest/globals';
import { isOfferedAt } from './offered.js';

it.each([
  ['0.0.0.0', '127.0.0.1', 'DYNAMIC', false],
  ['::', 'localhost', 'PERMANENT', true],
  ['0.0.0.0', '10.0.0.1', 'DYNAMIC', true],
  ['127.0.0.1', '127.0.0.1', 'DYNAMIC', true],
])('a server at %s offers %s of the type %s: %s', (listenAddress, address, serviceType, isOffered) => {
  expect(isOfferedAt(listenAddress, { address, serviceType } as ServiceInstance)).toBe(isOffered);
});

it('offers on loopback only the loopback addresses of its own machine', () => {
  const instance = { address: '127.0.0.1', hostAddresses: ['192.0.2.1'] } as Partial<ServiceInstance>;
  const isOfferedFrom = (host: string): boolean => isOfferedAt('127.0.0.1', { ...instance, host } as ServiceInstance);
  expect([isOfferedFrom(ownHostName()), isOfferedFrom('another-machine')]).toEqual([true, false]);
});
