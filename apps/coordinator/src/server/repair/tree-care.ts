import { existsSync, rmSync } from 'node:fs';
import { type LmdbTreeStore, replaceFile, type TreeFileDamagedError } from '@corral/storage';
import type { MemberMetrics } from '../../metrics/member-metrics.js';
import { TreeScrubber } from './tree-scrubber.js';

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
