import type { ServiceInstance } from './instance.js';

/** An instance of the service `web`, as specs need it. */
export function instanceOf(id: string, change: Partial<ServiceInstance> = {}): ServiceInstance {
  return {
    service: 'web',
    id,
    address: '10.0.0.1',
    port: 80,
    metadata: {},
    weight: 1,
    status: 'UP',
    health: 'unknown',
    registeredAtMs: 0,
    serviceType: 'DYNAMIC',
    ...change,
  };
}
