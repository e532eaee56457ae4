import { type CallOptions, type Client, NodeExistsError } from '@corral/client';
import { withinTimeout } from '@corral/client/internal';
import { checkPlace } from '../check-path.js';
import { foreignAncestor } from '../contenders/contender.js';
import { Wakeup } from '../contenders/wakeup.js';
import { untilAnswered } from '../session-trouble.js';
import { deleteIfAny } from '../update-znode.js';

/**
 * Blocks processes from `set` until `remove`. The barrier is its znode, as in Curator's `DistributedBarrier`: it outlives the process that has
 * set it.
 *
 * @example
 * ```ts
 * import { Client } from '@corral/client';
 * import { Barrier } from '@corral/recipes';
 *
 * const client = await Client.connect('127.0.0.1:2181');
 * const barrier = new Barrier(client, '/barriers/migration');
 * await barrier.set();
 * // Other processes now block in barrier.wait().
 * await barrier.remove();
 * ```
 */
export class Barrier {
  readonly path: string;
  readonly #client: Client;

  /** @throws InvalidPathError */
  constructor(client: Client, path: string) {
    this.#client = client;
    this.path = checkPlace(client, path);
  }

  /** Sets the barrier. Idempotent. */
  async set(call?: CallOptions): Promise<void> {
    try {
      await untilAnswered(() => this.#client.create(this.path, '', { ...call, createParents: true }));
    } catch (error) {
      if (!(error instanceof NodeExistsError)) throw foreignAncestor(error);
    }
  }

  /** Removes the barrier, which releases all waiting processes. Idempotent. */
  async remove(call?: CallOptions): Promise<void> {
    await deleteIfAny(this.#client, this.path, call);
  }

  /** Resolves when there is no barrier; at once if there is none. @throws CallTimeoutError, the signal's reason, ClientClosedError */
  wait(call: CallOptions = {}): Promise<void> {
    return withinTimeout(this.#client.lifetime, `wait at ${this.path}`, call, async ({ signal }) => {
      const wakeup = new Wakeup(this.#client);
      try {
        // A barrier that was set before this call counts, also where the follower at hand lags.
        await untilAnswered(() => this.#client.sync(this.path, { signal }));
        while (await untilAnswered(() => wakeup.watch(this.path, signal))) await wakeup.changed(signal);
      } finally {
        wakeup.close();
      }
    });
  }
}
