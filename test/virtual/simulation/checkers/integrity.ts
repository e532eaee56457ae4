import { epochOf, type ServerId, type Zxid } from '@corral/primitives';
import type { Applied } from '../replicas/disk.js';
import { InvariantViolationError } from './invariant-violation.js';
import { name } from './total-order.js';

/** Integrity and LocalPrimaryOrder: delivered transactions were proposed, in order, by the leader of their epoch. */
export class IntegrityChecker {
  readonly #proposed = new Map<Zxid, string>();
  readonly #lastOf = new Map<number, Zxid>();

  proposed(by: ServerId, transaction: Applied, epoch: number): void {
    const { zxid, text } = transaction;
    if (epochOf(zxid) !== epoch)
      throw new InvariantViolationError('Integrity', `${by} proposes ${name(transaction)} in epoch ${epoch}`);
    const last = this.#lastOf.get(epoch);
    if (last !== undefined && zxid !== last + 1) {
      throw new InvariantViolationError(
        'LocalPrimaryOrder',
        `${by} proposes ${name(transaction)} after ${last.toString(16)}`,
      );
    }
    this.#lastOf.set(epoch, zxid);
    this.#proposed.set(zxid, text);
  }

  delivered(who: string, transaction: Applied): void {
    if (this.#proposed.get(transaction.zxid) === transaction.text) return;
    throw new InvariantViolationError('Integrity', `${who} delivers ${name(transaction)}, which was never proposed`);
  }
}
