import { describeScope } from '@corral/live-config/internal';
import type { Caller } from '@corral/serving';
import { isDeepStrictEqual } from 'node:util';
import { scopeOfKey } from '../../keys/key-place.js';
import type { ConsulPlatform } from '../../platform.js';
import { isOnTree, isWrite, type KeyOperation, type Outcome } from './key-operations.js';

/** A merged write is no larger than a transaction may be. */
const MERGED_MAX = 128;
const MERGED_LENGTH_MAX = 512 * 1024;
/** These statuses blame a key or a value, and mean that nothing was stored. Any other failure holds for all writes of a release. */
const REFUSALS: readonly number[] = [400, 413, 422];

export interface Transaction {
  readonly caller: Caller;
  readonly operations: readonly KeyOperation[];
  /** A caller that does not return the results sets this to false, which saves the reads that find their indexes. */
  readonly needsResults: boolean;
  readonly signal: AbortSignal;
}

/** The request behind a transaction. */
export interface WriteRequest {
  /** Throws if the caller has gone, whose write could otherwise replace a later one. */
  readonly checkWanted: () => void;
  /** Called if the write has joined another, and so causes no release of its own. */
  readonly onMerged: () => void;
}

interface Waiting extends Transaction, WriteRequest {
  readonly resolve: (outcome: Outcome) => void;
  readonly reject: (error: unknown) => void;
}

const isSingleWrite = ({ needsResults, operations }: Transaction): boolean =>
  !needsResults && operations.length === 1 && !isOnTree(operations[0]!);

/** A release has one author. The keys must differ, so that every value is validated and appears in the history. */
const mayJoin = (batch: readonly Waiting[], { caller, operations }: Transaction): boolean =>
  batch.length < MERGED_MAX &&
  batch.reduce((sum, each) => sum + each.operations[0]!.value.length, operations[0]!.value.length) <=
    MERGED_LENGTH_MAX &&
  isDeepStrictEqual(batch[0]!.caller, caller) &&
  batch.every((each) => each.operations[0]!.key !== operations[0]!.key);

/**
 * Writes to one scope would only make each other begin again, so this queue runs them in turn. Each release stores the scope's keys again,
 * so single writes that wait together become one release.
 */
export class WriteQueue {
  /** For each scope that is being written, a promise that resolves when its last queued write has ended. */
  readonly #turns = new Map<string, Promise<void>>();
  /** The batches of single writes that have not begun, with their scopes. */
  readonly #open = new Map<Waiting[], string>();

  constructor(
    private readonly commit: (transaction: Transaction) => Promise<Outcome>,
    private readonly problemOf: ConsulPlatform['problemOf'],
  ) {}

  run(transaction: Transaction, request: WriteRequest): Promise<Outcome> {
    const scopes = transaction.operations.filter(isWrite).map(({ key }) => describeScope(scopeOfKey(key)));
    return new Promise((resolve, reject) => {
      const waiting = { ...transaction, ...request, resolve, reject };
      const own = [waiting];
      if (isSingleWrite(transaction)) {
        for (const [batch, scope] of this.#open) {
          if (scope !== scopes[0] || !mayJoin(batch, transaction)) continue;
          batch.push(waiting);
          return request.onMerged();
        }
        this.#open.set(own, scopes[0]!);
      }
      void this.#inTurn(scopes, own);
    });
  }

  async #inTurn(scopes: readonly string[], batch: Waiting[]): Promise<void> {
    const ended = Promise.all(scopes.map(async (name) => this.#turns.get(name))).then(() => {
      this.#open.delete(batch);
      return this.#settle(batch);
    });
    for (const name of scopes) this.#turns.set(name, ended);
    await ended;
    for (const name of scopes) if (this.#turns.get(name) === ended) this.#turns.delete(name);
  }

  /** Answers every write of a batch. A batch that is refused is halved, so that only the writes at fault fail. */
  async #settle(all: readonly Waiting[]): Promise<void> {
    const batch = all.filter(isStillWanted);
    if (batch.length === 0) return;
    try {
      const outcome = await this.commit({ ...batch[0]!, operations: batch.flatMap(({ operations }) => operations) });
      if (batch.length === 1 || outcome.errors.length === 0) return batch.forEach(({ resolve }) => resolve(outcome));
    } catch (error) {
      if (batch.length === 1 || !REFUSALS.includes(this.problemOf(error).status))
        return batch.forEach(({ reject }) => reject(error));
    }
    const half = Math.ceil(batch.length / 2);
    await this.#settle(batch.slice(0, half));
    await this.#settle(batch.slice(half));
  }
}

/** Rejects a write whose caller has gone, or whose time is over. */
function isStillWanted({ checkWanted, reject, signal }: Waiting): boolean {
  try {
    checkWanted();
    signal.throwIfAborted();
    return true;
  } catch (error) {
    reject(error);
    return false;
  }
}
