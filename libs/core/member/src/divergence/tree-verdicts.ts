import { formatZxid, type Logger, type ServerId, type Zxid } from '@corral/primitives';
import type { QuorumMessage, TreeDigestMessage } from '@corral/zab';
import { contentOf, messageOf, REPORT, textOf, VERDICT } from './tree-checksums.js';

export interface TreeVerdictsInputs {
  readonly serverId: ServerId;
  readonly isQuorum: (has: (serverId: ServerId) => boolean) => boolean;
  /** Has no effect unless the leader counts reports. */
  readonly reportToLeader: (message: QuorumMessage) => void;
  readonly sendToLearner: (serverId: ServerId, message: QuorumMessage) => void;
  /** A quorum has equal trees, and this member has another one. */
  readonly contradicted: (problem: string) => void;
  readonly logger: Logger;
}

/** Decides by majority which of two different trees is wrong. Without a quorum of equal trees no member is judged. */
export class TreeVerdicts {
  readonly #in: TreeVerdictsInputs;
  #tally: TreeTally | undefined;

  constructor(inputs: TreeVerdictsInputs) {
    this.#in = inputs;
  }

  /** This member has summed up its tree. If it leads, its learners report after they have received these sums. */
  summedUp(sums: TreeDigestMessage): void {
    this.#tally = new TreeTally(sums.zxid, this.#in.isQuorum);
    this.#tally.add(this.#in.serverId, textOf(sums));
  }

  report(zxid: Zxid, sums: readonly number[]): void {
    this.#in.reportToLeader(messageOf(zxid, REPORT, sums));
  }

  receivedReport(from: ServerId, report: TreeDigestMessage): void {
    const { logger, sendToLearner, serverId } = this.#in;
    const { zxid } = report;
    if (this.#tally?.zxid !== zxid) return;
    const { majority = [], wrong = [] } = this.#tally.add(from, textOf(report)) ?? {};
    for (const member of wrong.filter((id) => id !== serverId)) {
      logger('error', 'a quorum contradicts the tree of a member, which resynchronizes', { member });
      sendToLearner(member, messageOf(zxid, VERDICT, majority));
    }
    if (wrong.includes(serverId)) this.#contradicted(zxid, majority);
  }

  receivedVerdict(verdict: TreeDigestMessage): void {
    this.#contradicted(verdict.zxid, contentOf<unknown[]>(verdict).map(Number));
  }

  #contradicted(zxid: Zxid, majority: readonly number[]): void {
    this.#in.contradicted(`differs from the equal trees of members ${majority.join(', ')} as of ${formatZxid(zxid)}`);
  }
}

/** The members that a quorum contradicts. */
interface Verdict {
  readonly majority: readonly ServerId[];
  /** Each member is named once, in the first verdict after its report. */
  readonly wrong: readonly ServerId[];
}

/** The digests that the members have reported for the tree as of one transaction. The leader's counts no more than any other. */
class TreeTally {
  readonly zxid: Zxid;
  readonly #isQuorum: (has: (serverId: ServerId) => boolean) => boolean;
  readonly #digests = new Map<ServerId, string>();
  readonly #judged = new Set<ServerId>();

  constructor(zxid: Zxid, isQuorum: (has: (serverId: ServerId) => boolean) => boolean) {
    this.zxid = zxid;
    this.#isQuorum = isQuorum;
  }

  /** Adds a report. Returns undefined while no quorum has equal trees. */
  add(serverId: ServerId, digest: string): Verdict | undefined {
    const digests = this.#digests;
    digests.set(serverId, digest);
    const agreed = [...new Set(digests.values())].find((each) => this.#isQuorum((id) => digests.get(id) === each));
    if (agreed === undefined) return undefined;
    const reporters = [...digests.keys()].sort((a, b) => a - b);
    const wrong = reporters.filter((id) => digests.get(id) !== agreed && !this.#judged.has(id));
    for (const id of wrong) this.#judged.add(id);
    return { majority: reporters.filter((id) => digests.get(id) === agreed), wrong };
  }
}
