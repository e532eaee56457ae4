import type { Timers } from '@corral/client';
import { unlessAborted } from '@corral/timing';
import type { GroupView } from '../group/group-view.js';
import { afterLossOf, decide, type FailoverPolicy, type Step } from './decide.js';

/** A timer cannot run longer. */
const DELAY_MS_MAX = 0x7fff_ffff;

/** The next step of a group, decided again whenever the group or the time changes it. */
export class Decisions {
  readonly #view: GroupView;
  readonly #policy: FailoverPolicy;
  readonly #timers: Timers;
  readonly #wallClockMs: () => number;

  constructor(view: GroupView, policy: FailoverPolicy, timers: Timers, wallClockMs: () => number) {
    this.#view = view;
    this.#policy = policy;
    this.#timers = timers;
    this.#wallClockMs = wallClockMs;
  }

  now(): Step {
    return decide(this.#view.state, this.#policy, this.#wallClockMs());
  }

  /** Calls the listener now and after each change, except while the view is stale. The returned function ends that. */
  watch(listener: (step: Step) => void): () => void {
    return this.#watch(() => this.now(), listener);
  }

  /** As `watch`, with what would keep the others from taking over if this candidate were lost. */
  watchLossOf(id: string, listener: (obstacle: Step | undefined) => void): () => void {
    return this.#watch(() => afterLossOf(id, this.#view.state, this.#policy, this.#wallClockMs()), listener);
  }

  #watch<T extends Step | undefined>(next: () => T, listener: (step: T) => void): () => void {
    let timer: unknown;
    const look = (): void => {
      this.#timers.clearTimeout(timer);
      if (this.#view.isStale) return;
      const step = next();
      const { untilMs } = (step ?? {}) as { readonly untilMs?: number };
      if (untilMs !== undefined) {
        const delayMs = Math.min(Math.max(untilMs - this.#wallClockMs(), 1), DELAY_MS_MAX);
        timer = this.#timers.setTimeout(look, delayMs);
      }
      listener(step);
    };
    const stop = this.#view.onChange(look);
    look();
    return () => {
      stop();
      this.#timers.clearTimeout(timer);
    };
  }

  /** Resolves with the first step that is wanted. @throws the signal's reason */
  until(isWanted: (step: Step) => boolean, signal: AbortSignal): Promise<Step> {
    let stop = (): void => undefined;
    const found = new Promise<Step>((resolve) => {
      stop = this.watch((step) => {
        if (isWanted(step)) resolve(step);
      });
    });
    return unlessAborted(found, signal).finally(() => {
      stop();
    });
  }
}
