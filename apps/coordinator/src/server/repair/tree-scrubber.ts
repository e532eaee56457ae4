import type { LmdbTreeStore } from '@corral/storage';

/** The share of a tick that a scrub may take. */
const SLICE_MS = 1;
/** Clients reconnect first. Until the scrub arrives, their requests verify the pages that they read. */
const FIRST_DELAY_MS = 1_000;

export interface TreeScrubberInputs {
  /** The pause between two passes; 0: one pass for each file. */
  readonly intervalMs: number;
  /** A snapshot from the leader replaces the store. */
  readonly store: () => Pick<LmdbTreeStore, 'scrub'>;
  readonly monotonicMs: () => number;
  readonly scrubbed: () => void;
}

/** Verifies the whole tree file in the background: when it is opened, and then at intervals. */
export class TreeScrubber {
  readonly #in: TreeScrubberInputs;
  #store: object | undefined;
  #dueAtMs = 0;

  constructor(inputs: TreeScrubberInputs) {
    this.#in = inputs;
  }

  /** @throws TreeFileDamagedError */
  tick(): void {
    const { intervalMs, monotonicMs, scrubbed } = this.#in;
    const store = this.#in.store();
    const nowMs = monotonicMs();
    if (store !== this.#store) this.#dueAtMs = nowMs + FIRST_DELAY_MS;
    this.#store = store;
    if (nowMs < this.#dueAtMs) return;
    while (!store.scrub()) if (monotonicMs() >= nowMs + SLICE_MS) return;
    this.#dueAtMs = intervalMs === 0 ? Infinity : monotonicMs() + intervalMs;
    scrubbed();
  }
}
