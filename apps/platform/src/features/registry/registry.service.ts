import type { CheckResults, HeartbeatsReport } from '@corral/api';
import {
  CallerReportDto,
  DrainDto,
  noInstance,
  RegisterDto,
  REGISTRY,
  type RegistryOperations,
  registryOperations,
  reportingInstance,
  UpdateInstanceDto,
} from '@corral/api/internal';
import { unlessAborted } from '@corral/client/internal';
import { Journal, type JournalAct } from '@corral/recipes/internal';
import { type CallGraph, type InstanceFilter, type Lease, Registry } from '@corral/registry';
import {
  CheckReports,
  hasChecks,
  type InstanceSelector,
  readServices,
  type RegistrationRef,
} from '@corral/registry/internal';
import { Inject, Injectable } from '@nestjs/common';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { ApiService, type Served } from '../../core/operations/api.service.js';
import type { Call, FeedState, Follow, Wait } from '../../core/operations/call.js';
import { anyGrant, Operation } from '../../core/operations/operation.decorator.js';
import { ownerOf, type Subject } from '../../core/security/access.js';
import { catchUp, isAhead } from './catch-up.js';
import { RegisterInput } from './dto/registry.input.js';
import { HeldRegistration } from './held-registration.js';
import { HealthRecords } from './history/health-records.js';
import { ServiceHistories } from './history/service-histories.js';
import type { InstanceEvents } from './history/service-history.js';
import { SummaryFeeds } from './history/summary-feeds.js';
import { InstanceLeases } from './instance-leases.js';
import { RegistryFeeds, type WatchFilter } from './registry-feeds.js';
import { ServiceFeed } from './service-feed.js';
import { PlatformCallers } from './callers/platform-callers.js';
import { callerKey, streamCallerOf } from './callers/stream-caller.js';

/** The instances of a service in memory. Read the feed before the next wait: it changes in place. */
export interface ServiceReading {
  readonly feed: ServiceFeed;
  /** Whether the ensemble is reachable. */
  readonly isConnected: boolean;
}

const GRAPH_MS = 5000;

const theService = (service: string): Subject => ({ kind: 'service', service });
const itsService = ({ service }: RegistrationRef): Subject => theService(service);
const theirServices = (all: readonly RegistrationRef[]): Subject[] =>
  [...new Set(all.map(({ service }) => service))].map(theService);
const act =
  (verb: string) =>
  ({ id, service }: RegistrationRef): JournalAct => ({
    kind: 'service',
    name: service,
    text: `${verb} instance ${id}`,
  });

/** A request's filter has further fields, which say nothing about the instances that its caller needs. */
const selectorOf = ({ metadata, tags, version, zone }: InstanceFilter): InstanceSelector => ({
  filter: { metadata, tags, version, zone },
});

/** A report of activity is the work of a machine, and no change that an operator would look for. */
const actOfUpdate = (registration: RegistrationRef, patch: UpdateInstanceDto): JournalAct | undefined =>
  Object.keys(patch).join() === 'drain' ? undefined : act('changed')(registration);

/** The operations of the registry. Instances are read from memory, which one watch for each service keeps up to date. */
@Injectable()
export class RegistryService extends ApiService<RegistryOperations> {
  @Inject(InstanceLeases) private readonly leases!: InstanceLeases;
  @Inject(SummaryFeeds) private readonly summaries!: SummaryFeeds;
  @Inject(ServiceHistories) private readonly histories!: ServiceHistories;
  @Inject(HealthRecords) private readonly healthRecords!: HealthRecords;
  @Inject(CheckReports) private readonly reports!: CheckReports;
  @Inject(PlatformCallers) private readonly callers!: PlatformCallers;
  #graph: { readonly untilMs: number; readonly read: Promise<CallGraph> } | undefined;

  protected readonly operations: Served<RegistryOperations>;

  constructor(
    ensemble: Ensemble,
    private readonly registry: Registry,
    private readonly feeds: RegistryFeeds,
    journal: Journal,
  ) {
    super(REGISTRY, ensemble, { field: 'service', of: theService });
    const direct = registryOperations({ client: ensemble.client, journal }, registry);
    this.operations = {
      ...direct,
      services: async (request, served) => {
        const stale = await ensemble.readStale((reader) => readServices(reader, registry.layout.root));
        if (stale !== undefined) served.call.markStale?.();
        return { services: this.readable(served.call, stale ?? (await direct.services(request, served)).services) };
      },
      callGraph: async (_request, { call }) => {
        const { edges, gaps } = await this.#sharedGraph();
        const readable = new Set(
          this.readable(
            call,
            edges.map(({ to }) => to),
          ),
        );
        return { edges: edges.filter(({ to }) => readable.has(to)), gaps };
      },
      reportCheck: async ({ check, id, leaseId, service, ...report }, { signal }) => {
        const listed = ensemble.isConnected ? feeds.get(service).state?.instances.get(id) : undefined;
        const isKnown =
          listed?.checks?.some(({ name }) => name === check) === true &&
          listed.preserved !== true &&
          (leaseId === undefined || leaseId === listed.lease?.leaseId);
        const instance = isKnown
          ? listed
          : await reportingInstance(ensemble.client, registry, { id, leaseId, service }, signal);
        const writing = this.reports.report(instance, check, report);
        if (writing !== undefined) await unlessAborted(writing, signal);
      },
    };
  }

  @Operation({ role: 'reader', on: theService })
  instances(
    call: Call,
    service: string,
    wait?: Wait,
    seen?: string,
    filter?: InstanceFilter,
  ): ServiceReading | Promise<ServiceReading> {
    const reader = call.callerHeader === undefined ? undefined : streamCallerOf(call, 'poll');
    if (reader?.kind !== 'observer') {
      const { name } = reader ?? call.caller;
      this.callers.sawRead(service, 'poll', name);
      if (filter !== undefined) this.callers.sawFilter(service, name, selectorOf(filter));
    }
    const known = this.feeds.get(service);
    if (wait === undefined && known.state !== undefined) return { feed: known, isConnected: this.ensemble.isConnected };
    return this.feeds.during(service, this.ensemble.deadline(), async (feed) => {
      if (isAhead(seen, feed.state?.revision)) await catchUp(this.ensemble, this.registry, service);
      await wait?.(feed).finally(this.callers.addStream(service, reader ?? streamCallerOf(call, 'poll')));
      return { feed, isConnected: this.ensemble.isConnected };
    });
  }

  @Operation({ role: 'reader', on: itsService })
  instance(_call: Call, { id, service }: RegistrationRef): Promise<FeedState> {
    return this.feeds.during(service, this.ensemble.deadline(), async ({ state }) => {
      const found = state?.instances.get(id);
      if (state === undefined || found === undefined) throw noInstance({ id, service });
      const event = { revision: state.revision, kind: 'full', text: JSON.stringify(found) };
      return { event, isCurrent: this.ensemble.isConnected && !state.stale };
    });
  }

  @Operation({ role: 'reader', on: theService })
  watch(call: Call, service: string, follow: Follow, filter?: WatchFilter, seen?: string): Promise<void> {
    const caller = { ...streamCallerOf(call, 'stream'), selector: filter && selectorOf(filter) };
    const resume = async (feed: ServiceFeed): Promise<void> => {
      if (isAhead(seen, feed.state?.revision)) await catchUp(this.ensemble, this.registry, service);
      return follow(feed).finally(this.callers.addStream(service, caller));
    };
    return this.feeds.during(service, this.ensemble.deadline(), resume, filter);
  }

  @Operation({ role: 'reader', on: theService, rate: 'renewals' })
  reportCaller(call: Call, service: string, id: string, report: CallerReportDto): void {
    this.callers.report(service, call.caller.name, callerKey(call, id), report);
  }

  #sharedGraph(): Promise<CallGraph> {
    const nowMs = this.ensemble.clock.nowMs();
    if (this.#graph === undefined || this.#graph.untilMs <= nowMs) {
      this.#graph = { untilMs: nowMs + GRAPH_MS, read: this.registry.callGraph({ signal: this.ensemble.deadline() }) };
    }
    return this.#graph.read;
  }

  @Operation({ role: 'reader', on: anyGrant })
  summary({ caller }: Call, wait?: Wait): Promise<FeedState> {
    return this.summaries.duringSummary(caller, async (feed) => {
      await wait?.(feed);
      return { event: feed.event!, isCurrent: this.ensemble.isConnected };
    });
  }

  @Operation({ role: 'reader', on: anyGrant })
  watchSummary({ caller }: Call, follow: Follow): Promise<void> {
    return this.summaries.duringSummary(caller, follow);
  }

  @Operation({ role: 'reader', on: theService })
  async events(_call: Call, service: string): Promise<InstanceEvents> {
    return { events: this.histories.eventsOf(service) };
  }

  @Operation({ role: 'reader', on: theService })
  async checks(_call: Call, service: string): Promise<CheckResults> {
    return { checks: await this.healthRecords.of(service) };
  }

  @Operation({ role: 'writer', on: theService })
  register(call: Call, service: string, input: RegisterDto): Promise<Lease> {
    return this.leases.register(service, input, {
      owner: ownerOf(call.caller),
      checkWanted: () => call.checkConnected(),
    });
  }

  /** `register` for a caller whose stream keeps the lease. */
  @Operation({ role: 'writer', on: ({ instance }: RegisterInput) => theService(instance.service) })
  hold({ caller }: Call, input: RegisterInput): Promise<HeldRegistration> {
    return HeldRegistration.open(this.leases, input, caller);
  }

  @Operation({ role: 'writer', on: itsService, rate: 'renewals' })
  heartbeat(_call: Call, registration: RegistrationRef): Lease | Promise<Lease> {
    const lease = this.leases.heartbeat(registration);
    return lease instanceof Promise ? lease.then((renewed) => this.#withHealth(renewed)) : this.#withHealth(lease);
  }

  /** The answer to its heartbeat is where an instance learns what its checks have found. */
  #withHealth(lease: Lease): Lease {
    const { instance, leaseId } = lease;
    if (!hasChecks(instance)) return lease;
    const listed = this.feeds.get(instance.service).state?.instances.get(instance.id);
    if (listed?.lease?.leaseId !== leaseId) return lease;
    const { checkResults, health, healthReason } = listed;
    return { ...lease, instance: { ...instance, health, healthReason, checkResults } };
  }

  @Operation({ role: 'writer', on: theirServices, rate: 'renewals' })
  heartbeats(_call: Call, registrations: readonly RegistrationRef[]): Promise<HeartbeatsReport> {
    return this.leases.heartbeats(registrations);
  }

  @Operation({ role: 'writer', on: itsService, journal: actOfUpdate })
  update(call: Call, registration: RegistrationRef, patch: UpdateInstanceDto): Promise<Lease> {
    return this.leases.update(registration, patch, call);
  }

  @Operation({ role: 'writer', on: itsService, journal: act('drained') })
  drain(_call: Call, registration: RegistrationRef, input: DrainDto): Promise<Lease> {
    return this.leases.drain(registration, input);
  }

  @Operation({ role: 'writer', on: itsService })
  leave(_call: Call, registration: RegistrationRef): Promise<void> {
    return this.leases.leave(registration);
  }
}
