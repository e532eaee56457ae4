import { Client } from '@corral/client';
import { Failover } from '@corral/failover';
import { subscribe } from '@corral/live-config';
import { Registry } from '@corral/registry';
import type { Provider } from '@nestjs/common';
import { type CorralOptions, OPTIONS_IN_FORCE } from '../corral-options.js';
import { CorralProcess } from '../lifecycle/corral-process.js';
import { StartGuard } from '../lifecycle/start-guard.js';
import { log } from '../nest-logging.js';
import { Configuration } from '../ports/configuration.js';
import { Connection } from '../ports/connection.js';
import { Coordination } from '../ports/coordination.js';
import { Discovery } from '../ports/discovery.js';
import { checkServiceOptions } from '../registration/check-service-options.js';
import { DirectConnection } from './direct-connection.js';
import { DirectCoordination } from './direct-coordination.js';

/** Provides the ports on a session with the ensemble. Applications may also inject the `Client`, `Registry` and `Failover` behind them. */
export const directProviders: Provider[] = [
  { provide: Client, inject: [OPTIONS_IN_FORCE, StartGuard], useFactory: clientOf },
  { provide: Registry, inject: [Client, OPTIONS_IN_FORCE, StartGuard, CorralProcess], useFactory: registryOf },
  { provide: Failover, inject: [Client], useFactory: (client: Client) => new Failover(client) },
  {
    provide: Connection,
    inject: [Client, Registry, OPTIONS_IN_FORCE],
    useFactory: (client: Client, registry: Registry, options: CorralOptions): Connection =>
      new DirectConnection(client, registry, options),
  },
  {
    provide: Discovery,
    inject: [Registry],
    useFactory: (registry: Registry): Discovery => ({
      register: (spec, call) => registry.register(spec, call),
      pool: (service, options) => registry.pool(service, options),
    }),
  },
  {
    provide: Configuration,
    inject: [Client],
    useFactory: (client: Client): Configuration => ({
      subscribe: (scope, options) => subscribe(client, scope, options),
    }),
  },
  {
    provide: Coordination,
    inject: [Client, Failover],
    useFactory: (client: Client, failover: Failover): Coordination => new DirectCoordination(client, failover),
  },
];

/** The client connects in the background, so that an application with a local copy starts without the ensemble. */
function clientOf(options: CorralOptions, guard: StartGuard): Client {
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

function registryOf(
  client: Client,
  { registerService, registry }: CorralOptions,
  guard: StartGuard,
  { host, incarnation, name }: CorralProcess,
): Registry {
  const caller = { host, incarnation, name, service: registerService && checkServiceOptions(registerService).name };
  return guard.own(new Registry(client, { logger: log, caller, ...registry }));
}
