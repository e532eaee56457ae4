import type { PlatformClient } from '@corral/platform-client';
import { HostClock, offLoop } from '@corral/timing';
import type { Api } from '../contract/api.js';
import type { ConfigApi } from '../contract/config/config.js';
import type { Feature } from '../contract/operation.js';
import { lazyFeature } from '../lazy-feature.js';
import { localAuthor } from '../local-author.js';
import { Connection } from './connection.js';
import type { RemoteRoles, RoleOptions } from './roles/remote-roles.js';

export interface RemoteOptions {
  /** The author that is recorded with changes, in addition to the name of the token. Default: `user@host`. */
  readonly author?: string | undefined;
  /** Tests can replace the clock with this option. Default: the clock of this process. */
  readonly clock?: HostClock | undefined;
  /** The source of random numbers from 0 to 1, which are used for jitter. */
  readonly random?: (() => number) | undefined;
}

/** The `Api` through platforms. */
export interface RemoteApi extends Api {
  /**
   * @internal Gives a process without a session the roles that the module libraries offer, such as instance and subscriber. `@corral/nest`
   * uses them.
   */
  openRoles(options: RoleOptions): Promise<RemoteRoles>;
}

/** Returns the API through platforms. It renews its leases and locks, and resumes its watches at any of the platforms. */
export function remoteApi(platform: PlatformClient, options: RemoteOptions = {}): RemoteApi {
  const { author = localAuthor(), clock = HostClock.system, random = Math.random } = options;
  const connection = new Connection(platform, clock, random, author);
  const subscribe: ConfigApi['subscribe'] = async (scope, subscribing = {}) =>
    (await import('./subscription.js')).subscribeRemote(connection, scope, subscribing);
  /** A feature that has nothing but the rows of its table needs no file in this folder. */
  const fromTable = <Operations extends object>(load: () => Promise<Feature<Operations>>): Operations =>
    lazyFeature(async () => (await import('./operations.js')).remoteOperations(connection, await load()));
  return {
    registry: lazyFeature(async () => (await import('./registry.js')).remoteRegistry(connection)),
    config: lazyFeature(async () => (await import('./config.js')).remoteConfig(connection), { subscribe }),
    events: lazyFeature(async () => (await import('./events.js')).remoteEvents(connection)),
    failover: lazyFeature(async () => (await import('./failover.js')).remoteFailover(connection)),
    hosts: fromTable(async () => (await import('../contract/hosts/hosts.js')).HOSTS),
    sharding: fromTable(async () => (await import('../contract/sharding/sharding.js')).SHARDING),
    coordination: lazyFeature(async () => (await import('./coordination.js')).remoteCoordination(connection)),
    openRoles: async (roles) => new (await offLoop(import('./roles/remote-roles.js'))).RemoteRoles(connection, roles),
    close: () => connection.handles.close(),
  };
}
