import { type ServerId, type Zxid, zxidOf } from '@corral/primitives';
import { majorityQuorums, Replica } from '@corral/zab';
import { Prng } from '../../../harness/prng.js';
import { hasConverged } from '../checkers/convergence.js';
import { InvariantViolationError } from '../checkers/invariant-violation.js';
import { LinearizabilityChecker } from '../checkers/linearizability.js';
import { TotalOrderChecker } from '../checkers/total-order.js';
import { drawTiming, TICK_MS } from '../environment/draw-timing.js';
import { Network } from '../environment/network.js';
import type { Member, MemberListener } from '../environment/simulated-member.js';
import { Timeline } from '../environment/timeline.js';
import { Trace } from '../environment/trace.js';
import { Clients } from './clients.js';
import { type Applied, bytesOf, type Disk } from './disk.js';
import type { Payload } from './replica-member-ports.js';
import { ReplicaMember } from './replica-member.js';

/** What the unfit member has in its data directory. */
export type UnfitData =
  | 'the data of another ensemble'
  /** A backup of this ensemble, with epoch files of the future. */
  | 'an old backup';

/** The longest time until all members have reacted to a change. */
const PHASE_MS = 8_000;

/**
 * One member of an ensemble starts with data that does not fit. Checks that the others serve without it, that it halts if its data is foreign, and
 * that it is a full member once it is repaired: the ensemble then survives the loss of others.
 */
export function runUnfitMember(seed: number, data: UnfitData, isTraced = false): UnfitOutcome {
  const simulation = new UnfitMemberSimulation(seed, data, isTraced);
  let failure: Error | undefined;
  try {
    simulation.run();
  } catch (error) {
    failure = error as Error;
  }
  return { failure, trace: simulation.trace.lines, undidUnknownCommit: simulation.undidUnknownCommit };
}

export interface UnfitOutcome {
  readonly failure: Error | undefined;
  readonly trace: readonly string[];
  /**
   * The unfit member became leader without a committed write that none of its followers knew to be committed. They cannot tell its false epoch from a
   * real one, in which a quorum had dropped that write.
   */
  readonly undidUnknownCommit: boolean;
}

class UnfitMemberSimulation implements MemberListener {
  readonly #prng: Prng;
  readonly #timeline = new Timeline();
  readonly trace: Trace;
  readonly #members: readonly ReplicaMember[];
  readonly #unfit: ReplicaMember;
  readonly #totalOrder = new TotalOrderChecker();
  readonly #linearizability = new LinearizabilityChecker();
  /** Whether the unfit member has the data of another ensemble. */
  #isForeign: boolean;
  #halts = 0;
  undidUnknownCommit = false;

  constructor(seed: number, data: UnfitData, isTraced: boolean) {
    const prng = new Prng(seed);
    this.#prng = prng;
    this.trace = new Trace(isTraced, () => this.#timeline.nowMs);
    this.#isForeign = data === 'the data of another ensemble';
    const ids = Array.from({ length: prng.pick([3, 3, 5]) }, (_, index) => (index + 1) as ServerId);
    const network = new Network<Payload>({
      timeline: this.#timeline,
      prng,
      delayMsUsual: prng.pick([0.2, 1, 5, 20]),
      delayMsMax: prng.pick([5, 50, 300]),
    });
    const { timing } = drawTiming(prng);
    const unfitId = prng.pick(ids);
    this.#members = ids.map(
      (serverId) =>
        new ReplicaMember({
          serverId,
          isParticipant: true,
          peers: ids.filter((peer) => peer !== serverId),
          timeline: this.#timeline,
          prng,
          trace: this.trace,
          network,
          witness: this,
          tickMs: TICK_MS,
          memberOf: (id) => this.#members[id - 1]!,
          newReplica: (log, epochs) =>
            new Replica(
              {
                serverId,
                quorums: majorityQuorums(ids),
                observers: [],
                timing,
                config: null,
              },
              log,
              epochs,
            ),
          halted: (reason) => {
            this.#halted(serverId, reason);
          },
        }),
    );
    this.#unfit = this.#members[unfitId - 1]!;
    this.#fillDisks();
  }

  get #others(): ReplicaMember[] {
    return this.#members.filter((member) => member !== this.#unfit);
  }

  #fillDisks(): void {
    const prng = this.#prng;
    const epoch = prng.between(1, 4);
    const transactions = this.#drawTransactions('own', epoch);
    for (const { disk } of this.#others) {
      // Where commits are not known yet, a leader with false epochs can undo them, as in ZooKeeper.
      const applied = this.#isForeign ? prng.between(1, transactions.length) : transactions.length;
      fill(disk, transactions, applied, epoch);
    }
    const { disk } = this.#unfit;
    if (this.#isForeign) {
      const foreignEpoch = prng.between(1, epoch + 4);
      const foreign = this.#drawTransactions('foreign', foreignEpoch);
      fill(disk, foreign, foreign.length, foreignEpoch);
    } else {
      const kept = transactions.slice(0, prng.between(1, transactions.length));
      fill(disk, kept, kept.length, epoch + prng.between(1, 5));
    }
  }

  #drawTransactions(name: string, epochs: number): Applied[] {
    const transactions: Applied[] = [];
    for (let epoch = 1; epoch <= epochs; epoch += 1) {
      const count = this.#prng.between(1, 8);
      for (let counter = 1; counter <= count; counter += 1)
        transactions.push({ zxid: zxidOf(epoch, counter), text: `${name} ${String(epoch)}.${String(counter)}` });
    }
    return transactions;
  }

  run(): void {
    const prng = this.#prng;
    const clients = { timeline: this.#timeline, prng, members: this.#members, linearizability: this.#linearizability };
    new Clients(clients, 2);
    // Of five members one more may be down.
    const down = this.#members.length === 5 && prng.chance(0.5) ? prng.pick(this.#others) : undefined;
    const healthy = this.#others.filter((member) => member !== down);
    for (const member of healthy) member.start();
    this.#timeline.after(prng.chance(0.3) ? 0 : prng.between(1, 1500), () => {
      this.#unfit.start();
    });
    if (this.#isForeign) {
      for (let starts = prng.between(1, 3); starts > 0; starts -= 1) {
        const before = this.#halts;
        this.#until('the foreign member halts', () => this.#halts > before);
        this.#untilServing(healthy);
        if (starts > 1) this.#unfit.start();
      }
      this.#unfit.disk.wipe();
      this.#isForeign = false;
      this.#unfit.start();
    }
    down?.start();
    this.#untilServing(this.#members);
    const lost = prng.shuffled(this.#others).slice(0, (this.#members.length - 1) / 2);
    for (const member of lost) member.crash();
    this.#untilServing(this.#members.filter((member) => !lost.includes(member)));
    this.#linearizability.check(this.#totalOrder.sequence);
  }

  /** Waits until these members have converged and a new write has succeeded. */
  #untilServing(members: readonly ReplicaMember[]): void {
    const before = this.#linearizability.count;
    const ids = members.map(({ serverId }) => serverId).join(', ');
    this.#until(
      `members ${ids} serve`,
      () => this.#linearizability.count > before && hasConverged(members, this.#totalOrder.sequence),
    );
  }

  #until(goal: string, isReached: () => boolean): void {
    const endMs = this.#timeline.nowMs + PHASE_MS;
    while (!isReached()) {
      if (this.#timeline.step(endMs)) continue;
      const states = this.#members.map((member) => member.describe()).join('; ');
      throw new InvariantViolationError('Liveness', `not in time: ${goal}; ${states}`);
    }
    this.trace.add(() => goal);
  }

  #halted(serverId: ServerId, reason: string): void {
    if (serverId !== this.#unfit.serverId || !this.#isForeign)
      throw new InvariantViolationError('Liveness', `healthy member ${String(serverId)} halts: ${reason}`);
    this.#halts += 1;
  }

  /* Events of the members. Data of another ensemble must not reach this one, nor the other way round. */

  started(member: Member): void {
    if (!this.#hasForeignData(member)) this.#totalOrder.has(`member ${String(member.serverId)}`, member.disk.applied);
  }

  installed(member: Member): void {
    this.started(member);
  }

  applied(member: Member, transaction: Applied): void {
    if (this.#hasForeignData(member)) throw new InvariantViolationError('Integrity', 'the foreign member applies');
    this.#totalOrder.delivered(`member ${String(member.serverId)}`, member.disk.applied.length - 1, transaction);
  }

  established(member: Member): void {
    if (this.#hasForeignData(member)) throw new InvariantViolationError('Leadership', 'the foreign member leads');
    if (member !== this.#unfit) return;
    const { disk } = this.#unfit;
    const logged = new Set(Array.from(disk.log.read(0 as Zxid), ({ zxid }) => zxid));
    const first = this.#totalOrder.sequence.findIndex(({ zxid }) => !logged.has(zxid));
    const unaware = this.#members.filter((other) => other.disk.applied.length <= first);
    if (first >= disk.applied.length && unaware.length > this.#members.length / 2) this.undidUnknownCommit = true;
  }

  proposed(): void {
    // Not checked here.
  }

  epochAgreed(): void {
    // Not checked here.
  }

  #hasForeignData(member: Member): boolean {
    return this.#isForeign && member === this.#unfit;
  }
}

/** Writes these transactions to an empty disk, the first `applied` of them to the tree too. */
function fill(disk: Disk, transactions: readonly Applied[], applied: number, epoch: number): void {
  for (const { zxid, text } of transactions) disk.log.append(zxid, bytesOf(text));
  disk.log.sync(() => undefined);
  disk.log.completeSync();
  for (const transaction of transactions.slice(0, applied)) disk.apply(transaction);
  disk.flush();
  disk.epochs.store({ acceptedEpoch: epoch, currentEpoch: epoch });
  disk.epochs.completeStore();
  // A leader without the learner's last transaction in its log sends a snapshot, and then no fingerprint can be compared.
  disk.purge = () => undefined;
}
