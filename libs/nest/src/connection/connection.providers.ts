import { directApi } from '@corral/api';
import { Client } from '@corral/client';
import { Failover } from '@corral/failover';
import { subscribe } from '@corral/live-config';
import { Registry, type RegistryOptions } from '@corral/registry';
import type { Provider, Type } from '@nestjs/common';
import { ConfigUsageError } from '../config/config-errors.js';
import { type CorralUses, OPTIONS_IN_FORCE } from '../corral-options.js';
import { DirectConnection } from '../direct/direct-connection.js';
import { DirectCoordination } from '../direct/direct-coordination.js';
import { CorralProcess } from '../lifecycle/corral-process.js';
import { StartGuard } from '../lifecycle/start-guard.js';
import { log } from '../nest-logging.js';
import { openPlatformPorts } from '../platform/platform-ports.js';
import { Configuration } from '../ports/configuration.js';
import { Connection } from '../ports/connection.js';
import { Coordination } from '../ports/coordination.js';
import { Discovery } from '../ports/discovery.js';
import type { Ports } from '../ports/ports.js';
import { checkServiceOptions } from '../registration/check-service-options.js';
import { CorralApi } from './corral-api.js';
import { type DirectOptions, isThroughPlatforms, type ResolvedOptions } from './resolve-connection.js';

const PORTS = Symbol('corral:ports');

type PortDependencies = [ResolvedOptions, StartGuard, CorralProcess, Client, Registry, Failover];

/**
 * Provides the ports for the kind of connection that the options choose. With a direct session, applications may also inject `Client`,
 * `Registry` and `Failover`.
 */
export const connectionProviders: Provider[] = [
  {
    provide: Client,
    inject: [OPTIONS_IN_FORCE, StartGuard],
    useFactory: (options: ResolvedOptions, guard: StartGuard) =>
      isThroughPlatforms(options) ? unavailable(Client) : clientOf(options, guard),
  },
  {
    provide: Registry,
    inject: [Client, OPTIONS_IN_FORCE, StartGuard, CorralProcess],
    useFactory: (client: Client, options: ResolvedOptions, guard: StartGuard, identity: CorralProcess) =>
      isThroughPlatforms(options)
        ? unavailable(Registry)
        : guard.own(new Registry(client, registryOptionsOf(options, identity))),
  },
  {
    provide: Failover,
    inject: [Client, OPTIONS_IN_FORCE],
    useFactory: (client: Client, options: ResolvedOptions) =>
      isThroughPlatforms(options) ? unavailable(Failover) : new Failover(client),
  },
  {
    provide: PORTS,
    inject: [OPTIONS_IN_FORCE, StartGuard, CorralProcess, Client, Registry, Failover],
    useFactory: portsOf,
  },
  { provide: CorralApi, inject: [PORTS], useFactory: ({ api }: Ports) => api },
  { provide: Connection, inject: [PORTS], useFactory: ({ connection }: Ports) => connection },
  { provide: Discovery, inject: [PORTS], useFactory: ({ discovery }: Ports) => discovery },
  { provide: Configuration, inject: [PORTS], useFactory: ({ configuration }: Ports) => configuration },
  { provide: Coordination, inject: [PORTS], useFactory: ({ coordination }: Ports) => coordination },
];

async function portsOf(...[options, guard, identity, client, registry, failover]: PortDependencies): Promise<Ports> {
  if (isThroughPlatforms(options)) {
    const ports = await openPlatformPorts(options, identity.name, registryOptionsOf(options, identity));
    guard.own(ports.connection);
    return ports;
  }
  const api = directApi(client, { registry, keys: options.config?.keys, logger: log });
  return {
    api,
    connection: new DirectConnection(client, registry, options, api),
    discovery: {
      register: (spec, call) => registry.register(spec, call),
      pool: (service, pooling) => registry.pool(service, pooling),
    },
    configuration: { subscribe: (scope, subscribing) => subscribe(client, scope, subscribing) },
    coordination: new DirectCoordination(client, failover),
  };
}

/** The client connects in the background, so that an application with a local copy starts without the ensemble. */
function clientOf(options: DirectOptions, guard: StartGuard): Client {
  if ('client' in options) return options.client;
  const {
    processName: _name,
    registerService: _service,
    config: _config,
    registry: _registry,
    http: _http,
    shutdownTimeoutMs: _timeoutMs,
    shutdownStreamTimeoutMs: _streamTimeoutMs,
    ...connection
  } = options;
  return guard.own(new Client({ logger: log, ...connection }).start());
}

function registryOptionsOf(
  { registerService, registry }: CorralUses,
  { host, incarnation, name }: CorralProcess,
): RegistryOptions {
  const caller = { host, incarnation, name, service: registerService && checkServiceOptions(registerService).name };
  return { logger: log, caller, ...registry };
}

/**
 * Returns a placeholder for a class that requires a session. The module must always export the token of that class, because `forRootAsync`
 * learns the kind of connection only at run time. Only the members of the class throw, because NestJS looks for its hooks in every
 * provider.
 */
function unavailable(type: Type): object {
  const get = (target: object, name: string | symbol): unknown => {
    if (name in target || !(name in type.prototype)) return Reflect.get(target, name);
    throw new ConfigUsageError(
      `${type.name} requires the option connect; through a platform, inject CorralApi instead`,
    );
  };
  return new Proxy({}, { get });
}
