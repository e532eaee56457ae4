import type { ServiceSummary } from '@corral/api';
import { Listeners } from '@corral/primitives';
import { EventLog } from '@corral/recipes/internal';
import { Registry, type ServiceInstance } from '@corral/registry';
import { AllServices } from '@corral/serving';
import { HostClock } from '@corral/timing';
import { Inject, Injectable, type OnApplicationBootstrap, type OnApplicationShutdown } from '@nestjs/common';
import type { Logger } from 'pino';
import { LOG } from '../../../core/core.tokens.js';
import { Ensemble } from '../../../core/ensemble/ensemble.js';
import { libraryLogger } from '../../../core/logging/log.js';
import { stateOf } from './instance-state.js';
import { historiesAtStart, joinHistories, STATE_KINDS } from './past-history.js';
import { type InstanceEvent, ServiceHistory } from './service-history.js';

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
