import { type Client, InvalidOptionError } from '@corral/client';
import { checkOptionNames } from '@corral/client/internal';
import { nodeName } from '@corral/model';
import type { HolderRule } from '../contenders/contender-order.js';
import { ContenderQueue } from '../contenders/contender-queue.js';
import { CONTENDER_OPTIONS, contenderId, type ContenderOptions, type ContenderPlace } from '../contenders/contender.js';
import type { Grant } from '../grant/grant.js';
import { OwnedLock, type OwnerOptions } from './owned-lock.js';

/** As in Curator's `InterProcessReadWriteLock`. */
const READ_PREFIX = '__READ__';
const WRITE_PREFIX = '__WRIT__';

/**
 * A reader holds when no writer is before it, save the one that has the same owner. It watches the nearest such writer: all readers behind that
 * hold together when it leaves.
 */
export function readerRule(ownWriter?: string): HolderRule {
  return (contenders, own) => {
    const writer = contenders
      .slice(0, contenders.indexOf(own))
      .findLast((name) => name.includes(WRITE_PREFIX) && name !== ownWriter);
    return writer === undefined ? 'holds' : { watch: writer };
  };
}

/**
 * A pair of locks: many processes read, or one writes. They are granted in the order in which they were asked for, so that writers do not starve.
 * Their znodes are those of Curator's `InterProcessReadWriteLock`.
 *
 * An owner that writes can also read, and then stop writing. An owner that reads cannot begin to write.
 *
 * @example
 * ```ts
 * import { Client } from '@corral/client';
 * import { ReadWriteLock } from '@corral/recipes';
 *
 * const client = await Client.connect('127.0.0.1:2181');
 * const lock = new ReadWriteLock(client, '/locks/catalog');
 * await lock.read.run(async () => console.log('shared with other readers'));
 * await lock.write.run(async () => console.log('exclusive'));
 * ```
 */
export class ReadWriteLock {
  readonly read: OwnedLock;
  readonly write: OwnedLock;

  /** @throws InvalidPathError, InvalidOptionError */
  constructor(client: Client, path: string, options: ContenderOptions = {}) {
    const id = contenderId(checkOptionNames(options, CONTENDER_OPTIONS));
    const write: OwnedLock = new WriteLock(client, { path, id }, (owner) => this.read.heldBy(owner));
    this.write = write;
    this.read = new ReadLock(client, { path, id }, (owner) => write.heldBy(owner));
  }
}

interface Place {
  readonly path: string;
  readonly id: string;
}

type HeldByOwner = (owner: unknown) => Grant | undefined;

class ReadLock extends OwnedLock {
  readonly #writerOf: HeldByOwner;
  readonly #place: ContenderPlace;

  constructor(client: Client, { id, path }: Place, writerOf: HeldByOwner) {
    super(client, path);
    this.#place = { path, prefix: READ_PREFIX, data: id };
    this.#writerOf = writerOf;
  }

  protected obtainFirst({ owner, signal }: OwnerOptions, mayWait: boolean): Promise<Grant | undefined> {
    const writer = owner === undefined ? undefined : this.#writerOf(owner);
    const rule = readerRule(writer && nodeName(writer.fence.path));
    return new ContenderQueue(this.client, { ...this.#place, rule }).acquire(signal, mayWait);
  }
}

class WriteLock extends OwnedLock {
  readonly #readerOf: HeldByOwner;
  readonly #queue: ContenderQueue;

  constructor(client: Client, { id, path }: Place, readerOf: HeldByOwner) {
    super(client, path);
    this.#readerOf = readerOf;
    this.#queue = new ContenderQueue(client, { path, prefix: WRITE_PREFIX, data: id });
  }

  protected async obtainFirst({ owner, signal }: OwnerOptions, mayWait: boolean): Promise<Grant | undefined> {
    if (owner !== undefined && this.#readerOf(owner) !== undefined) {
      throw new InvalidOptionError(
        'owner',
        `holds the read lock ${this.path}, and would wait for itself; release that first`,
      );
    }
    return this.#queue.acquire(signal, mayWait);
  }
}
