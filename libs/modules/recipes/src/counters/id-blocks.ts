import { type CallOptions, type Client, ConnectionLossError, SessionExpiredError } from '@corral/client';
import { checkOptionNames, checkPositive, withinTimeout } from '@corral/client/internal';
import type { OptionNames } from '@corral/primitives';
import { unlessAborted } from '@corral/timing';
import { Counter } from './counter.js';

const BLOCK_SIZE = 1000;

export interface IdBlocksOptions {
  /** How many ids a process takes with one write. The ids that it has not used when it ends are lost. Default: 1000. */
  readonly blockSize?: number;
}

const ID_BLOCKS_OPTIONS: OptionNames<IdBlocksOptions> = { blockSize: true };

/**
 * Hands out ids from 1 on that are unique among all processes. Every process takes a whole block and hands its ids out in order, without
 * asking the servers for each. A `Counter` holds the last id that was taken.
 *
 * Limits: the sequence has gaps. Deleting the znode restarts the sequence.
 */
export class IdBlocks {
  readonly #client: Client;
  readonly #counter: Counter;
  readonly #blockSize: number;
  /** The id handed out last, and the last one of the block. */
  #last = 0;
  #end = 0;
  #taking: Promise<void> | undefined;

  /** @throws InvalidPathError, InvalidOptionError */
  constructor(client: Client, path: string, options: IdBlocksOptions = {}) {
    const { blockSize = BLOCK_SIZE } = checkOptionNames(options, ID_BLOCKS_OPTIONS);
    this.#client = client;
    this.#counter = new Counter(client, path);
    this.#blockSize = checkPositive('blockSize', blockSize);
  }

  /** The next id. Waits for the servers only when the block is used up. @throws CallTimeoutError, the signal's reason, ForeignZnodeError */
  next(call: CallOptions = {}): Promise<number> {
    return withinTimeout(this.#client.lifetime, `take an id of ${this.#counter.path}`, call, async ({ signal }) => {
      while (this.#last === this.#end) {
        this.#taking ??= this.#take().finally(() => (this.#taking = undefined));
        await unlessAborted(this.#taking, signal);
      }
      return (this.#last += 1);
    });
  }

  /** For all calls that wait, so the limits of one do not end it. */
  async #take(): Promise<void> {
    for (;;) {
      try {
        // Ids that this process has handed out do not come back when an operator deletes the counter.
        this.#end = await this.#counter.update((taken) => Math.max(taken, this.#end) + this.#blockSize);
        this.#last = this.#end - this.#blockSize;
        return;
      } catch (error) {
        // The block may be taken; the next one is as good.
        if (!(error instanceof ConnectionLossError || error instanceof SessionExpiredError)) throw error;
      }
    }
  }
}
