import type { Client } from '@corral/client';
import { checkOptionNames } from '@corral/client/internal';
import { ContenderQueue } from '../contenders/contender-queue.js';
import { CONTENDER_OPTIONS, contenderId, type ContenderOptions } from '../contenders/contender.js';
import type { Grant } from '../grant/grant.js';
import { OwnedLock, type OwnerOptions } from './owned-lock.js';

/**
 * A lock that one process holds at a time; the others wait in line. Its znodes are those of Curator's `InterProcessMutex`.
 *
 * ```ts
 * const mutex = new Mutex(client, '/locks/invoice-run');
 * await mutex.run(async ({ signal, fence }) => { … });
 * ```
 *
 * @example
 * ```ts
 * import { Client } from '@corral/client';
 * import { Mutex } from '@corral/recipes';
 *
 * const client = await Client.connect('127.0.0.1:2181');
 * await new Mutex(client, '/locks/report').run(({ fence }) => client.set('/report', 'done', { fence }));
 * ```
 */
export class Mutex extends OwnedLock {
  readonly #queue: ContenderQueue;

  /** @throws InvalidPathError */
  constructor(client: Client, path: string, options: ContenderOptions = {}) {
    super(client, path);
    this.#queue = new ContenderQueue(client, {
      path,
      prefix: 'lock-',
      data: contenderId(checkOptionNames(options, CONTENDER_OPTIONS)),
    });
  }

  protected obtainFirst({ signal }: OwnerOptions, mayWait: boolean): Promise<Grant | undefined> {
    return this.#queue.acquire(signal, mayWait);
  }
}
