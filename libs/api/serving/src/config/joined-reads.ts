import type { Client, Znode } from '@corral/client';
import { BatchedReads } from '@corral/recipes/internal';

/** A member that lags may show a znode that has changed since. A `synced` read has everything that was written before it was asked for. */
export type Freshness = 'synced' | 'as-the-member-has-it';

interface WaitingRead {
  readonly path: string;
  readonly freshness: Freshness;
  readonly resolve: (znode: Promise<Znode | undefined>) => void;
}

/**
 * Batches the reads that are requested while others are under way, and sends them together afterwards. A thousand subscribers that arrive
 * from a failed platform thus cost a few dozen requests, while a single read is still sent at once.
 */
export class JoinedReads {
  readonly #client: Client;
  readonly #batches: BatchedReads;
  #waiting: WaitingRead[] = [];
  #isReading = false;

  constructor(client: Client) {
    this.#client = client;
    this.#batches = new BatchedReads(client);
  }

  get(path: string, freshness: Freshness): Promise<Znode | undefined> {
    return new Promise((resolve) => {
      this.#waiting.push({ path, freshness, resolve });
      if (!this.#isReading) void this.#readWaiting();
    });
  }

  async #readWaiting(): Promise<void> {
    this.#isReading = true;
    while (this.#waiting.length > 0) {
      const waiting = this.#waiting;
      this.#waiting = [];
      // A member answers the requests of a session in order, so the reads need not wait for the answer to the sync.
      const first = waiting.find(({ freshness }) => freshness === 'synced');
      const synced = first && this.#client.sync(first.path);
      const reads = waiting.map(({ path, resolve }) => {
        const read = Promise.all([this.#batches.get(path), synced]).then(([znode]) => znode);
        resolve(read);
        return read;
      });
      await Promise.allSettled(reads);
    }
    this.#isReading = false;
  }
}
