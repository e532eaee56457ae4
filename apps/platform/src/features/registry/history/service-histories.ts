import type { EventKind, ServiceSummary, TimelineEvent } from '@corral/api';
import { EventLog } from '@corral/api/internal';
import { Listeners } from '@corral/primitives';
import { Registry, type ServiceInstance } from '@corral/registry';
import { AllServices } from '@corral/serving';
import { type InstanceState, stateOf } from '@corral/serving/rules';
import { HostClock } from '@corral/timing';
import { Inject, Injectable, type OnApplicationBootstrap, type OnApplicationShutdown } from '@nestjs/common';
import type { Logger } from 'pino';
import { LOG } from '../../../core/core.tokens.js';
import { Ensemble } from '../../../core/ensemble/ensemble.js';
import { libraryLogger } from '../../../core/logging/log.js';
import { HISTORY_EVENTS_MAX, type InstanceEvent, ServiceHistory } from './service-history.js';

/** Every service that exists has a history, and so do this many that are gone. */
const GONE_SERVICES_MAX = 200;
/** A service stays listed for this long after it has lost its last instance, because its owners seldom intend that. */
const LOST_MS_MAX = 3_600_000;

/** The read of the timeline at the start is bounded by this many events, of all services together. */
const PAST_EVENTS_MAX = 5_000;

interface ListedService {
  readonly service: string;
  readonly instances: readonly ServiceInstance[];
  readonly changedAtMs: number;
}

/**
 * Keeps the instance history of all services. The time before the platform's start comes from the timeline. After that, the history follows
 * the watches that leases and checks need anyway, because the timeline is a second behind them, and thins out the changes of an instance
 * that flaps.
 */
@Injectable()
export class ServiceHistories implements OnApplicationBootstrap, OnApplicationShutdown {
  readonly #histories = new Map<string, ServiceHistory>();
  readonly #listeners = new Listeners();
  readonly #stopped = new AbortController();
  #past: ReadonlyMap<string, readonly InstanceEvent[]> = new Map();
  #startedAtMs = 0;
  #services: AllServices | undefined;

  constructor(
    private readonly ensemble: Ensemble,
    private readonly registry: Registry,
    private readonly clock: HostClock,
    @Inject(LOG) private readonly log: Logger,
  ) {}

  onApplicationBootstrap(): void {
    this.#startedAtMs = this.clock.wallClockMs();
    this.#services = new AllServices(this.registry, libraryLogger(this.log, 'registry'), (view, change) => {
      const nowMs = this.clock.wallClockMs();
      const known = this.#histories.get(view.service);
      if (known === undefined) this.#begin(view.service).begin(view.instances);
      for (const instance of [...(change?.added ?? []), ...(change?.updated ?? [])]) known?.see(instance, nowMs);
      for (const id of change?.removed ?? []) known?.miss(id, nowMs);
      this.#listeners.emit();
    });
    void this.#services.loaded.then(() => {
      this.#listeners.emit();
    });
    this.#readPast().catch((err: unknown) =>
      this.log.debug({ err }, 'failed to read instance histories from the timeline'),
    );
  }

  onApplicationShutdown(): void {
    this.#stopped.abort();
    this.#services?.close();
  }

  /** Returns the history of a service, oldest first. It is empty for an unknown service. */
  eventsOf(service: string): readonly InstanceEvent[] {
    const [past, own] = [this.#past.get(service), this.#histories.get(service)?.events ?? []];
    return past === undefined ? own : joinHistories(past, own, this.#startedAtMs);
  }

  /** Resolves when `instances` is complete. */
  async loaded(): Promise<void> {
    await this.#services?.loaded;
  }

  /** The instances of all services, as far as this platform has heard of them. */
  *instances(): Iterable<ServiceInstance> {
    for (const view of this.#services?.views ?? []) yield* view.instances;
  }

  /** Returns all services, including those that recently lost their last instance. */
  listed(): ListedService[] {
    const present = new Map((this.#services?.views ?? []).map(({ service, instances }) => [service, instances]));
    const sinceMs = this.clock.wallClockMs() - LOST_MS_MAX;
    for (const [service, { changedAtMs }] of this.#histories) {
      if (!present.has(service) && changedAtMs > sinceMs) present.set(service, []);
    }
    return [...present].map(([service, instances]) => ({
      service,
      instances,
      changedAtMs: this.#histories.get(service)?.changedAtMs ?? 0,
    }));
  }

  /** Returns the counts of the listed services, sorted by name. */
  summaries(): readonly ServiceSummary[] {
    return this.listed()
      .map((each) => this.#summaryOf(each))
      .sort((a, b) => (a.service < b.service ? -1 : 1));
  }

  #summaryOf({ changedAtMs, instances, service }: ListedService): ServiceSummary {
    const counts = { up: 0, failing: 0, draining: 0, down: 0, guarded: 0 };
    for (const instance of instances) counts[stateOf(instance)] += 1;
    const zones = distinct(instances.map(({ zone }) => zone));
    const versions = distinct(instances.map(({ version }) => version));
    return { service, changedAtMs, instances: instances.length, ...counts, zones, versions };
  }

  /** Calls the listener after every change. The returned function removes it. */
  onChange(listener: () => void): () => void {
    return this.#listeners.add(listener);
  }

  async #readPast(): Promise<void> {
    const query = { order: 'newest', kinds: STATE_KINDS, expand: true, limit: PAST_EVENTS_MAX } as const;
    // The log is read through a separate `EventLog`, so that its segments do not stay in memory afterwards.
    const { events } = await new EventLog(this.ensemble.client).page(query, { signal: this.#stopped.signal });
    await this.loaded();
    this.#past = historiesAtStart(
      events.filter(({ atMs }) => atMs < this.#startedAtMs).reverse(),
      (service, id) => this.#services?.get(service)?.instance(id),
      this.#startedAtMs,
    );
  }

  #begin(service: string): ServiceHistory {
    const history = new ServiceHistory();
    this.#histories.set(service, history);
    if (this.#histories.size > (this.#services?.size ?? 0) + GONE_SERVICES_MAX) this.#forgetOldestGone();
    return history;
  }

  #forgetOldestGone(): void {
    const gone = [...this.#histories].filter(([service]) => this.#services?.get(service) === undefined);
    gone.sort(([, a], [, b]) => b.changedAtMs - a.changedAtMs);
    for (const [service] of gone.slice(GONE_SERVICES_MAX)) this.#histories.delete(service);
  }
}

function distinct(values: readonly (string | undefined)[]): readonly string[] {
  return [...new Set(values)].filter((value) => value !== undefined).sort();
}

/** The families of events that change the state of an instance. */
const STATE_KINDS = ['instance', 'check', 'preservation'];

/** The state of one instance, according to the events so far. */
interface ReplayedState {
  readonly status: 'down' | 'draining' | 'gone' | 'guarded' | 'up';
  readonly isFailing: boolean;
}

/** The clock of an instance may be this far ahead of the timeline's without its registration counting as a later one. */
const CLOCK_SKEW_MS_MAX = 5_000;

const REGISTERED: ReplayedState = { status: 'up', isFailing: false };
const GONE: ReplayedState = { status: 'gone', isFailing: false };

/** Builds the instance history of each service from events of the timeline. Both the events and the histories are ordered oldest first. */
export function historiesOf(events: readonly TimelineEvent[]): Map<string, InstanceEvent[]> {
  const histories = new Map<string, InstanceEvent[]>();
  const instances = new Map<string, ReplayedState>();
  for (const { atMs, kind, process: id, subject } of events) {
    if (subject.kind !== 'service' || id === undefined) continue;
    const key = `${subject.name}/${id}`;
    const before = instances.get(key);
    const after = applied(kind, before ?? REGISTERED);
    if (after === undefined) continue;
    instances.set(key, after);
    if (before !== undefined && shownAs(before) === shownAs(after)) continue;
    const history = histories.get(subject.name) ?? [];
    histories.set(subject.name, history);
    // One change may have several events, as when an instance registers as DOWN. Only the state after it has ever been listed.
    // A registration begins a change, so an ending that was recorded with it after a gap stays.
    if (kind !== 'instance.registered' && history.at(-1)?.id === id && history.at(-1)?.atMs === atMs) history.pop();
    history.push({ atMs, id, state: shownAs(after) });
  }
  return histories;
}

/**
 * The histories up to the start of a platform. Instances may have ended while no platform was recording, so the timeline is compared with
 * what the platform has found: an instance that is missing has ended, and one with another incarnation has ended and registered again.
 * Times are compared only for an instance without an incarnation, because `registeredAtMs` comes from the clock of the instance.
 */
export function historiesAtStart(
  events: readonly TimelineEvent[],
  find: (service: string, id: string) => Pick<ServiceInstance, 'incarnation' | 'registeredAtMs'> | undefined,
  startedAtMs: number,
): Map<string, InstanceEvent[]> {
  const incarnations = new Map<string, string>();
  for (const { incarnation, process: id, subject } of events) {
    if (incarnation !== undefined) incarnations.set(`${subject.name}/${id}`, incarnation);
  }
  const histories = historiesOf(events);
  for (const [service, history] of histories) {
    for (const [id, last] of new Map(history.map((event) => [event.id, event]))) {
      if (last.state === 'gone') continue;
      const found = find(service, id);
      const recorded = incarnations.get(`${service}/${id}`);
      if (found === undefined) {
        history.push({ atMs: startedAtMs, id, state: 'gone' });
        continue;
      }
      const isLater = found.registeredAtMs > last.atMs + CLOCK_SKEW_MS_MAX;
      if (recorded === undefined ? isLater : found.incarnation !== recorded) {
        const atMs = Math.min(Math.max(found.registeredAtMs, last.atMs), startedAtMs);
        history.push({ atMs, id, state: 'gone' }, { atMs, id, state: 'up' });
      }
    }
  }
  return histories;
}

/**
 * Joins the history from the timeline with what a platform has seen since `startedAtMs`. The platform's entries from before that time only
 * represent the instances that it found at its start, so they are dropped where the timeline has reached the same state.
 */
export function joinHistories(
  past: readonly InstanceEvent[],
  own: readonly InstanceEvent[],
  startedAtMs: number,
): InstanceEvent[] {
  const lastStates = new Map(past.map(({ id, state }) => [id, state]));
  const found = own
    .filter(({ atMs, id, state }) => atMs < startedAtMs && lastStates.get(id) !== state)
    .map((event) => (lastStates.has(event.id) ? { ...event, atMs: startedAtMs } : event));
  const earlier = [...past, ...found].sort((a, b) => a.atMs - b.atMs);
  return [...earlier, ...own.filter(({ atMs }) => atMs >= startedAtMs)].slice(-HISTORY_EVENTS_MAX);
}

const shownAs = ({ isFailing, status }: ReplayedState): InstanceState | 'gone' =>
  status === 'up' && isFailing ? 'failing' : status;

/** What each kind of event changes. `instance.replaced` is not listed, because the event of the new registration follows it. */
const EFFECTS: Partial<Record<EventKind, Partial<ReplayedState>>> = {
  'instance.registered': REGISTERED,
  'instance.left': GONE,
  'instance.lost': GONE,
  'instance.revoked': GONE,
  'instance.gone': GONE,
  'instance.up': { status: 'up' },
  'instance.draining': { status: 'draining' },
  'instance.down': { status: 'down' },
  'check.failing': { isFailing: true },
  'check.warning': { isFailing: false },
  'check.passing': { isFailing: false },
  'check.unknown': { isFailing: false },
  'preservation.started': { status: 'guarded' },
};

function applied(kind: EventKind, known: ReplayedState): ReplayedState | undefined {
  // An instance that came back has registered by now, and then the end of its preservation changes nothing.
  if (kind === 'preservation.ended') return known.status === 'guarded' ? GONE : undefined;
  const effect = EFFECTS[kind];
  return effect && { ...known, ...effect };
}
