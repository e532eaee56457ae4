import type { Client, Timers } from '@corral/client';
import { withDeadline } from '@corral/client/internal';
import type { Logger } from '@corral/primitives';
import { type HealthState, stepHealth } from '@corral/probes';
import { whole } from '../check-value.js';
import type { HealthCheckSpec, ServiceInstance } from '../instance/instance.js';
import { limits } from '../instance/limits.js';
import { AllServices } from '../platform/all-services.js';
import { removeRecord, writeRecord } from '../platform/write-record.js';
import type { Registry } from '../registry.js';
import type { ServiceChange } from '../watch/history.js';
import type { ServiceView } from '../watch/service-view.js';
import type { HealthRecord } from './health-record.js';
import { networkProbes } from './network-probes.js';
import type { Probes } from './probe.js';

export interface HealthCheckerOptions {
  /** HTTP, TCP and gRPC over the network by default. */
  readonly probes?: Partial<Probes>;
  readonly logger?: Logger;
  readonly timers?: Timers;
  /** From 0 to 1 (exclusive): spreads the first checks. */
  readonly random?: () => number;
  /** From one check to the next of an instance that does not say; 10,000. */
  readonly intervalMs?: number;
  /** How long a check may take of an instance that does not say; 2,000. */
  readonly timeoutMs?: number;
}

/** An instance that this platform checks. */
interface Checked {
  instance: ServiceInstance;
  state: HealthState;
  timer: unknown;
  /** The check that is under way. */
  underWay: AbortController | undefined;
  isForgotten: boolean;
}

const RISE = 2;
const FALL = 3;
/** Characters of a reason that are kept. */
const REASON_LENGTH_MAX = 200;

/**
 * Checks instances that ask for it. Each is checked by one of the living platforms; when that dies, another takes over. A changed result is
 * written, and consumers see it as the instance's `health`. A failing instance is marked, not removed.
 */
export class HealthChecker {
  readonly #client: Client;
  readonly #registry: Registry;
  readonly #probes: Probes;
  readonly #logger: Logger;
  readonly #timers: Timers;
  readonly #random: () => number;
  readonly #intervalMs: number;
  readonly #timeoutMs: number;
  readonly #checked = new Map<string, Checked>();
  #services: AllServices | undefined;
  #stopListening = (): void => undefined;

  /** @throws InvalidInstanceError if an option is invalid */
  constructor(client: Client, registry: Registry, options: HealthCheckerOptions = {}) {
    const { intervalMs = 10_000, timeoutMs = 2000 } = options;
    this.#intervalMs = whole('intervalMs', intervalMs, limits.checkIntervalMsMin, limits.checkIntervalMsMax);
    this.#timeoutMs = whole('timeoutMs', timeoutMs, limits.checkTimeoutMsMin, limits.checkTimeoutMsMax);
    this.#client = client;
    this.#registry = registry;
    this.#probes = { ...networkProbes, ...options.probes };
    this.#logger = options.logger ?? (() => undefined);
    this.#timers = options.timers ?? client.lifetime.host.clock;
    this.#random = options.random ?? client.lifetime.host.random;
  }

  /** How many instances this platform checks. */
  get size(): number {
    return this.#checked.size;
  }

  /** Begins to check. Starting again has no effect. */
  async start(): Promise<void> {
    if (this.#services !== undefined) return;
    const services = new AllServices(this.#registry, this.#logger, (view, change) => {
      if (change === undefined) this.#divide(view);
      else this.#changed(view, change);
    });
    this.#services = services;
    this.#stopListening = this.#registry.membership.onChange(() => {
      for (const view of services.views) this.#divide(view);
    });
    await this.#registry.membership.start();
  }

  /** Stops checking; other platforms go on. */
  async stop(): Promise<void> {
    if (this.#services === undefined) return;
    this.#stopListening();
    this.#services.close();
    this.#services = undefined;
    for (const key of [...this.#checked.keys()]) this.#forget(key);
    await this.#registry.membership.stop();
  }

  /** Begins and ends checks as platforms come and go. Those of removed instances have ended with the change that removed them. */
  #divide(view: ServiceView): void {
    this.#changed(view, { added: view.instances, updated: [], removed: [] });
  }

  /** Begins and ends checks as instances come and go. */
  #changed(view: ServiceView, { added, updated, removed }: ServiceChange): void {
    for (const id of removed) this.#forget(keyOf(view, id));
    if (!this.#registry.membership.isCurrent) return;
    for (const instances of [added, updated]) for (const instance of instances) this.#consider(view, instance);
    for (const id of view.orphanedHealth) this.#removeResult(view, id);
  }

  /** Checks the instance if it asks for that and falls to this platform. */
  #consider(view: ServiceView, instance: ServiceInstance): void {
    const { membership } = this.#registry;
    const { check, preserved } = instance;
    const key = keyOf(view, instance.id);
    const isWanted = check !== undefined && preserved !== true && this.#probes[check.kind] !== undefined;
    if (isWanted && membership.ownerOf(key) === membership.id) this.#adopt(key, instance);
    else this.#forget(key);
    // The last result of a check that was removed would stay in force for ever.
    if (check === undefined && preserved !== true && instance.health !== 'unknown')
      this.#removeResult(view, instance.id);
  }

  #removeResult(view: ServiceView, id: string): void {
    const { membership, layout } = this.#registry;
    if (membership.ownerOf(keyOf(view, id)) !== membership.id) return;
    removeRecord(this.#client, layout, { service: view.service, kind: 'health', id }).catch(() => undefined);
  }

  #adopt(key: string, instance: ServiceInstance): void {
    const known = this.#checked.get(key);
    if (known !== undefined) {
      known.instance = instance;
      return;
    }
    const state: HealthState = { health: instance.health, against: 0 };
    const checked: Checked = { instance, state, timer: undefined, underWay: undefined, isForgotten: false };
    this.#checked.set(key, checked);
    // A new instance is checked soon, the others spread over the interval.
    const intervalMs = instance.check?.intervalMs ?? this.#intervalMs;
    this.#next(checked, this.#random() * (state.health === 'unknown' ? Math.min(intervalMs, 1000) : intervalMs));
  }

  #forget(key: string): void {
    const checked = this.#checked.get(key);
    if (checked === undefined) return;
    this.#checked.delete(key);
    checked.isForgotten = true;
    checked.underWay?.abort();
    this.#timers.clearTimeout(checked.timer);
  }

  #next(checked: Checked, delayMs: number): void {
    checked.timer = this.#timers.setTimeout(() => void this.#check(checked), delayMs);
  }

  async #check(checked: Checked): Promise<void> {
    const { check } = checked.instance;
    if (check === undefined) return;
    const reason = await this.#probe(checked, check);
    if (checked.isForgotten) return;
    const thresholds = { rise: check.rise ?? RISE, fall: check.fall ?? FALL };
    checked.state = stepHealth(checked.state, reason === undefined, thresholds);
    // A result that could not be written the last time is written now.
    if (checked.instance.health !== checked.state.health) await this.#write(checked, reason);
    if (!checked.isForgotten) this.#next(checked, check.intervalMs ?? this.#intervalMs);
  }

  /** @returns what went wrong, if anything did */
  async #probe(checked: Checked, check: HealthCheckSpec): Promise<string | undefined> {
    const timeoutMs = check.timeoutMs ?? this.#timeoutMs;
    checked.underWay = new AbortController();
    const deadline = { timeoutMs, timers: this.#timers, signal: checked.underWay.signal };
    try {
      await withDeadline(deadline, (signal) =>
        this.#probes[check.kind]?.({ instance: checked.instance, check, signal }),
      );
      return undefined;
    } catch (error) {
      return (error instanceof Error ? error.message : String(error)).slice(0, REASON_LENGTH_MAX);
    }
  }

  async #write({ instance, state }: Checked, reason: string | undefined): Promise<void> {
    const { service, id } = instance;
    const record: HealthRecord = { health: state.health, ...(state.health === 'failing' && { reason }) };
    try {
      await writeRecord(this.#client, this.#registry.layout, { service, kind: 'health', id }, () =>
        JSON.stringify(record),
      );
    } catch (error) {
      this.#logger('warn', 'failed to write health of instance', {
        service,
        id,
        cause: String(error),
      });
    }
  }
}

function keyOf({ service }: ServiceView, id: string): string {
  return `${service}/${id}`;
}
