/** The providers of the module, created from its options. */
import { Client, type HostAddress, parseConnectString, systemTimers } from '@corral/client';
import { Failover } from '@corral/failover';
import { ownHostAddresses } from '@corral/recipes/internal';
import { Registry } from '@corral/registry';
import { networkProbes } from '@corral/registry/internal';
import type { Provider } from '@nestjs/common';
import { DiscoveryService, HttpAdapterHost, ModulesContainer } from '@nestjs/core';
import type { Server } from '@nestjs/microservices';
import {
  declaredConfigs,
  declaredValues,
  fillInjectedNamespaces,
  liveValueValidators,
} from './config/config-explorer.js';
import { LiveConfigService } from './config/live-config.service.js';
import { StartReads } from './config/start-reads.js';
import { subscribe } from './config/subscribe.js';
import { TypedConfigs } from './config/typed-configs.js';
import { checkDecorators } from './config/validate-typed.js';
import {
  ADJUST_OPTIONS,
  checkCorralOptions,
  type CorralOptions,
  MODULE_OPTIONS_TOKEN,
  OPTIONS_IN_FORCE,
} from './corral-options.js';
import { CorralProcess, processOf } from './lifecycle/corral-process.js';
import { ProcessHealth } from './lifecycle/process-health.js';
import { ServerActivity } from './lifecycle/server-activity.js';
import { StartGuard } from './lifecycle/start-guard.js';
import { onTransportServer } from './lifecycle/transport-servers.js';
import { log } from './nest-logging.js';
import { addressTowards } from './registration/route-address.js';
import type { ServiceOptions } from './registration/service-options.js';
import { ServiceRegistrar } from './registration/service-registrar.js';
import { transportAddress, watchListening } from './registration/transport-address.js';
import { checkServiceOptions } from './registration/check-service-options.js';

type ConfigDependencies = [Client, CorralOptions, DiscoveryService, ModulesContainer, ProcessHealth, StartGuard];

type RegistrarDependencies = [
  Registry,
  CorralOptions,
  CorralProcess,
  ModulesContainer,
  ServerActivity,
  HttpAdapterHost?,
];

/** The providers behind `CorralModule.forRoot`. */
export const providers: Provider[] = [
  StartGuard,
  ProcessHealth,
  ServerActivity,
  { provide: ADJUST_OPTIONS, useValue: (options: CorralOptions) => options },
  {
    provide: OPTIONS_IN_FORCE,
    inject: [MODULE_OPTIONS_TOKEN, ADJUST_OPTIONS],
    useFactory: (given: CorralOptions, adjust: (options: CorralOptions) => CorralOptions) =>
      adjust(checkCorralOptions(given)),
  },
  { provide: CorralProcess, inject: [OPTIONS_IN_FORCE], useFactory: processOf },
  { provide: Client, inject: [OPTIONS_IN_FORCE, StartGuard], useFactory: clientOf },
  {
    provide: Registry,
    inject: [Client, OPTIONS_IN_FORCE, StartGuard, CorralProcess],
    useFactory: (
      client: Client,
      { registerService, registry }: CorralOptions,
      guard: StartGuard,
      { host, incarnation, name }: CorralProcess,
    ) =>
      guard.own(
        new Registry(client, {
          logger: log,
          caller: { host, incarnation, name, service: registerService && checkServiceOptions(registerService).name },
          ...registry,
        }),
      ),
  },
  { provide: Failover, inject: [Client], useFactory: (client: Client) => new Failover(client) },
  {
    provide: LiveConfigService,
    inject: [Client, OPTIONS_IN_FORCE, DiscoveryService, ModulesContainer, ProcessHealth, StartGuard],
    useFactory: async (
      ...[client, { config, registerService }, discovery, modules, health, guard]: ConfigDependencies
    ) => {
      const declared = declaredConfigs(discovery);
      for (const one of declared) checkDecorators(one, log);
      const typed = new TypedConfigs(declared, declaredValues(discovery));
      const startReads = new StartReads(config?.ignoreStartReads);
      const checks = { typed, validators: [...liveValueValidators(discovery), startReads.validate] };
      const registeredAs = registerService && (registerService.id ?? health.identity.name);
      const source =
        config && (await subscribe(client, { registeredAs, ...config }, health.identity, checks, guard.signal));
      if (source !== undefined)
        health.reportTo(source, {
          isFailedStatus: config?.isFailedStatus,
          nowMs: () => client.lifetime.host.clock.nowMs(),
        });
      const service = new LiveConfigService(source, typed, startReads);
      guard.own({ close: () => service.close({ isFailure: true }) });
      fillInjectedNamespaces(discovery, modules, service);
      return service;
    },
  },
  {
    provide: ServiceRegistrar,
    inject: [
      Registry,
      OPTIONS_IN_FORCE,
      CorralProcess,
      ModulesContainer,
      ServerActivity,
      { token: HttpAdapterHost, optional: true },
    ],
    useFactory: (
      ...[registry, options, { host, incarnation, name }, modules, activity, http]: RegistrarDependencies
    ) => {
      const servers: Server[] = [];
      onTransportServer(modules, (server) => servers.push(server));
      return new ServiceRegistrar(withId(options.registerService, name), {
        registry: {
          register: (spec, call) => {
            const hostAddresses = ownHostAddresses().filter((address) => address !== spec.address);
            return registry.register({ ...spec, host, hostAddresses, incarnation }, call);
          },
        },
        activity,
        probes: networkProbes,
        http,
        addressTowardsEnsemble: () => addressTowards(hostsOf(options)),
        transportAddress: () => transportAddress(servers),
        onListening: (listener) => onTransportServer(modules, (server) => watchListening(server, listener)),
        timers: systemTimers,
        log,
      });
    },
  },
];

function withId(options: ServiceOptions | undefined, name: string): ServiceOptions | undefined {
  return options && { ...options, id: options.id ?? name };
}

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

function hostsOf(options: CorralOptions): readonly HostAddress[] {
  return 'client' in options ? [] : parseConnectString(options.connect).hosts;
}
