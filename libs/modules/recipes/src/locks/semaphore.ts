import { type CallOptions, type Client, NoNodeError } from '@corral/client';
import { checkOptionNames, checkWhole, type OptionNames } from '@corral/client/internal';
import { childPath } from '@corral/model';
import { firstHolds, type HolderRule } from '../contenders/contender-order.js';
import { ContenderQueue } from '../contenders/contender-queue.js';
import { CONTENDER_OPTIONS, contenderId, type ContenderOptions } from '../contenders/contender.js';
import type { Wakeup } from '../contenders/wakeup.js';
import type { Grant } from '../grant/grant.js';
import { Lock } from './lock.js';

const PERMITS_MAX = 0x7fff_ffff;
/** Curator's `SharedCount` writes an int. */
const PERMITS_SIZE_BYTES = 4;

export interface SemaphoreOptions extends ContenderOptions {
  /** How many processes may hold a permit at once, unless `resize` changes that. Give every process the same number. */
  readonly permits: number;
}

const SEMAPHORE_OPTIONS: OptionNames<SemaphoreOptions> = { ...CONTENDER_OPTIONS, permits: true };

/** Holds when there are no more contenders than permits: each has come alone, after its turn. */
export const permitted =
  (permits: number): HolderRule =>
  (contenders) =>
    contenders.length <= permits ? 'holds' : {};

/**
 * Lets a limited number of processes hold a permit at the same time, while the others wait in line. Its znodes are those of Curator's
 * `InterProcessSemaphoreV2`. A process waits for its turn at `locks`, and then for a permit at `leases`, so a permit that becomes free
 * wakes only one process.
 *
 * @example
 * ```ts
 * import { Client } from '@corral/client';
 * import { Semaphore } from '@corral/recipes';
 *
 * const client = await Client.connect('127.0.0.1:2181');
 * await new Semaphore(client, '/semaphores/mail', { permits: 5 }).run(() => console.log('one of five'));
 * ```
 */
export class Semaphore extends Lock {
  readonly #permits: number;
  readonly #leasesPath: string;
  readonly #turns: ContenderQueue;
  readonly #turnsWhileFree: ContenderQueue;
  readonly #leases: ContenderQueue;

  /** @throws InvalidPathError, InvalidOptionError */
  constructor(client: Client, path: string, options: SemaphoreOptions) {
    super(client, path);
    this.#permits = checkPermits(checkOptionNames(options ?? {}, SEMAPHORE_OPTIONS).permits);
    this.#leasesPath = childPath(path, 'leases');
    const data = contenderId(options);
    const turns = { path: childPath(path, 'locks'), prefix: 'lock-', data };
    this.#turns = new ContenderQueue(client, turns);
    this.#turnsWhileFree = new ContenderQueue(client, {
      ...turns,
      look: async (wakeup, signal) => {
        const [names, leases] = await Promise.all([
          client.children(turns.path, { signal }),
          this.#readLeases(wakeup, signal),
        ]);
        return { names, rule: leases.names.length < leases.permits ? firstHolds : () => 'busy' };
      },
    });
    this.#leases = new ContenderQueue(client, {
      path: this.#leasesPath,
      prefix: 'lease-',
      data,
      look: async (wakeup, signal) => {
        const { names, permits } = await this.#readLeases(wakeup, signal);
        return { names, rule: permitted(permits) };
      },
    });
  }

  /**
   * Changes the number of permits. Processes that hold one keep it. The new number applies as long as the semaphore is in use. Afterwards
   * the option `permits` applies again.
   * @throws InvalidOptionError
   */
  async resize(permits: number, call?: CallOptions): Promise<void> {
    const data = Buffer.alloc(PERMITS_SIZE_BYTES);
    data.writeInt32BE(checkPermits(permits));
    for (;;) {
      await this.client.ensurePath(this.#leasesPath, call);
      try {
        await this.client.set(this.#leasesPath, data, call);
        return;
      } catch (error) {
        // The semaphore went out of use just now, and its znodes with it.
        if (!(error instanceof NoNodeError)) throw error;
      }
    }
  }

  protected async obtain({ signal }: CallOptions, mayWait: boolean): Promise<Grant | undefined> {
    for (;;) {
      const turn = await (mayWait ? this.#turns : this.#turnsWhileFree).acquire(signal, true);
      if (turn === undefined) return undefined;
      try {
        const eitherSignal = AbortSignal.any(signal === undefined ? [turn.signal] : [signal, turn.signal]);
        return await this.#leases.acquire(eitherSignal, mayWait);
      } catch (error) {
        // Without its turn the process must not wait for a permit. It lines up again.
        if (turn.isHeld || signal?.aborted === true) throw error;
      } finally {
        turn.release().catch(() => undefined);
      }
    }
  }

  async #readLeases(wakeup: Wakeup, signal: AbortSignal | undefined): Promise<{ names: string[]; permits: number }> {
    const path = this.#leasesPath;
    const watcher = wakeup.watcherOf(path);
    try {
      const [{ data }, { children }] = await Promise.all([
        this.client.getWithWatch(path, watcher, { signal }),
        this.client.childrenWithWatch(path, watcher, { signal }),
      ]);
      return { names: children, permits: permitsIn(data) ?? this.#permits };
    } catch (error) {
      if (!(error instanceof NoNodeError)) throw error;
      await this.client.ensurePath(path, { signal });
      return this.#readLeases(wakeup, signal);
    }
  }
}

/** The number that `resize` or Curator's `SharedCount` has written, if any. */
function permitsIn(data: Buffer): number | undefined {
  const permits = data.length === PERMITS_SIZE_BYTES ? data.readInt32BE() : 0;
  return permits > 0 ? permits : undefined;
}

function checkPermits(permits: number): number {
  return checkWhole('permits', permits, 1, PERMITS_MAX);
}
