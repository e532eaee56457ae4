import { type LmdbTreeStore, replaceFile, type TreeFileDamagedError } from '@corral/storage';
import { existsSync, rmSync } from 'node:fs';
import type { MemberMetrics } from '../../metrics/member-metrics.js';

/** What a member needs from its server to find damage in its tree, and to react to it. */
export interface TreeCare {
  readonly scrubIntervalMs: number;
  readonly metrics: Pick<MemberMetrics, 'readerObserved' | 'treeCorrupted' | 'treeScrubbed'>;
  /** Closes all client connections without sending their output, which may end in half a reply. */
  readonly dropClients: () => void;
  /** The server cannot continue. */
  readonly fatal: (error: Error) => void;
}

export function scrubberOf({ metrics, scrubIntervalMs }: TreeCare, store: () => LmdbTreeStore): TreeScrubber {
  return new TreeScrubber({
    intervalMs: scrubIntervalMs,
    store,
    monotonicMs: () => performance.now(),
    scrubbed: () => {
      metrics.treeScrubbed();
    },
  });
}

const suspectFileOf = (treeFile: string): string => `${treeFile}.suspect`;

/** Ends a server whose tree is the only copy. Its next start verifies the whole file first, so that it does not serve between two failures. */
export function refuseToServe(error: TreeFileDamagedError, { dropClients, fatal }: TreeCare): void {
  dropClients();
  try {
    replaceFile(suspectFileOf(error.file), Buffer.from(`${error.problem}\n`));
  } catch {
    // The disk may be failing. The next scrub finds the damage again.
  }
  fatal(error);
}

/**
 * Verifies what must be verified before a tree is served.
 * @throws TreeFileDamagedError
 */
export function verifyAtStart(store: LmdbTreeStore, treeFile: string): void {
  const isSuspect = existsSync(suspectFileOf(treeFile));
  // The first step compares the number of records with the number of znodes.
  while (!store.scrub() && isSuspect);
  if (isSuspect) rmSync(suspectFileOf(treeFile));
}

/** The share of a tick that a scrub may take. */
const SLICE_MS = 1;
/** Clients reconnect first. Until the scrub arrives, their requests verify the pages that they read. */
const FIRST_DELAY_MS = 1_000;

interface TreeScrubberInputs {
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
