import type { Applied } from '../replicas/disk.js';
import { InvariantViolationError } from './invariant-violation.js';

/**
 * TotalOrder, PrefixConsistency, Agreement and GlobalPrimaryOrder: all members deliver prefixes of one sequence, in which zxids
 * increase.
 */
export class TotalOrderChecker {
  /** The longest sequence that any member has delivered. */
  readonly sequence: Applied[] = [];

  /** A member has delivered this as its transaction number `place`. Returns whether it is the first member to do so. */
  delivered(who: string, place: number, transaction: Applied): boolean {
    const known = this.sequence[place];
    if (known !== undefined) {
      if (known.zxid !== transaction.zxid || known.text !== transaction.text) {
        throw new InvariantViolationError(
          'TotalOrder',
          `as number ${place} ${who} delivers ${name(transaction)}, another member ${name(known)}`,
        );
      }
      return false;
    }
    if (place !== this.sequence.length)
      throw new InvariantViolationError('TotalOrder', `${who} leaves out number ${this.sequence.length}`);
    const last = this.sequence.at(-1);
    if (last !== undefined && last.zxid >= transaction.zxid) {
      throw new InvariantViolationError(
        'GlobalPrimaryOrder',
        `${who} delivers ${name(transaction)} after ${name(last)}`,
      );
    }
    this.sequence.push(transaction);
    return true;
  }

  /** A member has received all of this at once, from a snapshot or from its disk. */
  has(who: string, sequence: readonly Applied[]): void {
    sequence.forEach((transaction, place) => this.delivered(who, place, transaction));
  }
}

export function name({ zxid, text }: Applied): string {
  return `${zxid.toString(16)} (${text})`;
}
