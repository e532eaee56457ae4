import { epochOf, type ServerId } from '@corral/primitives';
import type { Applied } from '../replicas/disk.js';
import type { Member } from '../environment/simulated-member.js';
import { InvariantViolationError } from './invariant-violation.js';
import { name } from './total-order.js';

/** A delivered transaction is on the disks of a quorum, and in the log of every later leader. */
export class DurabilityChecker {
  readonly #isQuorum: (transaction: Applied, has: (serverId: ServerId) => boolean) => boolean;

  constructor(isQuorum: (transaction: Applied, has: (serverId: ServerId) => boolean) => boolean) {
    this.#isQuorum = isQuorum;
  }

  /** CommittedIsDurable. The member that has lost its disk may have acknowledged the transaction before. */
  deliveredFirst(transaction: Applied, members: readonly Member[], withoutDisk: Member | undefined): void {
    const { zxid, text } = transaction;
    const holders = new Set(
      members
        .filter((member) => member === withoutDisk || member.disk.hasDurably(zxid, text))
        .map(({ serverId }) => serverId),
    );
    if (this.#isQuorum(transaction, (serverId) => holders.has(serverId))) return;
    const who = holders.size === 0 ? 'no member' : [...holders].join(', ');
    throw new InvariantViolationError(
      'CommittedIsDurable',
      `${name(transaction)} is delivered, and on the disk of ${who} only`,
    );
  }

  /** PrimaryIntegrity: before a leader broadcasts, it has all transactions delivered in earlier epochs. */
  established(leader: Member, epoch: number, sequence: readonly Applied[]): void {
    const history = leader.disk.transactions();
    sequence.forEach((transaction, place) => {
      // A superseded leader may start broadcast late. It lacks transactions of newer epochs, and can commit nothing.
      if (epochOf(transaction.zxid) >= epoch) return;
      const own = history[place];
      if (own?.zxid === transaction.zxid && own.text === transaction.text) return;
      const has = own === undefined ? 'nothing' : name(own);
      throw new InvariantViolationError(
        'PrimaryIntegrity',
        `leader ${leader.serverId} has ${has} as number ${place}, where ${name(transaction)} was delivered`,
      );
    });
  }
}
