/**
 * Databases keep committing, and lose nothing. No fault excuses a lost write of a synchronous group, or two primaries that can commit. A known
 * limit may excuse a gap in commits, unless the status had said "ready".
 */
import type { DatabaseEvent, DatabaseGroup, DatabaseServer } from '../world/database.js';
import { forgives } from '../world/excuses.js';
import { inSeconds } from '../world/interval.js';
import { type Circumstance, Violation } from '../world/violation.js';
import type { World } from '../world/world.js';

/** The default session timeout of an agent. */
const SESSION_MS = 10_000;
/** The longest pause that an application may see if nothing has failed, or only something that the primary does not need. */
const PAUSE_MS = 4000;
/** A standby counts as a full member when it has replicated for this long. */
const JOINING_MS = 5000;
/** After everything has been repaired, the group is whole and ready again within this time. */
export const RECOVERY_MS = 90_000;

/** The longest gap in commits after one event in a whole group that has a standby to spare. */
const GAP_MS: Readonly<Record<DatabaseEvent['kind'], number>> = {
  'agent is upgraded': PAUSE_MS,
  'agent restarts': PAUSE_MS,
  'busy disk': PAUSE_MS,
  'Corral and a standby are down': PAUSE_MS,
  'Corral is down': PAUSE_MS,
  'leader changes': PAUSE_MS,
  'replay is stuck': PAUSE_MS,
  'standby dies': PAUSE_MS,
  'standby lags': PAUSE_MS,
  switchover: PAUSE_MS,
  'agent of the primary fails': 2 * SESSION_MS,
  'primary dies': 2 * SESSION_MS,
  'primary loses Corral': 2 * SESSION_MS,
  'disk hangs': 3 * SESSION_MS,
  'replication is cut': 3 * SESSION_MS,
  'network splits': 3 * SESSION_MS,
  // An operator decides how long the first takes, and no server can store a commit during the second.
  'failover is forced': Infinity,
  'standbys are full': Infinity,
};

/** These events leave the primary alone, so it must stay the primary. */
const HARMLESS: readonly DatabaseEvent['kind'][] = [
  'agent is upgraded',
  'busy disk',
  'leader changes',
  'replay is stuck',
  'standby dies',
  'standby lags',
  'standbys are full',
];

const isOutage = (kind: DatabaseEvent['kind']): boolean =>
  kind === 'Corral is down' || kind === 'Corral and a standby are down';

const CIRCUMSTANCES: Partial<Record<DatabaseEvent['kind'], Circumstance>> = {
  'Corral is down': 'Corral was down',
  'disk hangs': 'disk hung',
  'replay is stuck': 'replay was stuck',
  'replication is cut': 'replication was cut',
};

export class DatabaseJudge {
  readonly #world: World;
  readonly #group: DatabaseGroup;
  #commitCount = 0;
  #promotionCount = 0;
  #timelineMax = 0;
  #wholeSinceMs = Infinity;
  /** The last time at which the group had been whole for a while. It is `undefined` until the group has formed. */
  #settledAtMs: number | undefined;
  /** The death of a primary that the world caused because the status said "ready". */
  #trustedDeath: DatabaseEvent | undefined;
  /** The server that an operator has forced since the group was last settled. */
  #forced: DatabaseServer | undefined;
  readonly #forfeited = new Set<number>();

  constructor(world: World, group: DatabaseGroup) {
    this.#world = world;
    this.#group = group;
  }

  /** Whether the group has been whole for a while, and commits. */
  get isSettled(): boolean {
    return this.#wholeSinceMs + JOINING_MS <= this.#world.nowMs;
  }

  /** Notes that this death follows a status that said "ready to fail over". */
  expectSurvival(death: DatabaseEvent): void {
    this.#trustedDeath = death;
  }

  /** Runs after each round of writes. */
  check(): void {
    const world = this.#world;
    const lastCommitMs = this.#group.commits.at(-1)?.atMs ?? 0;
    const isWhole = this.#group.isWhole && lastCommitMs === world.nowMs;
    this.#wholeSinceMs = isWhole ? Math.min(this.#wholeSinceMs, world.nowMs) : Infinity;
    world.judge(() => this.#checkCommits());
    // A switchover may begin and end between two rounds, so its promotion is judged before the group counts as settled after it.
    for (const { server } of this.#group.promotions.slice(this.#promotionCount)) this.#notePromotion(server);
    if (this.isSettled) {
      this.#settledAtMs = world.nowMs;
      this.#forfeit();
    }
    world.judge(() => this.#checkGap(lastCommitMs));
  }

  /** Runs while the group is whole, but its status does not say "ready". */
  checkUnready(sinceMs: number): void {
    if (this.#world.nowMs <= sinceMs + RECOVERY_MS) return;
    throw new Violation('Recovery', 'the group is whole, but its status does not say "ready"');
  }

  #checkCommits(): void {
    const { commits } = this.#group;
    for (const { server, timeline } of commits.slice(this.#commitCount)) {
      this.#commitCount += 1;
      if (timeline < this.#timelineMax) {
        throw new Violation(
          'OnePrimary',
          `${server.id} commits on timeline ${timeline}, after a commit on ${this.#timelineMax}`,
        );
      }
      this.#timelineMax = timeline;
    }
  }

  #notePromotion(server: DatabaseServer): void {
    this.#promotionCount += 1;
    this.#world.count('promotions');
    const kinds = this.#recentEvents().map(({ kind }) => kind);
    // The operator has accepted the loss of writes. Two primaries must still not commit side by side.
    if (kinds.includes('failover is forced')) return void (this.#forced ??= server);
    const other = this.#group.servers.find((each) => each !== server && each.state === 'primary');
    this.#world.judge(() => {
      if (other !== undefined)
        throw new Violation('OnePrimary', `${server.id} was promoted while ${other.id} accepts writes`);
    });
    if (this.#settledAtMs !== undefined) this.#world.judge(() => this.#checkPromotion(server, kinds));
  }

  #checkPromotion(server: DatabaseServer, kinds: readonly DatabaseEvent['kind'][]): void {
    const { commits, servers, synchronousCount } = this.#group;
    // An asynchronous group may lose writes in a failure, but not in planned work.
    const isPlanned = kinds.every((kind) => kind === 'switchover' || kind === 'agent restarts');
    const present = new Set(server.log);
    const owed = commits.filter(({ atMs }) => synchronousCount > 0 || (isPlanned && atMs >= this.#settledAtMs!));
    const lostCount = owed.filter(({ write }) => !present.has(write) && !this.#forfeited.has(write)).length;
    if (lostCount > 0)
      throw new Violation('NoLostCommit', `${server.id} was promoted without ${lostCount} acknowledged writes`);
    // A standby that nothing worse than lag has befallen answers in every failover, so it must not be passed over.
    const better = servers.find(
      (each) =>
        each.state === 'standby' &&
        each.timeline === server.history.at(-1)?.timeline &&
        each.log.length > Number(server.history.at(-1)!.offset),
    );
    const isPlainFailover =
      kinds.every((kind) => kind === 'standby lags' || kind === 'primary dies') &&
      kinds.filter((kind) => kind === 'primary dies').length === 1;
    if (better !== undefined && isPlainFailover) {
      throw new Violation('MostAdvanced', `${server.id} was promoted, although ${better.id} has more of the log`);
    }
    if (this.#isHarmless(kinds)) {
      throw new Violation('NoNeedlessFailover', `${server.id} was promoted after ${kinds.join(' and ') || 'nothing'}`);
    }
  }

  #isHarmless(kinds: readonly DatabaseEvent['kind'][]): boolean {
    const { synchronousCount } = this.#group;
    if (kinds.length === 1 && isOutage(kinds[0]!)) {
      return synchronousCount > 0 || !forgives('asynchronous-primary');
    }
    return kinds.every((kind) => HARMLESS.includes(kind));
  }

  /** Once the group has settled after a forced failover, what the forced server lacks is given up, unless that server had acknowledged it itself. */
  #forfeit(): void {
    const forced = this.#forced;
    if (forced === undefined) return;
    this.#forced = undefined;
    const present = new Set(forced.log);
    for (const { server, write } of this.#group.commits)
      if (server !== forced && !present.has(write)) this.#forfeited.add(write);
  }

  #checkGap(lastCommitMs: number): void {
    if (this.#settledAtMs === undefined) return;
    const events = this.#recentEvents();
    const last = events.at(-1);
    const isTrusted = last !== undefined && last === this.#trustedDeath;
    const gapMs = this.#world.nowMs - Math.max(lastCommitMs, isTrusted ? last.fromMs : 0);
    if (gapMs <= (isTrusted ? 3 * SESSION_MS : this.#gapMsMax(events))) return;
    const after = events.map(({ kind }) => `"${kind}"`).join(' and ') || 'nothing';
    throw new Violation(
      isTrusted ? 'ReadyIsTrue' : 'CommitGap',
      `nothing was committed for ${inSeconds(gapMs)} after ${after}${isTrusted ? ', although the status had said "ready"' : ''}`,
      events.flatMap(({ kind }) => CIRCUMSTANCES[kind] ?? []),
    );
  }

  #gapMsMax(events: readonly DatabaseEvent[]): number {
    const [event, another] = events;
    // Corral agrees to each switchover and evacuation, so it also answers for several at once.
    if (event === undefined || events.every(({ kind }) => kind === 'switchover')) return PAUSE_MS;
    if (another !== undefined)
      return forgives('two-database-faults') ? Infinity : Math.max(...events.map(({ kind }) => GAP_MS[kind]));
    const { kind } = event;
    const { synchronousCount } = this.#group;
    if (isOutage(kind) && synchronousCount === 0 && forgives('asynchronous-primary')) return Infinity;
    return GAP_MS[kind];
  }

  #recentEvents(): DatabaseEvent[] {
    return this.#group.events.filter(({ toMs }) => toMs >= this.#settledAtMs!);
  }
}
