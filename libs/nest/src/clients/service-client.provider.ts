import { Client } from '@corral/client';
import type { Key } from '@corral/primitives';
import { type PoolOptions, Registry, type Strategy } from '@corral/registry';
import { ShardMap } from '@corral/sharding';
import type { InjectionToken, Provider } from '@nestjs/common';
import type { ReadPacket } from '@nestjs/microservices';
import { OwnerPool } from '../sharding/owner-pool.js';
import type { ServiceClientSettings } from './check-client-settings.js';
import type { GrpcOptions } from './grpc-link.js';
import { GrpcServiceClient } from './grpc-service-client.js';
import { ServiceClient } from './service-client.js';

interface OfService {
  /** The injection token. */
  readonly provide: InjectionToken;
  /** The name of the service in the registry. */
  readonly service: string;
}

interface Balanced extends ServiceClientSettings, Omit<PoolOptions, 'portName' | 'strategy'> {
  /** How an instance is chosen for each message; `round-robin`. */
  readonly strategy?: Strategy;
  readonly route?: undefined;
  /** The options of Nest's gRPC transport. With them the client is a `ClientGrpc`, and `timeoutMs` applies to unary calls. */
  readonly grpc?: GrpcOptions;
}

interface Routed extends Omit<ServiceClientSettings, 'keyOf' | 'attemptsMax'> {
  /** The key of a message. The instance that owns the key's shard gets it, see `@ServeShards`. */
  readonly route: (message: ReadPacket['data'], pattern: unknown) => Key;
  /** The group of shards; it has the name of the service by default. */
  readonly group?: string;
}

/** A client of another service, for `forClients`. */
export type ServiceClientOptions = OfService & (Balanced | Routed);

export function serviceClientProvider(options: ServiceClientOptions): Provider {
  if (options.route === undefined) {
    const { provide, service, strategy, zone, confirmsDrains, ejection, filter, grpc, route: _, ...settings } = options;
    return {
      provide,
      inject: [Registry],
      useFactory: (registry: Registry) => {
        const pool = registry.pool(service, {
          strategy,
          zone,
          confirmsDrains,
          ejection,
          filter,
          portName: settings.portName,
        });
        return grpc === undefined
          ? new ServiceClient(service, pool, settings)
          : new GrpcServiceClient(service, pool, grpc, settings);
      },
    };
  }
  const { provide, service, route, group = service, ...settings } = options;
  return {
    provide,
    inject: [Registry, Client],
    useFactory: (registry: Registry, client: Client) =>
      new ServiceClient(
        service,
        // It calls the owner of a shard whether or not that is draining.
        new OwnerPool(
          registry.pool(service, { portName: settings.portName, confirmsDrains: false }),
          new ShardMap(client, group),
        ),
        {
          ...settings,
          keyOf: (pattern, message) => route(message, pattern),
        },
      ),
  };
}
