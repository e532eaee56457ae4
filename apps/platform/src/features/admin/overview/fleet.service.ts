import type { TimelineEvent } from '@corral/api';
import { anyGrant, EventLog, type Feature, type Nothing, type Operation, theService } from '@corral/api/internal';
import { owningServiceOf } from '@corral/primitives';
import { type ServiceInstance, servingOf } from '@corral/registry';
import { mayDo, readable } from '@corral/serving';
import { stateOf } from '@corral/serving/rules';
import { Injectable } from '@nestjs/common';
import { Ensemble } from '../../../core/ensemble/ensemble.js';
import { sharedRead } from '../../../core/feeds/shared-read.js';
import { ApiService, type Served } from '../../../core/operations/api.service.js';
import type { Call } from '../../../core/operations/call.js';
import { EvacuatedHosts } from '../../registry/evacuated-hosts.js';
import { ServiceHistories } from '../../registry/history/service-histories.js';
import type { ConditionList, DepartureList, HostList, ServiceCondition, ServiceDepartures } from '../responses.js';

// `conditionOf` decides what is wrong with a service. Every page, list and metric uses this pure rule, so that they cannot disagree.

/** A new instance is not ready until its check has passed, which is no problem while others serve. */
const START_MS = 15_000;
/** The timeline tells within this time whether the last instance has left or was lost. */
const RECORD_MS = 5000;
const HOSTS_NAMED_MAX = 3;
const REASONS_NAMED_MAX = 3;
const TROUBLES = { failing: 'failing', 'not-ready': 'not ready' } as const;

interface ServiceFacts extends Partial<ServiceDepartures> {
  readonly service: string;
  readonly instances: readonly ServiceInstance[];
  readonly changedAtMs: number;
}

/** Returns `undefined` if the service serves, and all its instances do what they are meant to. */
export function conditionOf(facts: ServiceFacts, nowMs: number): ServiceCondition | undefined {
  const { changedAtMs, hosts = [], instances, isStopped = false, lost = 0, service } = facts;
  const preservedCount = instances.filter(({ preserved }) => preserved === true).length;
  const present = instances.filter(({ preserved }) => preserved !== true);
  const idle = present.flatMap((instance) => {
    const serving = servingOf(instance);
    return serving.isServing ? [] : { ...serving, isNew: nowMs - instance.registeredAtMs < START_MS };
  });
  const isServed = idle.length < present.length;
  if (instances.length === 0 && lost === 0) {
    if (isStopped || nowMs - changedAtMs < RECORD_MS) return { service, state: 'idle', text: 'stopped' };
  } else if (
    !isServed &&
    lost + preservedCount === 0 &&
    idle.every(({ cause }) => ['drained', 'stopping'].includes(cause))
  ) {
    // A drained service fails its calls, which shows. Messages only pile up at their broker, which nothing else would show.
    const isQueuePaused = owningServiceOf(service) !== service && idle.some(({ cause }) => cause === 'drained');
    if (isQueuePaused) return { service, state: 'degraded', text: 'all are drained, so their messages may wait' };
    return { service, state: 'idle', text: 'drained' };
  }
  const parts = Object.entries(TROUBLES).flatMap(([trouble, word]) => {
    const found = idle.filter(({ cause, isNew }) => cause === trouble && !(isNew && isServed && cause === 'not-ready'));
    return found.length === 0 ? [] : `${found.length} ${word}${detailsIn(found.map(({ reason }) => reason))}`;
  });
  if (preservedCount > 0) parts.push(`${preservedCount} guarded`);
  const where = hosts.length > HOSTS_NAMED_MAX ? `${hosts.length} hosts` : hosts.join(', ');
  if (lost > 0) parts.push(`${lost} lost${where && ` on ${where}`}`);
  if (isServed) return parts.length === 0 ? undefined : { service, state: 'degraded', text: parts.join(', ') };
  const hasNoWeight = idle.some(({ cause }) => cause === 'no-weight');
  const lack =
    instances.length === 0 ? 'no instances' : hasNoWeight ? 'no healthy instance has a weight' : 'no healthy instance';
  return { service, state: 'unserved', text: [lack, ...parts].join(', ') };
}

/** A reason repeats its cause before a colon. */
function detailsIn(reasons: readonly string[]): string {
  const details = [...new Set(reasons.flatMap((reason) => /^[^:]*: (.+)$/su.exec(reason)?.[1] ?? []))];
  const shown = details.length > REASONS_NAMED_MAX ? [...details.slice(0, REASONS_NAMED_MAX), 'and others'] : details;
  return shown.length === 0 ? '' : ` (${shown.join('; ')})`;
}

/** So long a lost instance without a successor is a problem. */
const LOSS_MS = 900_000;
/** A supervisor restarts a process at once, while its loss is declared only when its lease has run out, about this much later. */
const DECLARED_AFTER_MS = 16_000;
const ARRIVALS_MAX = 100;
const SERVICES_MAX = 20_000;

interface Tally {
  /** By instance, the oldest first. */
  readonly losses: Map<string | undefined, TimelineEvent>;
  /** The recent registrations that have not taken the place of an instance yet. */
  arrivals: TimelineEvent[];
  lastKind: TimelineEvent['kind'];
}

const TALLIED_KINDS = ['registered', 'left', 'lost', 'replaced', 'revoked', 'gone'].map((what) => `instance.${what}`);

/** Tells services that were stopped from those that lost instances. Pure. */
export class DepartureTally {
  /** The one that changed last is last. */
  readonly #services = new Map<string, Tally>();

  take(event: TimelineEvent): void {
    const { kind, process, subject } = event;
    if (subject.kind !== 'service') return;
    const tally: Tally = this.#services.get(subject.name) ?? { losses: new Map(), arrivals: [], lastKind: kind };
    const { losses } = tally;
    forgetBefore(tally, event.atMs - LOSS_MS);
    const recent = tally.arrivals.filter(({ atMs }) => event.atMs - atMs < DECLARED_AFTER_MS).slice(-ARRIVALS_MAX);
    if (kind === 'instance.lost' || kind === 'instance.left') {
      // Instances that have started together with this one are its siblings, and no successors.
      const isYoung = recent.some((each) => each.process === process);
      const successor = recent.find((each) => !isYoung && (kind === 'instance.left' || each.host === event.host));
      if (kind === 'instance.lost' && successor === undefined) losses.set(process, event);
      tally.arrivals = recent.filter((each) => each !== successor && each.process !== process);
    } else if (kind === 'instance.registered' && tally.lastKind !== 'instance.replaced') {
      // A successor may have another id.
      if (!losses.delete(process) && !losses.delete(losses.keys().next().value)) tally.arrivals = [...recent, event];
    }
    tally.lastKind = kind;
    this.#services.delete(subject.name);
    this.#services.set(subject.name, tally);
    if (this.#services.size > SERVICES_MAX) this.#services.delete(this.#services.keys().next().value!);
  }

  /** An instance that ends with an evacuated host was meant to, so it is no loss. */
  at(nowMs: number, isEvacuated: (host: string) => boolean = () => false): ServiceDepartures[] {
    return [...this.#services].flatMap(([service, tally]) => {
      forgetBefore(tally, nowMs - LOSS_MS);
      const losses = [...tally.losses.values()].filter(({ host }) => host === undefined || !isEvacuated(host));
      const lost = losses.length;
      const isStopped = lost === 0 && (tally.lastKind === 'instance.left' || tally.losses.size > 0);
      if (lost === 0 && !isStopped) return [];
      const hosts = new Set(losses.flatMap(({ host }) => host ?? []));
      return [{ service, lost, hosts: [...hosts].sort(), isStopped }];
    });
  }
}

function forgetBefore({ losses }: Tally, sinceMs: number): void {
  for (const [id, { atMs }] of losses) {
    if (atMs >= sinceMs) return;
    losses.delete(id);
  }
}

const SHARED_MS = 1_000;
const PAGE_SIZE = 10_000;

export interface FleetOperations {
  readonly departures: Operation<Nothing, DepartureList>;
  readonly conditions: Operation<Nothing, ConditionList>;
  readonly hosts: Operation<Nothing, HostList>;
}

export const FLEET: Feature<FleetOperations> = {
  name: 'fleet',
  tag: 'operation',
  operations: {
    departures: {
      id: 'listDepartures',
      summary: 'List services that have lost instances, or were stopped',
      http: 'GET /v1/overview/departures',
      role: 'reader',
      on: anyGrant,
    },
    conditions: {
      id: 'listServiceConditions',
      summary: 'List the services that are unserved, degraded or idle, each with the reason',
      http: 'GET /v1/overview/conditions',
      role: 'reader',
      on: anyGrant,
    },
    hosts: {
      id: 'listHosts',
      summary: 'List the hosts of instances',
      http: 'GET /v1/overview/hosts',
      role: 'reader',
      on: anyGrant,
    },
  },
};

/** Lists the hosts, and how instances have ended. It reads new events from the timeline only when a request arrives. */
@Injectable()
export class FleetService extends ApiService<FleetOperations> {
  protected readonly operations: Served<FleetOperations> = {
    departures: async (_request, { call }) => ({
      services: readable(call.caller, await this.#departures(), theService),
    }),
    conditions: async (_request, { call }) => ({
      services: readable(call.caller, await this.conditions(), theService),
    }),
    hosts: (_request, { call }) => this.#hosts(call),
  };

  readonly #tally = new DepartureTally();
  #cursor = 0;
  readonly #departures = sharedRead(
    SHARED_MS,
    () => this.ensemble.clock.nowMs(),
    () => this.#catchUp(),
  );

  constructor(
    ensemble: Ensemble,
    private readonly log: EventLog,
    private readonly services: ServiceHistories,
    private readonly evacuated: EvacuatedHosts,
  ) {
    super(FLEET, ensemble);
  }

  /** A service that has lost its last instance is known only from the timeline once this platform has restarted. */
  async conditions(): Promise<ServiceCondition[]> {
    const [departures] = await Promise.all([this.#departures(), this.ensemble.within(this.services.loaded())]);
    const all = new Map<string, ServiceFacts>(this.services.listed().map((each) => [each.service, each]));
    for (const each of departures)
      if (each.lost > 0 || all.has(each.service))
        all.set(each.service, { instances: [], changedAtMs: 0, ...all.get(each.service), ...each });
    const nowMs = this.ensemble.clock.wallClockMs();
    return [...all.values()].flatMap((facts) => conditionOf(facts, nowMs) ?? []);
  }

  async #hosts(call: Call): Promise<HostList> {
    const hosts = new Map<string, { instances: number; healthy: number; readonly services: Set<string> }>();
    const add = (host: string, service: string, instances: number, healthy: number): void => {
      const sum = hosts.get(host) ?? { instances: 0, healthy: 0, services: new Set<string>() };
      sum.instances += instances;
      sum.healthy += healthy;
      sum.services.add(service);
      hosts.set(host, sum);
    };
    const losses = readable(call.caller, await this.#departures(), theService);
    for (const lost of losses) for (const host of lost.hosts) add(host, lost.service, 0, 0);
    const withLosses = new Set(losses.flatMap((lost) => lost.hosts));
    for (const instance of this.services.instances()) {
      const { address, host = address, service } = instance;
      if (mayDo(call.caller, 'reader', { kind: 'service', service }))
        add(host, service, 1, Number(stateOf(instance) === 'up'));
    }
    const views = [...hosts].map(([host, sum]) => ({
      host,
      ...sum,
      services: [...sum.services].sort(),
      ...(withLosses.has(host) && { hasLosses: true }),
    }));
    return { hosts: views.sort((a, b) => (a.host < b.host ? -1 : 1)) };
  }

  async #catchUp(): Promise<ServiceDepartures[]> {
    for (let hasMore = true; hasMore;) {
      const query = { cursor: this.#cursor, kinds: TALLIED_KINDS, expand: true, limit: PAGE_SIZE };
      const page = await this.log.page(query, { signal: this.ensemble.deadline() });
      // A concurrent request has counted this page already.
      if (query.cursor !== this.#cursor) continue;
      for (const event of page.events) this.#tally.take(event);
      this.#cursor = page.cursor;
      hasMore = page.hasMore;
    }
    return this.#tally.at(this.ensemble.clock.wallClockMs(), (host) => this.evacuated.isFinished(host));
  }
}
