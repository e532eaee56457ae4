import type { Fence, SessionId } from '@corral/client';
import { describeError } from '@corral/primitives';
import { keepTrying, linkSignals, onAbort, type RetryPolicy, withDeadline } from '@corral/timing';
import type { Condition, Inspection, LeaseTerms, Promotion } from '../database/lifecycle.js';
import { comparePositions, endOfWrites, reported, type ReportedPosition } from '../database/position.js';
import {
  countRequiredReplies,
  type Member,
  type ReplicationRecord,
  reservationIn,
  standbysOf,
} from '../database/replica-state.js';
import type { PrimaryTrouble } from '../decision/decide-stop.js';
import { COMMITS_HELD } from '../decision/rival.js';
import { CommitWatch } from './commit-watch.js';
import { type CrashNote, encodeCrashNote } from './crash-note.js';
import { TIMELINES_MAX } from './history.js';
import { Lease } from './lease.js';
import { MemberKeeper } from './member-keeper.js';
import { memberOf, widened } from './membership.js';
import { type ReplicaContext, REPORT_INTERVAL_MS, UnresponsiveError } from './replica-context.js';
import { StandbyReplies } from './standby-lease.js';

/** This part of a lease is left for the demotion itself, and for clocks that run at different rates. */
export const SAFETY_MARGIN = 0.1;
/** A failsafe promise lasts this part of the session timeout, so that it ends before the session of a crashed primary does. */
const PROMISE_SHARE = 0.75;
/** The standbys' replies renew the lease for this part of the session timeout, so that a primary that is cut off from everything stops before its session ends. */
const REPLY_SHARE = 0.75;
const PROMISES_PER_TIMEOUT = 8;

/** The ensemble keeps this session at least until `untilMs`. */
export interface SessionProof {
  readonly sessionId: SessionId;
  readonly untilMs: number;
}

/** What a candidate has decided and recorded before its promotion. */
export interface PromotionPlan extends Omit<Promotion, 'standbys'> {
  readonly recorded: ReplicationRecord;
  /** The database is running as a primary already. */
  readonly isAdoption: boolean;
}

/** The primary answers, but has completed no commit for too long. */
export class StalledError extends Error {
  override readonly name = 'StalledError';
}

/** The time from the start of a promotion to the end of the demotion. It spans several grants if the primary outlasts an outage of the ensemble. */
export class Tenure {
  readonly #context: ReplicaContext;
  readonly #lease: Lease;
  readonly #commits: CommitWatch;
  readonly #replies = new StandbyReplies();
  /** Until this time, the session or the failsafe promises guarantee that no other candidate can be promoted. */
  #exclusiveUntilMs = -Infinity;
  readonly #failure = new AbortController();
  readonly #duties = new AbortController();
  #grant: { readonly fence: Fence; readonly sessionId: SessionId } | undefined;
  #record: ReplicationRecord | undefined;
  #announced: Pick<CrashNote, 'token' | 'session' | 'timelineMax'> | undefined;
  #keeper: MemberKeeper | undefined;
  #keeping: Promise<void> | undefined;
  #position: ReportedPosition | undefined;
  #written: ReportedPosition | undefined;
  #condition: Condition | undefined;
  /** For each member, when the first request for a failsafe promise was sent since its last promise. */
  #unpromisedSinceMs = new Map<string, number>();
  readonly #plan: PromotionPlan;
  /** Whether this tenure may demote the database. A primary whose adoption has failed is left as it was found. */
  #isInCharge: boolean;

  constructor(context: ReplicaContext, plan: PromotionPlan) {
    this.#context = context;
    this.#plan = plan;
    this.#commits = new CommitWatch(context);
    this.#isInCharge = !plan.isAdoption;
    this.#lease = new Lease(context.client.lifetime.timers, (ms) =>
      context.lifecycle.renewLease?.(ms, this.#leaseTerms),
    );
    onAbort(this.#lease.lapsed, () => this.#stopFor('lease-ended', this.#lease.lapsed.reason));
    onAbort(
      this.#duties.signal,
      context.view.onChange(() => this.#commits.noteStandbys()),
    );
  }

  #stopFor(trouble: PrimaryTrouble, error: unknown): void {
    if (this.#commits.mustStop(trouble)) this.#failure.abort(error);
  }

  /** How many standbys must reply to renew the lease. The count is infinite if their replies prove nothing. */
  get #requiredReplies(): number {
    if (this.#record?.mayOutlastGrant !== true || this.#keeper === undefined) return Infinity;
    return countRequiredReplies(this.#keeper.possible, this.#context.replication.continueAloneAfterMs !== undefined);
  }

  /** Only a primary that was announced, and is not being demoted, may outlive its candidate. */
  get #leaseTerms(): LeaseTerms {
    const { sessionTimeoutMs } = this.#context;
    const [announced, position, count] = [this.#announced, this.#position, this.#requiredReplies];
    if (announced === undefined || position === undefined) return {};
    return {
      crashNote: encodeCrashNote({ ...announced, position, durationMs: sessionTimeoutMs }),
      replies: count === Infinity ? undefined : { count, renewalMs: REPLY_SHARE * sessionTimeoutMs },
    };
  }

  /** Aborts when the database must not remain primary. */
  get failed(): AbortSignal {
    return this.#failure.signal;
  }

  /** Whether the database was announced as the primary, and may still be. */
  get isServing(): boolean {
    return this.#keeper !== undefined && this.#lease.isValid && !this.failed.aborted && !this.#duties.signal.aborted;
  }

  get isAdoption(): boolean {
    return this.#plan.isAdoption;
  }

  get isHeldOver(): boolean {
    return this.#grant === undefined;
  }

  /** Whether the primary may keep running after its session was lost. */
  get mayOutlastGrant(): boolean {
    return this.#context.replication.failsafe !== undefined || this.#record?.mayOutlastGrant === true;
  }

  get fence(): Fence | undefined {
    return this.#grant?.fence;
  }

  get position(): ReportedPosition | undefined {
    return this.#position;
  }

  /** The end of the last write, as of the last inspection. A standby that has reached it lacks nothing. */
  get written(): ReportedPosition | undefined {
    return this.#written;
  }

  #notePosition({ position, writtenOffset }: Inspection): void {
    this.#position = position && reported(position);
    this.#written = position && endOfWrites(position, writtenOffset);
    this.#keeper?.noteWritten(this.#written);
  }

  /** The replication record that the candidate writes when it announces itself. It is absent until the promotion has succeeded. */
  get record(): ReplicationRecord | undefined {
    return this.#record;
  }

  hold(fence: Fence): void {
    this.#grant = { fence, sessionId: this.#context.client.sessionId };
  }

  /** Gives up the grant and keeps the primary running. From then on, only the promises and the replies of the standbys renew the lease. */
  holdOver(): void {
    this.#grant = undefined;
    this.#report();
  }

  renew({ sessionId, untilMs }: SessionProof): void {
    const { sessionTimeoutMs, view } = this.#context;
    const grant = this.#grant;
    if (grant?.sessionId !== sessionId) return;
    if (!view.state.contenders.some(({ token }) => token === grant.fence.token)) return;
    this.#extendExclusively(untilMs - SAFETY_MARGIN * sessionTimeoutMs);
  }

  #extendExclusively(untilMs: number): void {
    this.#exclusiveUntilMs = Math.max(this.#exclusiveUntilMs, untilMs);
    this.#lease.extend(untilMs);
  }

  /** Renews the lease while enough standbys are attached, and ends it early if they have left and nothing else excludes a successor. */
  #renewByReplies({ standbyReplies }: Inspection, askedAtMs: number): void {
    const { nowMs, sessionTimeoutMs } = this.#context;
    if (this.#record?.mayOutlastGrant !== true || this.#keeper === undefined) return;
    this.#replies.note(standbyReplies, askedAtMs);
    const attachedAtMs = this.#replies.attachedAtMs(this.#requiredReplies);
    if (attachedAtMs !== undefined) this.#lease.extend(attachedAtMs + REPLY_SHARE * sessionTimeoutMs);
    else if (nowMs >= this.#exclusiveUntilMs)
      this.#stopFor(
        'lease-ended',
        new Error('the ensemble has not confirmed its session, and too few standbys replicate from it'),
      );
  }

  async promote(grantSignal: AbortSignal): Promise<void> {
    const context = this.#context;
    const { lifecycle, replication, settings } = context;
    const { isAdoption, recorded, ...promotion } = this.#plan;
    const { promoteTimeoutMs, traits } = replication;
    // An adopted primary keeps the standbys that the record has: none in a new group, and its own after a restart or maintenance.
    const synchronousCount = Math.min(replication.synchronousCount, isAdoption ? recorded.synchronousCount : Infinity);
    if (!this.#lease.isValid) throw new Error('the ensemble has not confirmed the session');
    const membership = widened(recorded, { synchronousCount, members: [memberOf(settings.id, traits)] });
    const standbys =
      recorded.rival === undefined ? standbysOf({ ...membership, synchronousCount }, settings.id) : COMMITS_HELD;
    const { release, signal } = linkSignals(grantSignal, this.failed);
    let inspection: Inspection;
    try {
      await context.bounded(promoteTimeoutMs, signal, async (limit) => {
        await lifecycle.promote({ ...promotion, standbys }, limit);
        this.#isInCharge = true;
      });
      inspection = await context.inspect('primary', signal);
    } finally {
      release();
    }
    const { history, position, system } = inspection;
    this.#notePosition(inspection);
    const timeline = position?.timeline ?? promotion.timeline;
    // A database may choose a higher number than it was given.
    const begun = recorded.begun?.map((mark) => (mark.timeline === promotion.timeline ? { ...mark, timeline } : mark));
    const mark = begun?.find((each) => each.timeline === timeline);
    if (mark !== undefined) lifecycle.memory?.write(mark);
    const timelineMax = Math.max(timeline, recorded.timelineMax);
    this.#record = {
      ...membership,
      timeline,
      timelineMax,
      known: recorded.known,
      begun,
      system,
      history: history?.slice(-TIMELINES_MAX).map(reported),
      isFailsafe: replication.failsafe && true,
      mayOutlastGrant: (lifecycle.commitsRequireStandbys === true && replication.synchronousCount > 0) || undefined,
      ...this.#inheritedFloor(),
    };
  }

  /** A standby that lacked old writes still lacks them after a promotion, unless the new primary is itself behind that floor. */
  #inheritedFloor(): Pick<ReplicationRecord, 'floor' | 'floorAgeMs'> {
    const { isAdoption, recorded } = this.#plan;
    const { floor, floorAgeMs } = recorded;
    const reservation = reservationIn(recorded);
    const isHandedBack = reservation !== undefined && reservation.durationMs === undefined;
    if (isAdoption && isHandedBack) return { floor: this.#position };
    const isKept = isAdoption || (floorAgeMs !== undefined && comparePositions(this.#position, floor) >= 0);
    return isKept ? { floor, floorAgeMs } : {};
  }

  /** Starts monitoring the primary and managing its standbys. This method is called after each announcement. */
  serve(): void {
    const record = this.#record;
    if (record === undefined) return;
    this.#report();
    const grant = this.#grant;
    this.#announced = grant && {
      token: grant.fence.token,
      session: String(grant.sessionId),
      timelineMax: record.timelineMax,
    };
    if (this.#keeper === undefined) this.#startDuties(record);
    this.#lease.announce();
  }

  #startDuties(record: ReplicationRecord): void {
    const context = this.#context;
    const { inspectIntervalMs, synchronousCount } = context.replication;
    const primary = { id: context.settings.id, timeline: record.timeline, synchronousCount };
    const keeper = (this.#keeper = new MemberKeeper(context, primary, record, this.#plan.isAdoption));
    keeper.onWidened = () => this.#lease.announce();
    const { signal } = this.#duties;
    void this.#monitor(signal);
    let known: string | undefined;
    let maintainedAtMs = -Infinity;
    const keep = async (): Promise<void> => {
      try {
        if (this.#grant !== undefined) await keeper.step(this.#grant.fence, this.#commits.withoutStandbysMs, signal);
      } catch (cause) {
        const error = describeError(cause);
        if (!signal.aborted && error !== known) context.log('warn', 'failed to change the standbys', { error });
        known = error;
      }
      if (context.nowMs - maintainedAtMs < REPORT_INTERVAL_MS) return;
      maintainedAtMs = context.nowMs;
      await this.#maintain(signal);
    };
    this.#keeping = context.repeat(() => inspectIntervalMs, signal, keep);
    if (context.replication.failsafe === undefined) return;
    const intervalMs = (): number => context.sessionTimeoutMs / PROMISES_PER_TIMEOUT;
    void context.repeat(intervalMs, this.#lease.lapsed, () => this.#collectPromises(keeper, record.timeline));
  }

  #report(): void {
    this.#context.report({
      role: 'primary',
      joined: this.#record?.timeline,
      position: this.#position,
      isHeldOver: this.isHeldOver || undefined,
      condition: this.#condition,
      stall: this.#commits.stall,
    });
  }

  async #maintain(signal: AbortSignal): Promise<void> {
    const context = this.#context;
    const condition = await context.maintain('primary', signal);
    signal.throwIfAborted();
    const wanted = context.replication.synchronousCount;
    const isShort = (context.recorded?.synchronousCount ?? wanted) < wanted;
    const reason =
      context.replication.continueAloneAfterMs === undefined
        ? `synchronousCount is ${wanted}, but fewer standbys have caught up`
        : 'the primary continues alone, so its writes are unprotected until a standby has caught up';
    const short = isShort ? reason : undefined;
    const before = this.#condition && JSON.stringify({ ...this.#condition, notes: undefined });
    const warnings = [...(condition.warnings ?? []), ...this.#failsafeWarnings];
    this.#condition = {
      ...condition,
      notSynchronous: condition.notSynchronous ?? short,
      ...(warnings.length > 0 && { warnings }),
    };
    // A change of `notes` alone causes no report, because the notes change all the time. They go out with the next report of the position.
    if (JSON.stringify({ ...this.#condition, notes: undefined }) !== before) this.#report();
  }

  /** A standby that replicates, but whose candidate gives no promises, usually has a closed port or another secret. */
  get #failsafeWarnings(): string[] {
    const { nowMs, sessionTimeoutMs, view } = this.#context;
    return view.state.candidates.flatMap(({ id, replication }) => {
      const isSilent = nowMs - (this.#unpromisedSinceMs.get(id) ?? nowMs) > 2 * sessionTimeoutMs;
      if (!isSilent || replication?.role !== 'standby' || replication.failsafeAddress === undefined) return [];
      return `failsafe mode gets no answer from ${id} at ${replication.failsafeAddress}; open that port, and compare the failsafe settings of the agents`;
    });
  }

  async #monitor(signal: AbortSignal): Promise<void> {
    const context = this.#context;
    let reportedAtMs = context.nowMs;
    while (!signal.aborted && !this.failed.aborted) {
      try {
        await context.pause(context.replication.inspectIntervalMs, signal);
        const askedAtMs = context.nowMs;
        const inspection = await context.inspect('primary', signal);
        this.#renewByReplies(inspection, askedAtMs);
        this.#notePosition(inspection);
        this.#commits.note(inspection, this.#condition);
        const { blockage } = this.#commits;
        // Without a grant, the standbys decide, because a primary that stepped down could not tell them.
        if (blockage !== undefined && !this.isHeldOver)
          this.#stopFor('commits-stalled', new StalledError(`it could not commit: ${blockage}`));
        if (this.failed.aborted || context.nowMs - reportedAtMs < REPORT_INTERVAL_MS) continue;
        reportedAtMs = context.nowMs;
        this.#report();
      } catch (error) {
        if (signal.aborted) return;
        if (error instanceof UnresponsiveError) this.#stopFor('unresponsive', error);
        else this.#failure.abort(error);
      }
    }
  }

  /**
   * Asks every other member for a failsafe promise. A promotion needs the answer of the promoted candidate itself, so none can happen while
   * every member keeps its promise.
   */
  async #collectPromises({ possible }: MemberKeeper, timeline: number): Promise<void> {
    const { client, nowMs: sentMs, replication, sessionTimeoutMs, settings, view } = this.#context;
    if (view.state.candidates.some((candidate) => candidate.replication === undefined)) return;
    const request = { id: settings.id, timeline, durationMs: Math.floor(PROMISE_SHARE * sessionTimeoutMs) };
    const deadline = { timeoutMs: request.durationMs / 2, timers: client.lifetime.timers };
    const peers = possible.members.filter(({ id }) => id !== settings.id);
    const unpromised = new Map(peers.map(({ id }) => [id, this.#unpromisedSinceMs.get(id) ?? sentMs]));
    this.#unpromisedSinceMs = unpromised;
    const ask = async ({ failsafeAddress: address, id }: Member, signal: AbortSignal): Promise<boolean> => {
      const isPromised = address !== undefined && (await replication.failsafe?.ask({ id, address }, request, signal));
      if (isPromised === true) unpromised.delete(id);
      return isPromised === true;
    };
    const answers = await withDeadline(deadline, (signal) =>
      Promise.all(peers.map((peer) => ask(peer, signal).catch(() => false))),
    );
    if (answers.every(Boolean)) this.#extendExclusively(sentMs + (1 - SAFETY_MARGIN) * request.durationMs);
  }

  /** Ends the tenure, and leaves the database running. */
  async leave(): Promise<void> {
    this.#duties.abort();
    await this.#keeping;
    this.#lease.end();
  }

  /**
   * Demotes the database. A graceful demotion resolves with its final position, and turns into an immediate one when it fails or the lease lapses.
   * `mayGiveUp` says whether something else stops a database that cannot be demoted. @throws what `demote` throws
   */
  async end(isGraceful: boolean, mayGiveUp: () => boolean): Promise<ReportedPosition | undefined> {
    const context = this.#context;
    const { lifecycle, settings } = context;
    this.#announced = undefined;
    this.#lease.announce();
    this.#duties.abort();
    await this.#keeping;
    try {
      if (isGraceful && !this.failed.aborted) {
        return await context.bounded(settings.stopTimeoutMs, this.#lease.lapsed, async (signal) => {
          await lifecycle.demote({ isGraceful }, signal);
          const holdings = await lifecycle.detach?.(signal);
          return typeof holdings === 'object' ? endOfWrites(holdings, holdings.writtenOffset) : undefined;
        });
      }
    } catch (error) {
      context.log('warn', 'failed to demote gracefully', { error: describeError(error) });
    } finally {
      this.#lease.end();
    }
    if (!this.#isInCharge) return undefined;
    const never = new AbortController().signal;
    const retries: RetryPolicy = {
      timers: context.client.lifetime.timers,
      log: (error) => context.log('error', 'failed to demote', { error: describeError(error) }),
      onFailure: (error) => {
        if (mayGiveUp()) throw error;
      },
    };
    await keepTrying(retries, () =>
      context.bounded(settings.stopTimeoutMs, never, (limit) => lifecycle.demote({ isGraceful: false }, limit)),
    );
    return undefined;
  }
}
