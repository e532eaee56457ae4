import { ProblemError, type ServiceList, unlessMissing } from '@corral/api';
import {
  countsOf,
  Journal,
  REGISTRY,
  type RegistryOperations,
  registryOperations,
  reportingInstance,
  theService,
} from '@corral/api/internal';
import { lanesServiceOf } from '@corral/primitives';
import { type CallGraph, Registry } from '@corral/registry';
import { readServices } from '@corral/registry/internal';
import { authorize, CheckReports, isOfferedAt, readable } from '@corral/serving';
import { unlessAborted } from '@corral/timing';
import { Inject, Injectable } from '@nestjs/common';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { ApiService, type Served, type ServedCall } from '../../core/operations/api.service.js';
import { PLATFORM_CONFIG } from '../../core/core.tokens.js';
import type { PlatformConfig } from '../../core/settings/load-platform-configuration.js';
import { hasHiddenHeaders, withStoredHeaders } from './hidden-headers.js';
import { ServiceHistories } from './history/service-histories.js';
import { RegistryFeeds } from './registry-feeds.js';

const GRAPH_MS = 5000;

/** The operations of the registry that also work without a platform. Check reports and the call graph have a cache in front. */
@Injectable()
export class RegistryService extends ApiService<RegistryOperations> {
  @Inject(CheckReports) private readonly reports!: CheckReports;
  @Inject(PLATFORM_CONFIG) private readonly config!: PlatformConfig;
  #graph: { readonly untilMs: number; readonly read: Promise<CallGraph> } | undefined;

  protected readonly operations: Served<RegistryOperations>;

  constructor(
    ensemble: Ensemble,
    private readonly registry: Registry,
    feeds: RegistryFeeds,
    journal: Journal,
    histories: ServiceHistories,
  ) {
    super(REGISTRY, ensemble);
    const direct = registryOperations({ client: ensemble.client, journal }, registry);
    const listServices = async (served: ServedCall): Promise<ServiceList> => {
      const stale = await ensemble.readStale((reader) => readServices(reader, registry.layout.root));
      if (stale !== undefined) served.call.markStale?.();
      const services = stale ?? (await direct.services({}, served)).services;
      return { services: readable(served.call.caller, services, (service) => theService({ service })) };
    };
    this.operations = {
      ...direct,
      services: (_request, served) => listServices(served),
      counts: async (filter, served) => {
        const [{ services }] = await Promise.all([listServices(served), ensemble.within(histories.loaded())]);
        const known = new Map(histories.listed().map(({ instances, service }) => [service, instances]));
        return countsOf(
          services.map((service) => ({ service, instances: known.get(service) ?? [] })),
          filter,
          (instance) => isOfferedAt(this.config.httpAddress, instance),
        );
      },
      callGraph: async (_request, { call }) => {
        const { edges, gaps } = await this.#sharedGraph();
        return { edges: readable(call.caller, edges, ({ to }) => theService({ service: to })), gaps };
      },
      lanes: async (request, served) => {
        const { members } = await direct.lanes(request, served);
        return {
          members: readable(served.call.caller, members, ({ service }) =>
            theService({ service: lanesServiceOf(service) }),
          ),
        };
      },
      removeLane: (request, served) => {
        const { caller } = served.call;
        const check = (service: string): void => {
          // The usual refusal would name a service that the list of lanes hides from this caller.
          if (readable(caller, [{ service }], theService).length === 0)
            throw new ProblemError(
              'forbidden',
              `the token "${caller.name}" needs the role writer on the lanes of every service in lane ${request.lane}`,
            );
          authorize(caller, 'writer', theService({ service }));
        };
        return registryOperations({ client: ensemble.client, journal }, registry, check).removeLane(request, served);
      },
      registerStatic: async (spec, served) => {
        if (!hasHiddenHeaders(spec)) return direct.registerStatic(spec, served);
        const stored = await reportingInstance(ensemble.client, registry, spec, served.signal).catch(unlessMissing);
        return direct.registerStatic(withStoredHeaders(spec, stored ?? undefined), served);
      },
      reportCheck: async ({ check, id, leaseId, service, ...report }, { call, signal }) => {
        const listed = ensemble.isConnected ? feeds.get(service).state?.instances.get(id) : undefined;
        const isKnown =
          listed?.checks?.some(({ name }) => name === check) === true &&
          listed.preserved !== true &&
          (leaseId === undefined || leaseId === listed.lease?.leaseId);
        const instance = isKnown
          ? listed
          : await reportingInstance(ensemble.client, registry, { id, leaseId, service }, signal);
        const writing = this.reports.report(instance, check, report, () => call.checkConnected());
        if (writing !== undefined) await unlessAborted(writing, signal);
      },
    };
  }

  #sharedGraph(): Promise<CallGraph> {
    const nowMs = this.ensemble.clock.nowMs();
    if (this.#graph === undefined || this.#graph.untilMs <= nowMs) {
      this.#graph = { untilMs: nowMs + GRAPH_MS, read: this.registry.callGraph({ signal: this.ensemble.deadline() }) };
    }
    return this.#graph.read;
  }
}
