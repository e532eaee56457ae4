import type { RootDatabase } from 'lmdb';

/**
 * Follows the oldest read transaction in LMDB's own table of readers, which also has those of leaked cursors and of other processes. LMDB
 * reuses no page that was freed after that transaction began, so the file grows with every flush for as long as it lasts.
 */
export class OldestReader {
  #oldest: { readonly transaction: number; readonly sinceMs: number } | undefined;

  constructor(private readonly root: Pick<RootDatabase, 'readerCheck' | 'readerList'>) {}

  /** Returns for how long the oldest reader has been seen, or 0 if there is none. `nowMs` is monotonic. */
  observe(nowMs: number): number {
    // A process that was killed while it read the file, such as an export, leaves its entry in the table.
    this.root.readerCheck();
    const transaction = Math.min(...readingTransactions(this.root));
    if (transaction === Infinity) this.#oldest = undefined;
    else if (transaction !== this.#oldest?.transaction) this.#oldest = { transaction, sinceMs: nowMs };
    return nowMs - (this.#oldest?.sinceMs ?? nowMs);
  }
}

/** Returns the commit that each reader sees. The table has a line for each slot, with a process, a thread, and a dash if it is idle. */
export function readingTransactions(root: Pick<RootDatabase, 'readerList'>): number[] {
  return [...root.readerList().matchAll(/^\s*\d+ [0-9a-f]+ (\d+)$/gm)].map((match) => Number(match[1]));
}
