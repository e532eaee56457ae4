import { directApi } from '@corral/api';
import { answerTraffic } from '@corral/api/internal';
import { Client } from '@corral/client';
import type { Failover } from '@corral/failover';
import { subscribe } from '@corral/live-config';
import type { Logger } from '@corral/primitives';
import { Registry, type RegistryOptions } from '@corral/registry';
import { checkingNames } from '../config/mistyped-names.js';
import type { CorralUses } from '../corral-options.js';
import { DirectConnection } from '../direct/direct-connection.js';
import { DirectCoordination } from '../direct/direct-coordination.js';
import { withLanes } from '../lanes/with-lanes.js';
import type { CorralProcess } from '../lifecycle/corral-process.js';
import { openPlatformPorts } from '../platform/platform-ports.js';
import { placeCaller } from '../ports/place-caller.js';
import type { Ports } from '../ports/ports.js';
import { checkServiceOptions } from '../registration/check-service-options.js';
import { limitIfGuest } from './guest.js';
import { type DirectOptions, isThroughPlatforms, type ResolvedOptions } from './resolve-connection.js';

interface Session {
  readonly client: Client;
  readonly registry: Registry;
  readonly failover?: Failover;
}

/** Provides the ports for the kind of connection that the options name. Corral need not be reachable yet. */
export async function openPorts(options: ResolvedOptions, identity: CorralProcess, log: Logger): Promise<Ports> {
  const registry = registryOptionsOf(options, identity, log);
  if (isThroughPlatforms(options)) return openPlatformPorts(options, identity.name, registry, log);
  const client = clientOf(options, log);
  return directPorts({ client, registry: new Registry(client, registry) }, options, log);
}

/** Provides the ports through the module libraries, on a session with the ensemble. */
export function directPorts({ client, failover, registry }: Session, options: DirectOptions, log: Logger): Ports {
  const api = directApi(client, { registry, keys: options.config?.keys, logger: log });
  const ports: Ports = {
    api,
    connection: new DirectConnection(client, registry, options, api),
    discovery: {
      reach: registry.reach,
      register: async (spec, { traffic, ...call }) => {
        const registration = await registry.register(spec, call);
        if (traffic !== undefined) answerTraffic(client, registry.layout, registration.instance, traffic);
        return registration;
      },
      pool: (service, poolOptions) => registry.pool(service, poolOptions),
    },
    configuration: {
      subscribe: async (scope, subscribing) => {
        await options.local?.prepare(scope);
        return subscribe(client, scope, subscribing);
      },
    },
    coordination: new DirectCoordination(client, registry.layout, failover),
  };
  return placeCaller(limitIfGuest(checkingNames(withLanes(ports, log))), options.config);
}

/** The client connects in the background, so that an application with a local copy starts without the ensemble. */
export function clientOf(options: DirectOptions, log: Logger): Client {
  if ('client' in options) return options.client;
  const {
    processName: _name,
    registerService: _service,
    config: _config,
    registry: _registry,
    http: _http,
    jobScope: _scope,
    shutdownTimeoutMs: _timeoutMs,
    shutdownStreamTimeoutMs: _streamTimeoutMs,
    ...connection
  } = options;
  return new Client({ logger: log, ...connection }).start();
}

export function registryOptionsOf(
  { registerService, registry }: CorralUses,
  { host, incarnation, name }: CorralProcess,
  log: Logger,
): RegistryOptions {
  const caller = { host, incarnation, name, service: registerService && checkServiceOptions(registerService).name };
  return { logger: log, caller, ...registry };
}
