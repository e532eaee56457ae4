import type { ConnectionOptions } from '@corral/failover';
import { Connection, Coordination, RoleHolders } from '@corral/sdk/internal';
import type { InjectionToken, Provider } from '@nestjs/common';
import type { ServiceClientSettings } from '../clients/check-client-settings.js';
import type { GrpcOptions } from '../clients/grpc-link.js';
import { createGrpcClient } from '../clients/grpc-service-client.js';
import { ServiceClient } from '../clients/service-client.js';
import { loadClientProxy } from '../microservices/client-proxy-base.js';
import { ActivePool } from './active-pool.js';

interface OfGroup {
  /** The injection token. */
  readonly provide: InjectionToken;
  /** The name of the failover group. */
  readonly group: string;
}

/**
 * The options of a client that follows the active candidate of a failover group, for `forActive`. With `connect`, the client is an
 * `ActiveConnection`. Otherwise it calls the active over the TCP or gRPC transport of NestJS.
 */
export type ActiveClientOptions =
  | (OfGroup & ConnectionOptions<unknown>)
  | (OfGroup &
      Omit<ServiceClientSettings, 'attemptsMax' | 'keyOf' | 'portName' | 'portOf'> & {
        readonly connect?: undefined;
        /** The options of Nest's gRPC transport. With them the client is a `ClientGrpc`. */
        readonly grpc?: GrpcOptions;
      });

type Dependencies = [Coordination, RoleHolders, Connection];

export function activeClientProvider(options: ActiveClientOptions): Provider {
  const { group, provide, ...rest } = options;
  return {
    provide,
    inject: [Coordination, RoleHolders, Connection],
    useFactory: async (...[{ actives }, holders, { clock }]: Dependencies) => {
      if (rest.connect !== undefined) return actives.connection(group, rest);
      const { connect: _connect, grpc, ...settings } = rest;
      await loadClientProxy();
      const pool = new ActivePool(group, actives, { holders, clock });
      return grpc === undefined
        ? new ServiceClient(group, pool, settings, { keepsPool: true })
        : createGrpcClient(group, pool, grpc, settings);
    },
  };
}
