import { epochOf, type ServerId, type Zxid } from '@corral/primitives';
import type { QuorumVerifier } from '@corral/zab';
import type { Applied } from '../replicas/disk.js';
import { configurationOf } from '../replicas/simulated-configurations.js';
import { InvariantViolationError } from './invariant-violation.js';
import { name } from './total-order.js';

interface Delivered {
  readonly zxid: Zxid;
  readonly quorums: QuorumVerifier;
}

type Has = (serverId: ServerId) => boolean;

/** Follows the configurations of the ensemble by what was delivered. */
export class ConfigurationsChecker {
  readonly #configurations: Delivered[];

  constructor(initial: QuorumVerifier) {
    this.#configurations = [{ zxid: 0 as Zxid, quorums: initial }];
  }

  get count(): number {
    return this.#configurations.length - 1;
  }

  /** The first member has delivered this transaction. */
  delivered({ zxid, text }: Applied): void {
    const configuration = configurationOf(text);
    if (configuration !== undefined) this.#configurations.push({ zxid, quorums: configuration.quorums });
  }

  /** Whether these members can commit a transaction. A reconfig needs a quorum of the old and of the new members. */
  isQuorum({ zxid, text }: Applied, has: Has): boolean {
    const proposed = configurationOf(text);
    return this.#before(zxid).quorums.isQuorum(has) && (proposed === undefined || proposed.quorums.isQuorum(has));
  }

  /** Whether these members are a quorum of the last committed configuration. */
  isQuorumNow(has: Has): boolean {
    return this.#configurations.at(-1)!.quorums.isQuorum(has);
  }

  /**
   * SharedQuorum: the members that have accepted a leader's epoch include a quorum of the configuration that earlier epochs committed. So they share a
   * member with every quorum of that configuration, and no two leaders can commit at the same time.
   */
  established(leader: ServerId, epoch: number, hasAccepted: Has): void {
    const { quorums, zxid } = this.#configurations.findLast((each) => epochOf(each.zxid) < epoch)!;
    if (quorums.isQuorum(hasAccepted)) return;
    const accepted = quorums.participants.filter(hasAccepted).join(', ');
    throw new InvariantViolationError(
      'SharedQuorum',
      `member ${String(leader)} leads epoch ${String(epoch)}, which only ${accepted} of ${quorums.participants.join(', ')} accepted, ` +
        `the members since ${zxid.toString(16)}`,
    );
  }

  #before(zxid: Zxid): Delivered {
    const found = this.#configurations.findLast((each) => each.zxid < zxid);
    if (found === undefined) throw new Error(`no configuration before ${name({ zxid, text: '' })}`);
    return found;
  }
}
