/** The providers of the module, created from its options. */
import { systemTimers } from '@corral/client';
import { FileCopy } from '@corral/live-config';
import { ownHostAddresses } from '@corral/recipes/internal';
import { networkProbes } from '@corral/registry/internal';
import type { Provider } from '@nestjs/common';
import { DiscoveryService, HttpAdapterHost, ModulesContainer } from '@nestjs/core';
import {
  declaredConfigs,
  declaredValues,
  fillInjectedNamespaces,
  liveValueValidators,
} from './config/config-explorer.js';
import { HeldCopy } from './config/held-copy.js';
import { LiveConfigService } from './config/live-config.service.js';
import { loadValidators } from './config/load-validators.js';
import { StartReads } from './config/start-reads.js';
import { subscribe } from './config/subscribe.js';
import { TypedConfigs } from './config/typed-configs.js';
import { resolveConnection } from './connection/resolve-connection.js';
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
import { onTransportServer } from './microservices/transport-servers.js';
import type { Server } from './microservices/types.js';
import { log } from './nest-logging.js';
import { Configuration } from './ports/configuration.js';
import { Connection } from './ports/connection.js';
import { Discovery } from './ports/discovery.js';
import { addressTowards } from './registration/route-address.js';
import type { ServiceOptions } from './registration/service-options.js';
import { ServiceRegistrar } from './registration/service-registrar.js';
import { transportAddress, watchListening } from './registration/transport-address.js';

type ConfigDependencies = [
  Configuration,
  Connection,
  CorralOptions,
  DiscoveryService,
  ModulesContainer,
  ProcessHealth,
  StartGuard,
];

type RegistrarDependencies = [
  Discovery,
  Connection,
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
      resolveConnection(adjust(checkCorralOptions(given)), process.env),
  },
  { provide: CorralProcess, inject: [OPTIONS_IN_FORCE], useFactory: processOf },
  {
    provide: LiveConfigService,
    inject: [
      Configuration,
      Connection,
      OPTIONS_IN_FORCE,
      DiscoveryService,
      ModulesContainer,
      ProcessHealth,
      StartGuard,
    ],
    useFactory: async (
      ...[configuration, connection, { config, registerService }, discovery, modules, health, guard]: ConfigDependencies
    ) => {
      const declared = declaredConfigs(discovery);
      for (const one of declared) (await loadValidators()).checkDecorators(one, log);
      const typed = new TypedConfigs(declared, declaredValues(discovery));
      const startReads = new StartReads(config?.ignoreStartReads);
      const checks = { typed, validators: [...liveValueValidators(discovery), startReads.validate] };
      const registeredAs = registerService && (registerService.id ?? health.identity.name);
      const copy = config?.localCopy === undefined ? undefined : new HeldCopy(new FileCopy(config.localCopy));
      if (copy !== undefined) health.onStartComplete(() => copy.release());
      const source =
        config &&
        (await subscribe(
          { configuration, connection, copy },
          { registeredAs, ...config },
          health.identity,
          checks,
          guard.signal,
        ));
      if (source !== undefined)
        health.reportTo(source, {
          isFailedStatus: config?.isFailedStatus,
          nowMs: () => connection.clock.nowMs(),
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
      Discovery,
      Connection,
      OPTIONS_IN_FORCE,
      CorralProcess,
      ModulesContainer,
      ServerActivity,
      { token: HttpAdapterHost, optional: true },
    ],
    useFactory: (
      ...[registry, connection, options, { host, incarnation, name }, modules, activity, http]: RegistrarDependencies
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
        addressTowardsEnsemble: () => addressTowards(connection.servers),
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
