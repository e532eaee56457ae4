import type { Logger } from '@corral/primitives';

/** Logs when the first watch of a run turns stale, and when the last one is current again. */
export class StalenessLog {
  readonly #logger: Logger;
  readonly #stale = new Set<AbortSignal>();
  #wasStale = false;

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  /** The option `onStale` of one watch, which counts until its own signal aborts. */
  listener(signal: AbortSignal): (isStale: boolean) => void {
    return (isStale) => {
      if (isStale) this.#stale.add(signal);
      else this.#stale.delete(signal);
      for (const each of this.#stale) if (each.aborted) this.#stale.delete(each);
      if (this.#stale.size > 0 === this.#wasStale || signal.aborted) return;
      this.#wasStale = !this.#wasStale;
      if (this.#wasStale)
        this.#logger('warn', 'configuration and instances may be stale: Corral is unreachable or denies access');
      else this.#logger('info', 'configuration and instances are current again');
    };
  }
}
