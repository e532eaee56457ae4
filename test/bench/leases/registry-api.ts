/** How the load program speaks to a registry of instances. */
import type { GrpcRequest } from './grpc-connection.js';
import type { HttpPool, JsonRequest } from './http-pool.js';
import type { Subscribe } from './subscribers.js';

/** An instance of a service. */
export interface BenchInstance {
  readonly service: string;
  readonly id: string;
}

/** The instance's time to live in milliseconds; long enough for what follows the heartbeats. */
export const TTL_MS = 600_000;

/** What every instance says of itself. Platforms probe what vanishes, so the address is this machine's own. */
export const INSTANCE_FIELDS = {
  address: '127.0.0.1',
  port: 8080,
  zone: 'zone-1',
  version: '1.4.2',
  metadata: { team: 'shop', commit: '5fca750' },
} as const;

/** The requests of the load. */
export interface RegistryApi {
  /** Registers the instance under a lease of its own; resolves with the request that renews the lease. */
  register(http: HttpPool, instance: BenchInstance): Promise<JsonRequest>;
  /** One request that renews the leases of many instances. */
  renewMany(instances: readonly BenchInstance[]): JsonRequest;
  /** Changes the instance, which every subscriber of the service is told. */
  change(http: HttpPool, instance: BenchInstance, value: string): Promise<unknown>;
  /** The instances of a service. */
  list(service: string): GrpcRequest;
  /** The ways to subscribe to a service. */
  subscriptions(service: string): Readonly<Record<string, Subscribe>>;
}
