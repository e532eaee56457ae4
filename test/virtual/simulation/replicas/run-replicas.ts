import type { ServerId } from '@corral/primitives';
import { type Epochs, type StoredLog, majorityQuorums, Replica, type ReplicaOptions } from '@corral/zab';
import { ConfigurationsChecker } from '../checkers/configurations.js';
import { InvariantViolationError } from '../checkers/invariant-violation.js';
import { checkConverged, hasConverged } from '../checkers/convergence.js';
import { DurabilityChecker } from '../checkers/durability.js';
import { IntegrityChecker } from '../checkers/integrity.js';
import { LeadershipChecker } from '../checkers/leadership.js';
import { LinearizabilityChecker } from '../checkers/linearizability.js';
import { TotalOrderChecker } from '../checkers/total-order.js';
import { Clients } from './clients.js';
import { drawQuorums } from '../environment/draw-quorums.js';
import { drawTiming, TICK_MS } from '../environment/draw-timing.js';
import { Faults, drawFaultMix } from '../environment/faults.js';
import type { MemberListener } from '../environment/simulated-member.js';
import { Network } from '../environment/network.js';
import type { Outcome } from '../environment/outcome.js';
import { Operator } from './operator.js';
import { Prng } from '../../../harness/prng.js';
import { ReplicaMember } from './replica-member.js';
import type { SimulatedReplica, Payload, ReplicaMemberPorts } from './replica-member-ports.js';
import { SimulatedConfigurations } from './simulated-configurations.js';
import { StepLimit } from '../environment/step-limit.js';
import { Timeline } from '../environment/timeline.js';
import { Trace } from '../environment/trace.js';

/** A replica with a deliberate bug, for tests of the checkers. */
export interface ReplicaMutant {
  readonly name: string;
  /** Replaces the replica of every member. */
  replica(options: ReplicaOptions, history: StoredLog, epochs: Epochs): SimulatedReplica;
}

export interface ReplicaOutcome extends Outcome {
  readonly virtualMs: number;
  /** Committed reconfigs. */
  readonly reconfigs: number;
}

const FAULTS_MS = 12_000;
/** How long clients continue after the last fault. All earlier requests are answered by then. */
const CALM_MS = 200;
const QUIET_MS = 26_000;

/** Runs one ensemble of replicas with its clients. The seed determines everything. */
export function runReplicas(
  seed: number,
  options: { readonly trace?: boolean; readonly mutant?: ReplicaMutant } = {},
): ReplicaOutcome {
  const simulation = new ReplicaSimulation(seed, options.trace ?? false, options.mutant);
  let failure: Error | undefined;
  try {
    simulation.run();
  } catch (error) {
    failure = error instanceof Error ? error : new Error(String(error));
  }
  return simulation.outcome(failure);
}

class ReplicaSimulation implements MemberListener {
  readonly #seed: number;
  readonly #timeline = new Timeline();
  readonly #trace: Trace;
  readonly #members: readonly ReplicaMember[];
  readonly #faults: Faults;
  readonly #clients: Clients;
  readonly #operator: Operator;
  readonly #configurations: ConfigurationsChecker;
  readonly #leadership = new LeadershipChecker();
  readonly #totalOrder = new TotalOrderChecker();
  readonly #integrity = new IntegrityChecker();
  readonly #linearizability = new LinearizabilityChecker();
  readonly #durability: DurabilityChecker;
  #epochs = 0;
  readonly #limit = new StepLimit();

  constructor(seed: number, isTraced: boolean, mutant: ReplicaMutant | undefined) {
    this.#seed = seed;
    this.#trace = new Trace(isTraced, () => this.#timeline.nowMs);
    const prng = new Prng(seed);
    const voters = prng.pick([3, 3, 5]);
    const observers = prng.chance(0.3) ? 1 : 0;
    const isReconfigured = prng.chance(0.5);
    /** Members that have yet to join. */
    const spares = isReconfigured ? prng.between(0, 3) : 0;
    const ids = Array.from({ length: voters + observers + spares }, (_, index) => (index + 1) as ServerId);
    const quorums = isReconfigured ? majorityQuorums(ids.slice(0, voters)) : drawQuorums(prng, ids.slice(0, voters));
    this.#configurations = new ConfigurationsChecker(quorums);
    this.#durability = new DurabilityChecker((transaction, has) => this.#configurations.isQuorum(transaction, has));
    const network = new Network<Payload>({
      timeline: this.#timeline,
      prng,
      delayMsUsual: prng.pick([0.2, 1, 5]),
      delayMsMax: prng.pick([5, 50, 300]),
    });
    const { timing, counterMax } = drawTiming(prng);
    this.#members = ids.map((serverId) => {
      const isParticipant = serverId <= voters;
      const replicaOptions: ReplicaOptions = {
        serverId,
        quorums,
        observers: ids.slice(voters, voters + observers),
        timing,
        config: null,
        counterMax,
      };
      const ports: ReplicaMemberPorts = {
        serverId,
        isParticipant,
        peers: (isReconfigured ? ids : ids.slice(0, voters)).filter((peer) => peer !== serverId),
        timeline: this.#timeline,
        prng,
        trace: this.#trace,
        network,
        witness: this,
        tickMs: TICK_MS,
        memberOf: (id) => this.#members[id - 1]!,
        newReplica: (history, epochs) => {
          const configurations = isReconfigured
            ? new SimulatedConfigurations(this.#members[serverId - 1]!.disk)
            : undefined;
          const options = { ...replicaOptions, configurations, lostData: this.#members[serverId - 1]!.disk.lostData };
          return mutant?.replica(options, history, epochs) ?? new Replica(options, history, epochs);
        },
      };
      return new ReplicaMember(ports);
    });
    const members = this.#members;
    this.#faults = new Faults(
      {
        timeline: this.#timeline,
        prng,
        trace: this.#trace,
        members,
        network,
        isQuorum: (has) => this.#configurations.isQuorumNow(has),
      },
      drawFaultMix(prng),
    );
    this.#operator = new Operator({ timeline: this.#timeline, prng, members }, !isReconfigured);
    this.#clients = new Clients(
      { timeline: this.#timeline, prng, members, linearizability: this.#linearizability },
      prng.between(1, 6),
    );
  }

  run(): void {
    for (const member of this.#members) member.start();
    this.#faults.start();
    this.#operator.start(FAULTS_MS);
    // The other guarantees are checked at the events that could violate them.
    while (this.#timeline.step(FAULTS_MS)) this.#limit.step();
    this.#faults.stop();
    const before = this.#linearizability.count;
    const calmAtMs = FAULTS_MS + CALM_MS;
    // Clients continue to write, so members are rarely equal. It is enough that they once were, after a new write.
    let isDone = false;
    while (!isDone && this.#timeline.step(FAULTS_MS + QUIET_MS)) {
      this.#limit.step();
      isDone =
        this.#timeline.nowMs > calmAtMs &&
        this.#linearizability.count > before &&
        this.#clients.unansweredSince(calmAtMs) === undefined &&
        hasConverged(this.#members, this.#totalOrder.sequence);
    }
    if (!isDone) this.#explainUnrest(calmAtMs);
    this.#linearizability.check(this.#totalOrder.sequence);
  }

  #explainUnrest(calmAtMs: number): never {
    const request = this.#clients.unansweredSince(calmAtMs);
    if (request !== undefined)
      throw new InvariantViolationError('Silence', `${request} gets neither an answer nor an error`);
    checkConverged(this.#members, this.#totalOrder.sequence);
    throw new InvariantViolationError('Liveness', 'all is well again, and no write goes through');
  }

  outcome(failure: Error | undefined): ReplicaOutcome {
    if (failure !== undefined) this.#trace.add(() => `BROKEN ${failure.message}`);
    return {
      seed: this.#seed,
      failure,
      trace: this.#trace.lines,
      delivered: this.#totalOrder.sequence.length,
      acknowledged: this.#linearizability.count,
      epochs: this.#epochs,
      virtualMs: this.#timeline.nowMs,
      reconfigs: this.#configurations.count,
    };
  }

  /* What members tell. */

  started(member: ReplicaMember): void {
    this.#totalOrder.has(this.#name(member), member.disk.applied);
  }

  proposed(
    member: ReplicaMember,
    transaction: { zxid: Parameters<IntegrityChecker['proposed']>[1]['zxid']; text: string },
    epoch: number,
  ): void {
    this.#integrity.proposed(member.serverId, transaction, epoch);
  }

  applied(member: ReplicaMember, transaction: Parameters<MemberListener['applied']>[1]): void {
    this.#integrity.delivered(this.#name(member), transaction);
    const isNew = this.#totalOrder.delivered(this.#name(member), member.disk.applied.length - 1, transaction);
    if (!isNew) return;
    this.#configurations.delivered(transaction);
    this.#durability.deliveredFirst(transaction, this.#members, this.#faults.withoutDisk);
  }

  installed(member: ReplicaMember): void {
    this.#totalOrder.has(this.#name(member), member.disk.applied);
  }

  epochAgreed(member: ReplicaMember, epoch: number): void {
    this.#leadership.leads(member.serverId, epoch);
  }

  established(member: ReplicaMember, epoch: number): void {
    this.#epochs += 1;
    this.#leadership.leads(member.serverId, epoch);
    this.#durability.established(member, epoch, this.#totalOrder.sequence);
    this.#configurations.established(
      member.serverId,
      epoch,
      (id) =>
        this.#members[id - 1] === this.#faults.withoutDisk || this.#members[id - 1]!.disk.epochs.acceptedEpoch >= epoch,
    );
  }

  #name(member: ReplicaMember): string {
    return `member ${String(member.serverId)}`;
  }
}
