import type { HostClock } from '@corral/timing';
import type { SetAsideInstance } from './caller.js';
import type { CallerQuestion, LocalCaller } from './local-callers.js';
import type { InstanceSelector } from './usage.js';

export const SET_ASIDE_MAX = 20;
/** A pool that has not tried an instance again this long after its ejection has ended knows nothing about it any more. */
const LAPSE_MS = 60_000;

/**
 * Represents a pool among the callers of a service. It counts the calls to each instance, even after the instance has stopped being a
 * candidate.
 */
export class PoolCaller implements LocalCaller {
  readonly kind = 'pool';
  /** This callback runs when the last call to an instance has ended. */
  onIdle: ((id: string) => void) | undefined;
  /** This callback runs when `setAside` has changed. */
  onSetAside: (() => void) | undefined;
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
    this.onSetAside?.();
  }

  recovered(id: string): void {
    if (this.#setAside.delete(id)) this.onSetAside?.();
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
