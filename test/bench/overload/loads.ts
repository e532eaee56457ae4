/** The requests that overload a platform, by their number. */
import type { JsonRequest } from '../leases/http-pool.js';

const SERVICES = 50;
export const INSTANCES = 1_000;

export const pathOf = (index: number): string => `/v1/registry/services/service-${index % SERVICES}/instances`;
export const idOf = (index: number): string => `instance-${index % INSTANCES}`;

export const LOADS = {
  writes: (index: number): JsonRequest => ({
    method: 'PATCH',
    path: `${pathOf(index)}/${idOf(index)}`,
    body: { metadata: { count: String(index) } },
  }),
  reads: (index: number): JsonRequest => ({ method: 'GET', path: pathOf(index) }),
};

export type LoadName = keyof typeof LOADS;
