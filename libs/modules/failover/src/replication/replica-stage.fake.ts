import { Client } from '@corral/client';
import { TestEnsemble } from '@corral/client/testing';
import { ELECTIONS_UNSEEN_MAX, silentLogger, zxidOf } from '@corral/primitives';
import { pause } from '@corral/timing';
import { FailoverGroup } from '../candidate/failover-group.js';
import type {
  Condition,
  Failsafe,
  LeaseTerms,
  Lifecycle,
  ReplicationOptions,
  Standbys,
  Waiting,
} from '../database/lifecycle.js';
import type { TimelineMark } from '../database/lineage.js';
import type { Position } from '../database/position.js';
import { Failover } from '../failover.js';
import type { GroupStatus } from '../group/group-status.js';
import type { CandidateOptions } from '../options.js';

export const GROUP = 'orders-db';
export const SESSION_TIMEOUT_MS = 2000;
const RECORD = `/failover/${GROUP}/record`;
const TICK_MS = 100;
/** Offsets start at this value, which is beyond what a double holds exactly. */
const BASE = 2n ** 62n;

/** A database whose log is a list of writes, and the process of its candidate. */
export class FakeNode {
  log: number[] = [];
  timeline = 0;
  system = 'first';
  history: Position[] = [];
  mark: TimelineMark | undefined;
  isStray = false;
  hasLostData = false;
  /** Whether the database has stopped gracefully as a primary. */
  canResume = false;
  condition: Condition = {};
  demotions = 0;
  restarts = 0;
  startError: string | undefined;
  isPrimary = false;
  isUp = true;
  /** Whether the node is cut off from the other nodes, for replication and for failsafe requests. */
  isIsolated = false;
  /** Whether the node, as a standby, reports an open connection although nothing arrives. */
  hidesLostLink = false;
  upstream: string | undefined;
  standbys: Standbys = { synchronousCount: 0, acknowledging: [] };
  leaseUntilMs = 0;
  leaseTerms: LeaseTerms | undefined;
  /** What the watchdog has left after the death of the candidate's process. */
  crashNote: string | undefined;
  /** Whether the database answers no inspection. */
  isFrozen = false;
  /** The end of the last failsafe promise that it has made. */
  promisedUntilMs = 0;
  /** How long its answer to a failsafe request travels. */
  answerMs = 10;
  /** Whether the database answers inspections, but writes nothing. */
  isDiskHung = false;
  /** The node answers inspections, but as a standby it loses its connection whenever it receives a write. */
  isDiskFull = false;
  /** Its writes take effect only at every tenth tick. */
  isDiskSlow = false;
  /** While this is set, the database receives and acknowledges writes, but has replayed only this many, and `detach` does not end. */
  stuckAt: number | undefined;
  /** The length of its log when it last acknowledged a write. */
  committed = 0;
  /** While this is set, the primary gets no writes, and its offset grows only with these pings. */
  pings: number | undefined;
  promoteMs = 20;
  promoteError: string | undefined;
  client!: Client;
  group!: FailoverGroup;
  stopping = new AbortController();

  constructor(
    readonly id: string,
    public options: Partial<CandidateOptions>,
  ) {}
}

const copyOf = ({ history, log, system, timeline }: FakeNode) => ({
  system,
  history,
  log: [...log],
  timeline,
  isStray: false,
  canResume: false,
});

function branched({ history, log, timeline: parent }: FakeNode, timeline: number): Partial<FakeNode> {
  const ends = parent === 0 ? [] : [...history, { timeline: parent, offset: BASE + BigInt(log.length) }];
  return { timeline, history: ends, isPrimary: true, canResume: false };
}

export interface StageOptions {
  readonly replication: Omit<ReplicationOptions, 'failsafe'>;
  readonly isFailsafe?: boolean;
  /** Whether a database stops being primary when its lease ends. */
  readonly hasWatchdog?: boolean;
  /** Whether the databases know their histories, remember their timelines and can be adopted. */
  readonly hasLineage?: boolean;
  /** Whether the databases report the replies of their standbys, and can be left running and observed. Requires `hasLineage`. */
  readonly canOutlast?: boolean;
  /** Whether a primary answers every write at once, as Redis does, and only counts its standbys. */
  readonly answersAlone?: boolean;
  readonly lossMsMax?: number;
  /** Whether the databases report what waits inside them. Default: true. */
  readonly reportsWaiting?: boolean;
  /** Breaks a rule on purpose, to show that the judge notices. */
  readonly sabotage?: 'detach keeps replicating' | 'promises are assumed';
}

/** Candidates with fake databases on real members, in virtual time. Every primary gets a write at each tick. */
export class ReplicaStage {
  readonly ensemble = new TestEnsemble();
  readonly nodes = new Map<string, FakeNode>();
  readonly acknowledged: number[] = [];
  /** The cases in which a primary acknowledged a write after a later primary had done so. */
  readonly violations: string[] = [];
  failover!: Failover;
  #latest = { timeline: 0, id: '' };
  #nextWrite = 1;
  #operator!: Client;
  #restores = 0;

  private constructor(readonly options: StageOptions) {}

  /** The first node becomes the primary, and the others its standbys. */
  static async start(
    options: StageOptions,
    nodes: Record<string, Partial<CandidateOptions>> = { a: {}, b: {}, c: {} },
  ): Promise<ReplicaStage> {
    const stage = new ReplicaStage(options);
    stage.#operator = await stage.ensemble.connect({ sessionTimeoutMs: 60_000 });
    stage.failover = new Failover(stage.#operator);
    for (const [id, own] of Object.entries(nodes)) {
      stage.add(id, own);
      await stage.pass(200);
      if (stage.nodes.size > 1 || !options.replication.synchronousCount) continue;
      // An empty database would wait for the next node, which could then win by its priority.
      const founding = stage.failover.failover(GROUP, { acceptDataLoss: true });
      await stage.pass(200);
      await founding;
    }
    await stage.pass(1500);
    return stage;
  }

  /** Starts an empty database and its candidate. */
  add(id: string, options: Partial<CandidateOptions> = {}): void {
    this.nodes.set(id, new FakeNode(id, options));
    this.launch(id);
  }

  node(id: string): FakeNode {
    return this.nodes.get(id)!;
  }

  status(): Promise<GroupStatus> {
    return this.ensemble.result(this.failover.status(GROUP));
  }

  get primaries(): string[] {
    return [...this.nodes.values()].filter(({ isPrimary, isUp }) => isPrimary && isUp).map(({ id }) => id);
  }

  missingAt(id: string): number[] {
    const present = new Set(this.node(id).log);
    return this.acknowledged.filter((write) => !present.has(write));
  }

  /** Starts a process for the node, and its database if that is down. */
  launch(id: string): void {
    const node = this.node(id);
    node.isUp = true;
    node.client = this.ensemble.client({ sessionTimeoutMs: SESSION_TIMEOUT_MS });
    const { client } = node;
    // A real restore skips epochs. The members of a test ensemble cannot do that, so the client's zxid is shifted.
    Object.defineProperty(client, 'lastZxid', {
      get: () =>
        Number(Reflect.get(Client.prototype, 'lastZxid', client)) + zxidOf(this.#restores * ELECTIONS_UNSEEN_MAX, 0),
    });
    node.stopping = new AbortController();
    const failsafe = this.options.isFailsafe === true ? this.#failsafe(node) : undefined;
    node.group = new FailoverGroup(node.client, GROUP, {
      id,
      logger: silentLogger,
      wallClockMs: () => this.ensemble.timers.serverClock.wallClockMs(),
      flapping: { failoversMax: 1000 },
      lifecycle: this.#lifecycle(node),
      ...node.options,
      replication: { ...this.options.replication, ...node.options.replication, failsafe },
    });
    void node.group.serve({ signal: node.stopping.signal });
  }

  /** Ends the node's process as before an upgrade, and resolves with whether it has left the database running. */
  async leave(id: string): Promise<boolean> {
    const node = this.node(id);
    const { group, stopping } = node;
    let isLeft = false;
    void group
      .prepareRestart()
      .then(
        () => (isLeft = true),
        () => undefined,
      )
      .finally(() => stopping.abort());
    await this.pass(300);
    this.killProcess(id);
    return isLeft;
  }

  /** Kills the candidate's process. Its database keeps running. */
  killProcess(id: string): void {
    this.node(id).crashNote = this.node(id).leaseTerms?.crashNote;
    this.ensemble.suspend(this.node(id).client);
    this.ensemble.silence(this.node(id).client);
  }

  killHost(id: string): void {
    this.killProcess(id);
    Object.assign(this.node(id), { isUp: false, isPrimary: false, upstream: undefined, crashNote: undefined });
  }

  /** Promotes a standby as an administrator would, to the next number that it knows. */
  promoteByHand(id: string): void {
    const node = this.node(id);
    if (node.isPrimary || !node.isUp || node.timeline === 0) return;
    const standbys = { synchronousCount: 1, acknowledging: [] };
    Object.assign(node, { ...branched(node, node.timeline + 1), standbys, isStray: true, upstream: undefined });
  }

  async backUp(): Promise<Buffer> {
    return (await this.ensemble.result(this.#operator.get(RECORD))).data;
  }

  /**
   * Kills every host, and puts an earlier record back. `isSilent` imitates a restore from disk snapshots, which leaves no trace in the
   * epochs.
   */
  async restore(backup: Buffer, { isSilent = false } = {}): Promise<void> {
    for (const id of this.nodes.keys()) this.killHost(id);
    await this.pass(2 * SESSION_TIMEOUT_MS);
    await this.ensemble.result(this.#operator.set(RECORD, backup));
    this.#restores += Number(!isSilent);
  }

  async pass(durationMs: number): Promise<void> {
    for (let passedMs = 0; passedMs < durationMs; passedMs += TICK_MS) {
      await this.ensemble.pass(TICK_MS);
      for (const node of this.nodes.values()) {
        this.#renewByWatchdog(node);
        if (this.options.hasWatchdog === true && this.ensemble.timers.nowMs() >= node.leaseUntilMs)
          node.isPrimary = false;
        const isWaiting = node.isDiskHung || (node.isDiskSlow && passedMs % (10 * TICK_MS) !== 0);
        if (node.pings !== undefined) node.pings += 1;
        else if (node.isPrimary && node.isUp && !isWaiting) this.#write(node);
      }
    }
  }

  #renewByWatchdog(node: FakeNode): void {
    const { count = Infinity, renewalMs = 0 } = node.leaseTerms?.replies ?? {};
    const attached = this.#followersOf(node).filter(({ id }) => node.standbys.acknowledging.includes(id));
    if (node.crashNote !== undefined && attached.length >= count)
      node.leaseUntilMs = Math.max(node.leaseUntilMs, this.ensemble.timers.nowMs() + renewalMs);
  }

  #followersOf(primary: FakeNode): FakeNode[] {
    const isLinked = (node: FakeNode): boolean => node.isUp && !node.isIsolated && !node.isDiskFull;
    return [...this.nodes.values()].filter(
      (node) => node.upstream === `${primary.id} ${primary.timeline}` && isLinked(node) && isLinked(primary),
    );
  }

  #write(primary: FakeNode): void {
    const write = this.#nextWrite++;
    primary.log.push(write);
    const followers = this.#followersOf(primary).filter(({ isDiskHung }) => !isDiskHung);
    for (const follower of followers) Object.assign(follower, copyOf(primary));
    const { acknowledging, synchronousCount } = primary.standbys;
    const isReplicated = followers.filter(({ id }) => acknowledging.includes(id)).length >= synchronousCount;
    if (!isReplicated && this.options.answersAlone !== true) return;
    this.acknowledged.push(write);
    primary.committed = primary.log.length;
    if (primary.timeline < this.#latest.timeline)
      this.violations.push(`${primary.id} acknowledged a write beside ${this.#latest.id}`);
    else this.#latest = { timeline: primary.timeline, id: primary.id };
  }

  #lifecycle(node: FakeNode): Lifecycle {
    const { timers } = node.client.lifetime;
    const position = () => ({ timeline: node.timeline, offset: BASE + BigInt(node.log.length + (node.pings ?? 0)) });
    const written = () => (node.pings === undefined ? {} : { writtenOffset: BASE + BigInt(node.log.length) });
    const step = async (signal: AbortSignal, change: Partial<FakeNode>, durationMs = 20): Promise<void> => {
      await pause(timers, durationMs, signal);
      if (!node.isUp) throw new Error('the database is down');
      Object.assign(node, change);
    };
    const renewLease = (remainingMs: number, leaseTerms?: LeaseTerms): void =>
      void Object.assign(node, {
        leaseTerms,
        crashNote: undefined,
        leaseUntilMs: this.ensemble.timers.nowMs() + remainingMs,
      });
    const hasLineage = this.options.hasLineage === true;
    const lineage = () =>
      hasLineage
        ? {
            system: node.system,
            history: node.history,
            isStray: node.isStray,
            hasLostData: node.hasLostData,
            canResume: node.canResume,
          }
        : {};
    const withLineage: Partial<Lifecycle> = {
      origin: async () => (node.timeline === 0 ? 'empty' : node.isPrimary || node.canResume ? 'primary' : 'standby'),
      adopt: async () => (node.isPrimary && node.isUp ? { ...position(), ...lineage() } : undefined),
      maintain: async () => node.condition,
      memory: { read: () => node.mark, write: (mark) => void (node.mark = mark) },
      rejoin: async ({ id, isKnown }, signal) => {
        await step(signal, {});
        const primary = this.node(id);
        if (!primary.isUp || primary.isIsolated || node.isIsolated) throw new Error(`${id} is unreachable`);
        const isDiverged = node.isStray || node.log.some((write, index) => primary.log[index] !== write);
        if (isDiverged && !isKnown) throw new Error(`it has data that ${id} lacks`);
        Object.assign(node, isDiverged ? copyOf(primary) : { canResume: false });
      },
    };
    const isStreaming = (): boolean =>
      [...this.nodes.values()].some((other) => this.#followersOf(other).includes(node));
    const waiting = (): Waiting => ({
      storage: node.isDiskHung || node.isDiskSlow ? position().offset : undefined,
      standbys: node.isPrimary && node.committed < node.log.length ? BigInt(node.committed) : undefined,
      replay: node.stuckAt === undefined ? undefined : BigInt(node.stuckAt),
    });
    const outlasting: Partial<Lifecycle> = {
      commitsRequireStandbys: true,
      readCrashNote: () => node.crashNote,
      reseed: async ({ id }, onProgress, signal) => {
        await step(signal, { log: [], timeline: 0, upstream: undefined });
        onProgress(50);
        await step(signal, copyOf(this.node(id)), 1000);
      },
      restart: async (signal) => {
        await step(signal, { upstream: undefined, restarts: node.restarts + 1 });
        await step(signal, {}, 500);
        if (node.startError !== undefined) throw new Error(node.startError);
      },
      letGo: async ({ demoteAfterMs = Infinity }) => renewLease(demoteAfterMs),
      observe: async () => {
        if (node.timeline === 0) return { state: 'empty' };
        const state = !node.isUp ? 'stopped' : node.isPrimary ? 'primary' : 'standby';
        return { state, position: position(), system: node.system, history: node.history, isStreaming: isStreaming() };
      },
    };
    return {
      lossMsMax: this.options.lossMsMax,
      ...(this.options.canOutlast === true && outlasting),
      ...(hasLineage && withLineage),
      ...((this.options.answersAlone === true || this.options.reportsWaiting === false) && {
        maintain: async () => (node.isPrimary ? { acknowledgingCount: this.#followersOf(node).length } : {}),
      }),
      promote: async ({ isResumed, standbys, timeline }, signal) => {
        if (node.promoteError !== undefined) throw new Error(node.promoteError);
        const begun = isResumed === true ? { isPrimary: true, canResume: false } : branched(node, timeline);
        await step(signal, { ...begun, standbys, isStray: false }, node.promoteMs);
        await step(signal, {});
      },
      demote: async ({ isGraceful }) => {
        if (node.isPrimary)
          Object.assign(node, { isPrimary: false, canResume: isGraceful, demotions: node.demotions + 1 });
      },
      detach: async (signal, onReceived) => {
        await step(signal, this.options.sabotage === 'detach keeps replicating' ? {} : { upstream: undefined });
        onReceived?.(position().offset);
        while (node.stuckAt !== undefined || node.isDiskHung) await step(signal, {}, TICK_MS);
        return node.timeline === 0 && node.log.length === 0 ? 'unknown' : { ...position(), ...lineage(), ...written() };
      },
      follow: ({ id, timeline }, signal) => step(signal, { upstream: `${id} ${timeline ?? 0}` }),
      setStandbys: (standbys, signal) => step(signal, { standbys }),
      inspect: async (role, signal) => {
        while (node.isFrozen) await pause(timers, TICK_MS, signal);
        if (!node.isUp || node.isPrimary !== (role === 'primary')) throw new Error(`the database is no ${role}`);
        return {
          position: node.timeline === 0 ? undefined : position(),
          ...written(),
          isStreaming: isStreaming() || (node.hidesLostLink && node.upstream !== undefined),
          receivedOffset: node.isPrimary ? undefined : position().offset,
          storageProblem: node.isDiskFull ? 'its disk is full' : undefined,
          waiting: this.options.reportsWaiting === false ? undefined : waiting(),
          ...(hasLineage && { system: node.system, history: node.history }),
          standbyReplies: Object.fromEntries(
            this.#followersOf(node)
              .filter(({ id }) => node.standbys.acknowledging.includes(id))
              .map(({ id }) => [id, String(this.ensemble.timers.nowMs())]),
          ),
        };
      },
      renewLease,
    };
  }

  #failsafe(node: FakeNode): Failsafe {
    const { timers } = node.client.lifetime;
    return {
      address: node.id,
      ask: async ({ id }, request, signal) => {
        if (this.options.sabotage === 'promises are assumed') return true;
        const peer = this.node(id);
        const { group } = peer;
        // Each leg waits for the process that receives it, which may be frozen.
        await pause(peer.client.lifetime.timers, 10, signal);
        const isPromised = !node.isIsolated && !peer.isIsolated && group.confirmPrimary(request);
        if (isPromised) peer.promisedUntilMs = this.ensemble.timers.nowMs() + request.durationMs;
        await pause(timers, peer.answerMs, signal);
        return isPromised;
      },
    };
  }
}
