/** The requests that overload a platform, by their number. */
import { field, type GrpcRequest } from '../leases/grpc-connection.js';
import type { JsonRequest } from '../leases/http-pool.js';

const SERVICES = 50;
export const INSTANCES = 1_000;
export const REGISTRY = '/corral.registry.v1.Registry';

const serviceOf = (index: number): string => `service-${index % SERVICES}`;
export const pathOf = (index: number): string => `/v1/registry/services/${serviceOf(index)}/instances`;
export const idOf = (index: number): string => `instance-${index % INSTANCES}`;

export const HTTP_LOADS = {
  writes: (index: number): JsonRequest => ({
    method: 'PATCH',
    path: `${pathOf(index)}/${idOf(index)}`,
    body: { metadata: { count: String(index) } },
  }),
  reads: (index: number): JsonRequest => ({ method: 'GET', path: pathOf(index) }),
};

export const GRPC_LOADS = {
  /** No unary call changes a leased instance, so this replaces static ones, in services that the reads do not list. */
  'grpc-writes': (index: number): GrpcRequest => {
    const fields = [field(1, `static-${serviceOf(index)}`), field(2, idOf(index)), field(3, '127.0.0.7')];
    const metadata = field(6, Buffer.concat([field(1, 'count'), field(2, String(index))]));
    return { path: `${REGISTRY}/RegisterStatic`, message: field(1, Buffer.concat([...fields, metadata])) };
  },
  'grpc-reads': (index: number): GrpcRequest => ({ path: `${REGISTRY}/List`, message: field(1, serviceOf(index)) }),
};
