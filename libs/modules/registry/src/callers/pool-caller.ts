import type { HostClock } from '@corral/timing';
import type { SetAsideInstance } from './caller.js';
import type { CallerQuestion, LocalCaller } from './local-callers.js';
import type { InstanceSelector } from './usage.js';

export const SET_ASIDE_MAX = 20;
/** A pool that has not tried an instance again this long after its ejection has ended knows nothing about it any more. */
const LAPSE_MS = 60_000;
/** A pool reports its service as failing after this many failed calls in a row, if they span this time. A deployment's gap is shorter. */
const FAILING = { countMin: 10, spanMsMin: 3000 };

/**
 * Represents a pool among the callers of a service. It counts the calls to each instance, even after the instance has stopped being a
 * candidate.
 */
export class PoolCaller implements LocalCaller {
  readonly kind = 'pool';
  /** This callback runs when the last call to an instance has ended. */
  onIdle: ((id: string) => void) | undefined;
  /** This callback runs when `setAside` or `failingUntilMs` has changed. */
  onEvidence: (() => void) | undefined;
  /** Set while every call fails. The report lapses at this time of day, unless another call fails before. */
  failingUntilMs: number | undefined;
  #failureCount = 0;
  #firstFailureAtMs = 0;
  #lastFailureAtMs = 0;
  readonly #setAside = new Map<string, SetAsideInstance>();
  readonly #inFlight = new Map<string, number>();

  constructor(
    private readonly clock: Pick<HostClock, 'wallClockMs'>,
    private readonly confirms: boolean,
    readonly selector?: InstanceSelector,
  ) {}

  began(id: string): void {
    this.#inFlight.set(id, (this.#inFlight.get(id) ?? 0) + 1);
  }

  ended(id: string): void {
    const count = this.#inFlight.get(id)! - 1;
    if (count > 0) return void this.#inFlight.set(id, count);
    this.#inFlight.delete(id);
    this.onIdle?.(id);
  }

  get setAside(): SetAsideInstance[] | undefined {
    return this.#setAside.size === 0 ? undefined : [...this.#setAside.values()].slice(0, SET_ASIDE_MAX);
  }

  ejected(id: string, { reason, restMs }: { readonly reason: string; readonly restMs: number }): void {
    const nowMs = Math.round(this.clock.wallClockMs());
    for (const each of this.#setAside.values()) if (each.untilMs <= nowMs) this.#setAside.delete(each.id);
    const sinceMs = this.#setAside.get(id)?.sinceMs ?? nowMs;
    this.#setAside.set(id, { id, reason, sinceMs, untilMs: nowMs + Math.round(restMs) + LAPSE_MS });
    this.onEvidence?.();
  }

  recovered(id: string): void {
    if (this.#setAside.delete(id)) this.onEvidence?.();
  }

  /** Notes a call that an instance has failed, or for which there was no instance. */
  failed(): void {
    const nowMs = Math.round(this.clock.wallClockMs());
    if (nowMs - this.#lastFailureAtMs > LAPSE_MS) this.#failureCount = 0;
    if (this.#failureCount === 0) this.#firstFailureAtMs = nowMs;
    this.#failureCount += 1;
    this.#lastFailureAtMs = nowMs;
    if (this.#failureCount < FAILING.countMin || nowMs - this.#firstFailureAtMs < FAILING.spanMsMin) return;
    // Each renewal is a message to a platform, so the report is renewed only when half of its time is over.
    if ((this.failingUntilMs ?? 0) - nowMs > LAPSE_MS / 2) return;
    this.failingUntilMs = nowMs + LAPSE_MS;
    this.onEvidence?.();
  }

  succeeded(): void {
    this.#failureCount = 0;
    this.withdrawFailing();
  }

  /** Takes the report back until the next failure. */
  withdrawFailing(): void {
    if (this.failingUntilMs === undefined) return;
    this.failingUntilMs = undefined;
    this.onEvidence?.();
  }

  isCalling(id: string): boolean {
    return this.#inFlight.has(id);
  }

  describe({ ids, isDrained, revision }: CallerQuestion): ReturnType<LocalCaller['describe']> {
    const counted = ids.length === 0 ? [...this.#inFlight.keys()] : ids;
    const callsInFlight = counted.reduce((sum, id) => sum + (this.#inFlight.get(id) ?? 0), 0);
    return {
      revision,
      callsInFlight,
      confirms: this.confirms,
      hasReleased: isDrained && callsInFlight === 0,
      setAside: this.setAside,
    };
  }
}
