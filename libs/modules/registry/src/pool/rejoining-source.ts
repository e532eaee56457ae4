import type { CallOptions, Timers } from '@corral/client';
import { Listeners } from '@corral/primitives';
import { isServing } from '@corral/probes';
import type { ServiceInstance } from '../instance/instance.js';
import { RejoinGrace } from '../self-preservation/rejoin-grace.js';
import type { ServiceView } from '../watch/service-view.js';

/** Where a pool gets its instances from. `instances` must be a new array after each change, because the pool caches by its identity. */
export interface InstanceSource extends Pick<ServiceView, 'close' | 'instances' | 'isStale' | 'ready' | 'service'> {
  onChange(listener: () => void): () => void;
}

/** The time of a registration comes from the clock of some host, so a smaller difference does not show which of two instances is older. */
const CLOCK_SKEW_MS_MAX = 3_600_000;

/**
 * Carries a pool over the end of an outage. Corral may return from a backup, or empty, and answer callers seconds before the services have
 * registered again. Its list then lacks the running instances, and may have their dead predecessors.
 *
 * So the pool goes on with the instances that it called during the outage, until the list shows a registration of the present, or the grace
 * ends. An instance counts as a predecessor if it is much older than all that the pool knew, because the pool would otherwise have known it too.
 */
export class RejoiningSource implements InstanceSource {
  readonly #source: InstanceSource;
  readonly #timers: Timers;
  readonly #grace = new RejoinGrace<ServiceInstance>();
  readonly #listeners = new Listeners();
  readonly #stopListening: () => void;
  #wasStale = false;
  /** Whether the list has shown a registration of the present since the last outage. */
  #isConfirmed = false;
  /** This is set only while the pool uses another list than that of the source. */
  #corrected: readonly ServiceInstance[] | undefined;
  #timer: unknown;

  constructor(source: InstanceSource, timers: Timers) {
    this.#source = source;
    this.#timers = timers;
    this.#stopListening = source.onChange(() => this.#update());
  }

  get service(): string {
    return this.#source.service;
  }

  get instances(): readonly ServiceInstance[] {
    return this.#corrected ?? this.#source.instances;
  }

  get isStale(): boolean {
    return this.#source.isStale;
  }

  ready(call?: CallOptions): Promise<void> {
    return this.#source.ready(call);
  }

  onChange(listener: () => void): () => void {
    const stops = [this.#source.onChange(listener), this.#listeners.add(listener)];
    return () => stops.forEach((stop) => stop());
  }

  close(): void {
    this.#stopListening();
    this.#timers.clearTimeout(this.#timer);
    this.#source.close();
  }

  #update(): void {
    const nowMs = this.#timers.nowMs();
    const { isStale } = this.#source;
    if (isStale && !this.#wasStale) {
      const known = this.instances.map((instance) => [instance.id, instance] as const);
      const registered = new Set(this.instances.flatMap(({ id, preserved }) => (preserved === true ? [] : id)));
      this.#grace.cutOff(known, nowMs, (id) => registered.has(id));
      this.#isConfirmed = false;
    }
    this.#wasStale = isStale;
    if (!isStale) this.#grace.rejoined(nowMs);
    this.#grace.expire(nowMs);
    this.#corrected = this.#grace.kept.size === 0 ? undefined : this.#correct([...this.#grace.kept.values()]);
    this.#timers.clearTimeout(this.#timer);
    const { expiresAtMs } = this.#grace;
    if (this.#corrected === undefined || expiresAtMs === undefined) return;
    this.#timer = this.#timers.setTimeout(
      () => {
        this.#update();
        this.#listeners.emit();
      },
      Math.ceil(expiresAtMs - nowMs),
    );
  }

  /** Returns `undefined` if the list of the source needs no correction, or if no correction would leave an instance to call. */
  #correct(known: readonly ServiceInstance[]): readonly ServiceInstance[] | undefined {
    const listed = this.#source.instances;
    const oldestMs = known.reduce((oldest, { registeredAtMs }) => Math.min(oldest, registeredAtMs), Infinity);
    const earliestMs = oldestMs - CLOCK_SKEW_MS_MAX;
    const present = listed.filter(({ id, registeredAtMs }) => registeredAtMs >= earliestMs || this.#grace.kept.has(id));
    this.#isConfirmed ||= !this.isStale && present.some(({ preserved }) => preserved !== true);
    if (present.some(isServing)) return present.length < listed.length ? present : undefined;
    const standIns = this.#isConfirmed || present.length > 0 ? [] : known.filter(isServing);
    return standIns.length === 0 ? undefined : standIns.map((instance) => ({ ...instance, preserved: true }));
  }
}
