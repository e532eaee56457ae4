import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

/**
 * How long it must have been quiet before each collection. The first gives back the garbage of a busy time. The second shrinks the young generation,
 * which has 17 MB after a start: V8 does that only if little was allocated in the seconds before. The third is for what was still busy then, such as the
 * first start of a version, which compiles all code and saves it.
 */
const IDLE_MS = [2_000, 10_000, 30_000];

/** Ticks that follow sooner are skipped, so that the counts of requests between them can be compared. */
const TICK_MS_MIN = 20;

/** So few requests between two ticks are quiet: clients that only wait still ping. */
const QUIET_REQUESTS_MAX = 20;

/** A platform in the same process answers heartbeats and reads without the member. A collection would stall them, and discard their optimized code. */
const QUIET_UTILIZATION_MAX = 0.1;

/** So much work leaves garbage that is worth a collection; less does not. */
const REQUESTS_MIN = 10_000;

/**
 * Gives memory back after a busy time. V8 collects when the program allocates, so a server that turns idle would sit on
 * the garbage of its busiest minute for as long as it idles. A collection here takes some ten milliseconds, while no request waits.
 */
export class IdleMemory {
  readonly #collect: () => void;
  #requestsSeen = 0;
  #requestsCollected = 0;
  /** Since the last busy time. After a start the first one is left out: there is little garbage yet. */
  #collections = 1;
  #quietSinceMs = 0;
  #quietSinceActiveMs = 0;
  #tickedAtMs = -Infinity;

  constructor(collect: () => void = exposedCollector()) {
    this.#collect = collect;
  }

  /** Call it often, with the count of requests so far, the monotonic time, and the time for which the event loop has been active. */
  tick(requests: number, nowMs: number, activeMs = 0): void {
    if (nowMs - this.#tickedAtMs < TICK_MS_MIN) return;
    // Starting the process is no activity that a collection could disturb.
    if (this.#tickedAtMs === -Infinity) this.#quietSinceActiveMs = activeMs;
    this.#tickedAtMs = nowMs;
    const isBusy = requests - this.#requestsSeen > QUIET_REQUESTS_MAX;
    this.#requestsSeen = requests;
    if (isBusy) {
      this.#beginQuiet(nowMs, activeMs);
      return;
    }
    if (Math.abs(requests - this.#requestsCollected) >= REQUESTS_MIN) {
      this.#requestsCollected = requests;
      this.#collections = 0;
      this.#beginQuiet(nowMs, activeMs);
    }
    if (nowMs - this.#quietSinceMs < (IDLE_MS[this.#collections] ?? Infinity)) return;
    if (activeMs - this.#quietSinceActiveMs > QUIET_UTILIZATION_MAX * (nowMs - this.#quietSinceMs)) {
      this.#beginQuiet(nowMs, activeMs);
      return;
    }
    this.#collections += 1;
    this.#collect();
  }

  #beginQuiet(nowMs: number, activeMs: number): void {
    this.#quietSinceMs = nowMs;
    this.#quietSinceActiveMs = activeMs;
  }
}

/** V8's own collector, which is there once it is asked for, without a flag on the command line. */
function exposedCollector(): () => void {
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc') as () => void;
  // V8 accepts compiled code from disk only under the flags that it was compiled with.
  setFlagsFromString('--no-expose-gc');
  return collect;
}
