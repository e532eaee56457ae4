import { hasKey } from '../keys/shard-keys.js';
import type { GroupDefinition } from '../model/group.js';
import type { ShardSpace } from '../model/shard-space.js';
import { stateModelOf } from '../plan/claims.js';
import { workerStep } from '../worker/shard-runs.js';
import { controllerStep, type LastPlan } from './controller-step.js';
import {
  type ControllerRecord,
  type Holding,
  type Holdings,
  type LiveWorker,
  NO_RECORD,
  NO_SETTINGS,
  type Order,
} from './group-state.js';
import { type RecordChange, recordChanges } from './record-changes.js';

/** The model runs enough rounds that the last one changes nothing. */
const ROUNDS = 20;

/** A handler that runs. */
interface Run extends Holding {
  readonly session: number;
  hasAborted: boolean;
}

/** A worker's process. */
interface Process {
  /** The session is `undefined` while the process has none. */
  session: number | undefined;
  readonly runs: Map<string, Run>;
  ordered: Holdings;
}

/** The model judges the ownership of each of these keys separately. */
const SAMPLES = ['0', '1', '2', '3', ...Array.from({ length: 24 }, (_, number) => `key-${number}`)];

/** A controller's process, with what it has seen and what it has not written yet. */
interface Controller {
  readonly term: number;
  group: GroupDefinition;
  readonly workers: Map<string, LiveWorker>;
  record: ControllerRecord;
  plan: LastPlan | undefined;
  unwritten: RecordChange[];
}

/** Deliberate faults, with which a test checks that the model notices them. */
export interface Faults {
  /** Replaces what the controller sees of the workers. */
  readonly see?: (worker: LiveWorker, record: ControllerRecord, group: GroupDefinition) => LiveWorker;
  /** Whether a new controller begins with nothing, instead of with what the last one has written. */
  readonly forgets?: boolean;
  readonly ignoresFence?: boolean;
  readonly reportsEarly?: boolean;
  readonly epoch?: () => number;
}

/**
 * A model of the znodes of a group, its workers and its controllers. Each of them acts only when it is told to, so messages take as long as
 * the test likes. The model checks its invariants after each event.
 */
export class GroupModel {
  readonly violations: string[] = [];
  /** How often a shard got an owner. */
  acquisitions = 0;
  #group: GroupDefinition;
  readonly #faults: Faults;
  readonly #processes = new Map<string, Process>();
  /** The znodes. */
  readonly #reports = new Map<string, LiveWorker>();
  #record = NO_RECORD;
  #settings = NO_SETTINGS;
  #zxid = 1;
  #term = 0;
  #controllers: Controller[] = [];
  #nowMs = 0;
  readonly #lastEpochs = new Map<string, number>();

  constructor(group: GroupDefinition, workers: readonly string[], faults: Faults = {}) {
    this.#group = group;
    this.#faults = faults;
    for (const id of workers) this.#processes.set(id, { session: undefined, runs: new Map(), ordered: new Map() });
  }

  pass(durationMs: number): void {
    this.#nowMs += durationMs;
  }

  /** An operator divides the keys anew. */
  divide(shards: ShardSpace): void {
    this.#zxid += 1;
    this.#group = { ...this.#group, shards };
  }

  /** An operator drains the worker, or ends its drain. */
  drain(id: string): void {
    const draining = this.#settings.draining.filter((other) => other !== id);
    if (draining.length === this.#settings.draining.length) draining.push(id);
    this.#settings = { ...this.#settings, draining };
  }

  /** The worker begins a session, or its present one ends: its signals have aborted before. */
  changeSession(id: string): void {
    const process = this.#processes.get(id)!;
    this.#zxid += 1;
    for (const run of process.runs.values()) run.hasAborted = true;
    process.ordered = new Map();
    process.session = process.session === undefined ? this.#zxid : undefined;
    if (process.session === undefined) this.#reports.delete(id);
    // Handlers of the session before are not reported. Their shards wait for them.
    else this.#report(id, process, new Map());
  }

  /** The worker reads its order, and does what it says. */
  readOrder(id: string): void {
    const process = this.#processes.get(id)!;
    const order = this.#record.orders.get(id);
    if (order === undefined || order.session !== process.session) return;
    process.ordered = order.holdings;
    this.#obey(id, process);
  }

  #obey(id: string, { ordered, runs, session }: Process): void {
    const { end, start } = workerStep(ordered, runs);
    for (const shard of end) runs.get(shard)!.hasAborted = true;
    for (const [shard, holding] of start) {
      const run = { ...holding, session: session!, hasAborted: false };
      runs.set(shard, run);
      this.#judge(id, shard, run);
    }
  }

  /**
   * No role may have more workers for a key than its limit. In a role that only one worker has at a time, each holding must have a higher
   * epoch than the last.
   */
  #judge(id: string, shard: string, own: Run): void {
    this.acquisitions += 1;
    const { epoch, keys, role } = own;
    const { limit = Infinity } = stateModelOf(this.#group).roles.find(({ name }) => name === role)!;
    const limitCount = limit === 'replicas' ? this.#group.replicas : limit;
    // A run is a rival if its signal has not aborted, or if it still runs in a session that could have reported its end.
    const rivals = [...this.#processes].flatMap(([other, { runs, session }]) =>
      [...runs]
        .filter(([, run]) => run !== own && run.role === role && (!run.hasAborted || run.session === session))
        .map(([rivalShard, run]) => ({ other, shard: rivalShard, keys: run.keys })),
    );
    for (const key of SAMPLES) {
      if (!hasKey(shard, keys, key)) continue;
      const others = rivals.filter((rival) => hasKey(rival.shard, rival.keys, key)).map(({ other }) => other);
      if (others.length >= limitCount) this.violations.push(`${id} is ${role} of ${key}, and so are ${others.join()}`);
      if (limitCount > 1) continue;
      const last = this.#lastEpochs.get(key) ?? 0;
      if (epoch <= last) this.violations.push(`${id} is ${role} of ${key} at epoch ${epoch}, after ${last}`);
      this.#lastEpochs.set(key, epoch);
    }
  }

  /** The handlers that have to end do so. */
  endHandlers(id: string): void {
    const process = this.#processes.get(id)!;
    for (const [shard, { hasAborted }] of process.runs) if (hasAborted) process.runs.delete(shard);
    this.#obey(id, process);
  }

  /** The worker reports its state. */
  report(id: string): void {
    const process = this.#processes.get(id)!;
    if (process.session === undefined) return;
    const isReported = ({ hasAborted, session }: Run): boolean =>
      session === process.session && !(hasAborted && this.#faults.reportsEarly === true);
    const runs = [...process.runs].filter(([, run]) => isReported(run));
    this.#report(id, process, new Map(runs));
  }

  #report(id: string, { session }: Process, holdings: Holdings): void {
    this.#zxid += 1;
    this.#reports.set(id, { session: session!, worker: { id }, holdings: new Map(holdings) });
  }

  /** Another controller is elected. The last one does not know it yet. */
  elect(): void {
    this.#zxid += 1;
    this.#term = this.#zxid;
    const record = this.#faults.forgets === true ? NO_RECORD : this.#record;
    const controller: Controller = {
      term: this.#term,
      group: this.#group,
      workers: new Map(),
      record,
      plan: undefined,
      unwritten: [],
    };
    this.#controllers = [controller, ...this.#controllers].slice(0, 2);
    for (const id of this.#processes.keys()) this.#see(controller, id);
  }

  /** Both controllers see what has become of a worker, and how the keys are divided. */
  observe(id: string): void {
    for (const controller of this.#controllers) {
      this.#see(controller, id);
      controller.group = this.#group;
    }
  }

  #see({ record, workers }: Controller, id: string): void {
    const report = this.#reports.get(id);
    if (report === undefined) workers.delete(id);
    else workers.set(id, this.#faults.see?.(report, record, this.#group) ?? report);
  }

  /** The controller, or the one before it, decides; or it writes the next znode of what it has decided. */
  control(which: number): void {
    const controller = this.#controllers[which];
    if (controller === undefined) return;
    const change = controller.unwritten.shift();
    if (change !== undefined) {
      this.#write(controller, change);
      return;
    }
    const { group, plan, record, workers } = controller;
    const epoch = this.#faults.epoch?.() ?? this.#zxid;
    const state = { group, settings: this.#settings, workers, record };
    const step = controllerStep(state, { ms: this.#nowMs, epoch }, plan);
    controller.unwritten = recordChanges(record, step.record);
    controller.record = step.record;
    controller.plan = step.plan;
  }

  #write({ term }: Controller, change: RecordChange): void {
    if (term !== this.#term && this.#faults.ignoresFence !== true) return;
    this.#zxid += 1;
    if (change.kind === 'order') {
      const orders = new Map<string, Order>(this.#record.orders);
      if (change.order === undefined) orders.delete(change.worker);
      else orders.set(change.worker, change.order);
      this.#record = { ...this.#record, orders };
    } else if (change.kind === 'roster') this.#record = { ...this.#record, roster: change.roster };
    else this.#record = { ...this.#record, assignment: change.after };
  }

  /** Runs every possible event, until nothing changes and the patience with all workers has ended. */
  settle(): void {
    this.#settings = NO_SETTINGS;
    this.elect();
    for (let round = 0; round < ROUNDS; round += 1) {
      this.pass(this.#group.patienceMs / 4);
      for (const id of this.#processes.keys()) {
        this.readOrder(id);
        this.endHandlers(id);
        this.report(id);
        this.observe(id);
      }
      do this.control(0);
      while (this.#controllers[0]!.unwritten.length > 0);
    }
  }

  /** How many workers each shard has in each role, for example `0 leader 1`. */
  get served(): string[] {
    const counts = new Map<string, number>();
    for (const { runs } of this.#processes.values()) {
      for (const [shard, { role }] of runs) {
        counts.set(`${shard} ${role}`, (counts.get(`${shard} ${role}`) ?? 0) + 1);
      }
    }
    return [...counts].map(([shard, count]) => `${shard} ${count}`).sort();
  }

  /** How many workers own each of some keys. */
  get ownerCounts(): number[] {
    const runs = [...this.#processes.values()].flatMap((process) => [...process.runs]);
    return SAMPLES.map((key) => runs.filter(([shard, { keys }]) => hasKey(shard, keys, key)).length);
  }

  /** How the keys are divided now. */
  get space(): ShardSpace {
    return this.#group.shards;
  }

  /** How many workers have a session. */
  get liveCount(): number {
    return this.#reports.size;
  }
}
