import type { ServerId, Zxid } from '@corral/primitives';
import { DEFAULT_MEMBER_OPTIONS, type EnsembleOptions } from '@corral/member';
import { majorityQuorums, type QuorumMessage, type QuorumVerifier } from '@corral/zab';
import { AnswersChecker } from '../checkers/answers.js';
import { InvariantViolationError } from '../checkers/invariant-violation.js';
import { checkConverged, hasConverged } from '../checkers/convergence.js';
import { DurabilityChecker } from '../checkers/durability.js';
import { IntegrityChecker } from '../checkers/integrity.js';
import { LeadershipChecker } from '../checkers/leadership.js';
import { ReferenceTree } from '../checkers/reference-tree.js';
import { checkSameTrees } from '../checkers/same-trees.js';
import { SessionsChecker } from '../checkers/sessions.js';
import { TotalOrderChecker } from '../checkers/total-order.js';
import type { Applied } from '../replicas/disk.js';
import { drawQuorums } from '../environment/draw-quorums.js';
import { drawTiming, TICK_MS, TICK_TIME_MS } from '../environment/draw-timing.js';
import { Faults, drawFaultMix } from '../environment/faults.js';
import { type Connection, Network } from '../environment/network.js';
import type { Outcome } from '../environment/outcome.js';
import { Prng } from '../../../harness/prng.js';
import { StepLimit } from '../environment/step-limit.js';
import { Timeline } from '../environment/timeline.js';
import { Trace } from '../environment/trace.js';
import { transactionOf } from './describe-transaction.js';
import { drawLimits } from './draw-limits.js';
import { Networks } from './networks.js';
import { ClientPopulation } from './client-population.js';
import type { PeerPayload } from './simulated-peer-network.js';
import { drawChange, initialMembers } from './ensemble-changes.js';
import type { MemberMutant } from './mutant.js';
import { FullMember, type FullMemberListener } from './full-member.js';

export interface MemberOutcome extends Outcome {
  readonly events: number;
  readonly expired: number;
  readonly reconfigs: number;
}

/** Transfers of leadership are at least this far apart. In a run without faults, every member has found the next leader by then. */
const TRANSFER_INTERVAL_MS_MIN = 300;
/**
 * In a run without faults, short epochs are longer by this factor, because leadership must not be transferred before all members have found
 * the leader.
 */
const CALM_EPOCH_FACTOR = 10;
const FAULTS_MS = 6_000;
/** How long clients continue after the last fault. */
const CALM_MS = 1_000;
const QUIET_MS = 22_000;

export interface RunOptions {
  readonly trace?: boolean;
  readonly mutant?: MemberMutant;
  /** Nothing happens but transfers of leadership and reconfigs, and no client loses its connection. */
  readonly transfersOnly?: boolean;
}

/** Runs one ensemble of full members with its clients. The seed determines everything. */
export function runMembers(seed: number, options: RunOptions = {}): MemberOutcome {
  const mend = options.mutant?.code?.();
  const simulation = new MemberSimulation(seed, options);
  try {
    simulation.run();
  } catch (error) {
    simulation.broken(error instanceof Error ? error : new Error(String(error)));
  } finally {
    mend?.();
  }
  return simulation.outcome();
}

class MemberSimulation implements FullMemberListener {
  readonly #seed: number;
  readonly #timeline = new Timeline();
  readonly #trace: Trace;
  readonly #members: readonly FullMember[];
  readonly #networks: Networks;
  readonly #faults: Faults;
  readonly #population: ClientPopulation;
  readonly #leadership = new LeadershipChecker();
  readonly #totalOrder = new TotalOrderChecker();
  readonly #integrity = new IntegrityChecker();
  readonly #tree = new ReferenceTree();
  readonly #answers = new AnswersChecker(this.#tree);
  readonly #sessions = new SessionsChecker(this.#tree, () => this.#timeline.nowMs);
  readonly #durability: DurabilityChecker;
  readonly #transfersOnly: boolean;
  readonly #participants: readonly ServerId[];
  readonly #hasShortEpochs: boolean;
  readonly #transferIntervalMs: number;
  readonly #prng: Prng;
  #epochs = 0;
  readonly #limit = new StepLimit();
  /** The first violation. It is kept here, because a member treats an exception in its callbacks as a failing disk. */
  #failure: Error | undefined;

  constructor(seed: number, { trace = false, mutant, transfersOnly = false }: RunOptions) {
    this.#seed = seed;
    this.#transfersOnly = transfersOnly;
    this.#trace = new Trace(trace, () => this.#timeline.nowMs);
    const timeline = this.#timeline;
    const prng = new Prng(seed);
    const voters = prng.pick([3, 3, 5]);
    const ids = Array.from({ length: voters + (prng.chance(0.3) ? 1 : 0) }, (_, index) => (index + 1) as ServerId);
    const participants = ids.slice(0, voters);
    this.#participants = participants;
    const quorums = transfersOnly ? majorityQuorums(participants) : drawQuorums(prng, participants);
    this.#durability = new DurabilityChecker((_transaction, has) => quorums.isQuorum(has));
    this.#prng = prng;
    this.#transferIntervalMs = prng.between(100, 3000);
    const delays = { delayMsUsual: prng.pick([0.2, 1, 5]), delayMsMax: transfersOnly ? 5 : prng.pick([5, 50, 300]) };
    const peerNetwork = new Network<PeerPayload>({ timeline, prng, ...delays });
    const clientNetwork = new Network<Buffer>({ timeline, prng, ...delays });
    const observers = ids.slice(voters);
    const ensembleOptions = optionsOf(prng, quorums, observers, transfersOnly);
    this.#hasShortEpochs = ensembleOptions(ids[0]!).replica.counterMax !== undefined;
    const shared = {
      tickMs: TICK_MS,
      timeline,
      prng,
      trace: this.#trace,
      peerNetwork,
      clientNetwork,
      witness: this,
      memberOf: (id: ServerId) => this.#members[id - 1]!,
      sequenceThrough: (zxid: Zxid) => this.#totalOrder.sequence.filter((applied) => applied.zxid <= zxid),
      unsentBytesPause: prng.pick([300, 5_000, 1_000_000]),
      behindMax: prng.pick([2, 20, 1_000]),
      mutant,
    };
    this.#members = ids.map((serverId) => {
      const isParticipant = serverId <= voters;
      const options = ensembleOptions(serverId);
      return new FullMember({
        ...shared,
        serverId,
        isParticipant,
        peers: participants.filter((peer) => peer !== serverId),
        options,
      });
    });
    const members = this.#members;
    const networks = new Networks(peerNetwork, clientNetwork);
    this.#networks = networks;
    this.#faults = new Faults(
      {
        timeline,
        prng,
        trace: this.#trace,
        members,
        network: networks,
        isQuorum: (has) => quorums.isQuorum(has),
      },
      drawFaultMix(prng),
    );
    this.#population = new ClientPopulation(
      {
        members,
        timeline,
        prng,
        trace: this.#trace,
        network: clientNetwork,
        tree: this.#tree,
        answers: this.#answers,
        sessions: this.#sessions,
        losesNoConnection: transfersOnly,
      },
      prng.between(1, 6),
    );
  }

  run(): void {
    for (const member of this.#members) member.start();
    if (!this.#transfersOnly) this.#faults.start();
    // Directly after another change a leadership transfer keeps no clients, and an epoch can end at any time.
    if (!this.#transfersOnly || !this.#hasShortEpochs) this.#transferLater();
    while (this.#timeline.step(FAULTS_MS)) this.#afterStep();
    this.#faults.stop();
    this.#networks.calm();
    this.#population.trustMembers();
    const before = this.#answers.acknowledgedWrites;
    // Clients continue for a while and until a new write has succeeded. Then each reads the final state.
    let isSettling = false;
    let isDone = false;
    while (!isDone && this.#timeline.step(FAULTS_MS + QUIET_MS)) {
      this.#afterStep();
      if (!isSettling && this.#timeline.nowMs > FAULTS_MS + CALM_MS && this.#answers.acknowledgedWrites > before) {
        isSettling = true;
        this.#population.settle();
      }
      isDone = isSettling && this.#population.isSettled && this.#isAtRest();
    }
    if (!isDone) this.#explainUnrest(isSettling);
    checkSameTrees(new Map(this.#members.map((member) => [this.#name(member), member.disk.store])), this.#tree);
  }

  #transferLater(): void {
    const intervalMs = this.#transferIntervalMs * 2 * this.#prng.next();
    this.#timeline.after(this.#transfersOnly ? TRANSFER_INTERVAL_MS_MIN + intervalMs : intervalMs, () => {
      if (this.#timeline.nowMs > FAULTS_MS + CALM_MS) return;
      const serverId = this.#prng.pick(this.#members).serverId;
      this.#population.operate(
        this.#transfersOnly
          ? drawChange(this.#prng, this.#participants, this.#participants[0]!)
          : { kind: 'transferLeadership', serverId },
      );
      this.#transferLater();
    });
  }

  /** Whether all members have the same state, and only the remaining clients have sessions. */
  #isAtRest(): boolean {
    const present = new Set(this.#population.sessions());
    return (
      this.#sessions.living().every((id) => present.has(id)) && hasConverged(this.#members, this.#totalOrder.sequence)
    );
  }

  #explainUnrest(isSettling: boolean): never {
    checkConverged(this.#members, this.#totalOrder.sequence);
    const why = isSettling ? 'a session outlives its client, or a client is not served' : 'no write goes through';
    throw new InvariantViolationError('Liveness', `all is well again, and ${why}`);
  }

  /** The other guarantees are checked at the events that could violate them. */
  #afterStep(): void {
    if (this.#failure !== undefined) throw this.#failure;
    this.#limit.step();
  }

  broken(error: Error): void {
    this.#failure ??= error;
  }

  #judge(check: () => void): void {
    try {
      check();
    } catch (error) {
      this.broken(error instanceof Error ? error : new Error(String(error)));
    }
  }

  outcome(): MemberOutcome {
    const failure = this.#failure;
    if (failure !== undefined) this.#trace.add(() => `BROKEN ${failure.message}`);
    return {
      seed: this.#seed,
      failure,
      trace: this.#trace.lines,
      delivered: this.#totalOrder.sequence.length,
      epochs: this.#epochs,
      acknowledged: this.#answers.acknowledgedWrites,
      events: this.#population.events,
      expired: this.#sessions.expired,
      reconfigs: this.#tree.reconfigs,
    };
  }

  /* What members tell. */

  started(member: FullMember): void {
    this.#judge(() => {
      this.#totalOrder.has(this.#name(member), member.disk.applied);
    });
  }

  proposed(member: FullMember, transaction: Applied, epoch: number): void {
    this.#judge(() => {
      this.#integrity.proposed(member.serverId, transaction, epoch);
      this.#sessions.proposed(member.serverId, transactionOf(member.disk.entry(transaction.zxid)!.bytes));
    });
  }

  applied(member: FullMember, transaction: Applied): void {
    this.#judge(() => {
      this.#integrity.delivered(this.#name(member), transaction);
      const isNew = this.#totalOrder.delivered(this.#name(member), member.disk.applied.length - 1, transaction);
      if (!isNew) return;
      this.#trace.add(() => `committed ${transaction.zxid.toString(16)} ${transaction.text}`);
      this.#durability.deliveredFirst(transaction, this.#members, this.#faults.withoutDisk);
      this.#tree.apply(transactionOf(member.disk.entry(transaction.zxid)!.bytes));
    });
  }

  installed(member: FullMember): void {
    this.#judge(() => {
      this.#totalOrder.has(this.#name(member), member.disk.applied);
    });
  }

  epochAgreed(member: FullMember, epoch: number): void {
    this.#judge(() => {
      this.#leadership.leads(member.serverId, epoch);
    });
  }

  established(member: FullMember, epoch: number): void {
    this.#judge(() => {
      this.#epochs += 1;
      this.#leadership.leads(member.serverId, epoch);
      this.#durability.established(member, epoch, this.#totalOrder.sequence);
    });
  }

  roleChanged(member: FullMember): void {
    this.#sessions.roleChanged(member.serverId);
  }

  heard(member: FullMember, connection: Connection<Buffer>): void {
    const session = this.#population.sessionOn(connection);
    if (session !== undefined) this.#sessions.heard(member.serverId, session, member.serves === 'leading');
  }

  received(member: FullMember, _from: ServerId, message: QuorumMessage): void {
    if (message.kind === 'revalidate') this.#sessions.told(member.serverId, message);
    if (message.kind !== 'ping') return;
    for (const touch of message.touches ?? []) this.#sessions.told(member.serverId, touch);
  }

  sent(member: FullMember, message: QuorumMessage): void {
    const touches = message.kind === 'ping' ? message.touches : null;
    if (touches === null) return;
    this.#judge(() => {
      this.#sessions.pinging(member.serverId, touches);
    });
  }

  #name(member: FullMember): string {
    return `member ${String(member.serverId)}`;
  }
}

/** Draws the settings of an ensemble. */
function optionsOf(
  prng: Prng,
  quorums: QuorumVerifier,
  observers: readonly ServerId[],
  transfersOnly: boolean,
): (serverId: ServerId) => EnsembleOptions {
  const { timing, counterMax: drawn } = drawTiming(prng);
  const counterMax = transfersOnly && drawn !== undefined ? drawn * CALM_EPOCH_FACTOR : drawn;
  const limits = drawLimits(prng);
  const readOnlyGraceMs = prng.pick([undefined, 100]);
  const treeFlushIntervalMs = prng.pick([100, 500, 3000]);
  const configText = transfersOnly ? initialMembers(quorums.participants, observers) : 'version=0';
  return (serverId) => ({
    ...DEFAULT_MEMBER_OPTIONS,
    ...limits,
    serverId,
    sessionTimeoutMsMin: 2 * TICK_TIME_MS,
    treeFlushIntervalMs,
    replica: {
      serverId,
      quorums,
      observers,
      timing,
      config: transfersOnly ? Buffer.from(configText) : null,
      counterMax,
    },
    configText,
    // Every client may ask for a transfer.
    skipAcl: true,
    leaderServes: true,
    readOnlyGraceMs,
    reconfigEnabled: transfersOnly,
    standaloneEnabled: true,
  });
}
