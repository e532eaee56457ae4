import { ConnectionLossError, SessionExpiredError } from '@corral/client';
import { describeError } from '@corral/primitives';
import { type Grant, GrantLostError } from '@corral/recipes';
import { onAbort } from '@corral/timing';
import type { ManagedDatabase } from '../candidate/managed-database.js';
import type { FailsafeRequest } from '../database/lifecycle.js';
import { comparePositions, type ReportedPosition } from '../database/position.js';
import { NO_REPLICATION, type ReplicationRecord } from '../database/replica-state.js';
import { whyNoTarget } from '../decision/eligibility.js';
import type { GroupRecord, GroupState } from '../decision/group-state.js';
import type { CrashNote } from './crash-note.js';
import { readCrashNote, takeOverFromCrash } from './crash-takeover.js';
import { planPromotion } from './plan-promotion.js';
import { ownReservation, reserve } from './reclaim.js';
import type { ReplicaContext } from './replica-context.js';
import { Standby } from './standby.js';
import { type PromotionPlan, SAFETY_MARGIN, type SessionProof, StalledError, Tenure } from './tenure.js';

/** Frequent confirmations keep the lease close to its full length. */
const CONFIRMATIONS_PER_TIMEOUT = { primary: 16, standby: 6 };
/** After a failed promotion, the other candidates have this long to take over. */
const PROMOTION_RETRY_MS = 5000;
const NOT_READY_MS = 50;
const CRASH_POLL_MS = 200;
/** Standbys that lack the last writes of a crashed primary wait this many inspection timeouts for its restart. */
const RESTART_TIMEOUTS = 3;

/** Manages the database of a candidate with a life cycle. The database is a standby, except during a `Tenure`, when it is the primary. */
export class Replica implements ManagedDatabase {
  readonly #context: ReplicaContext;
  readonly #standby: Standby;
  readonly #stopping: AbortSignal;
  readonly #closed = new AbortController();
  #tenure: Tenure | undefined;
  #retiring: Promise<void> | undefined;
  #proof: SessionProof | undefined;
  #demoted: ReplicationRecord['demoted'];
  #catchUp: { readonly id: string; readonly position: ReportedPosition | undefined } | undefined;
  /** This field is set once the database is to keep running after this process. A primary must be adopted again by `demoteAtMs`. */
  #leaving: { readonly demoteAtMs?: number } | undefined;
  /** While this is set, the database is left alone, because it may be a primary for which the group is about to be reserved. */
  #crashNote: CrashNote | undefined;
  #returnTimer: unknown;
  onFailure: (() => void) | undefined;

  constructor(context: ReplicaContext, stopping: AbortSignal) {
    this.#context = context;
    this.#standby = new Standby(context);
    this.#stopping = stopping;
    const { signal } = this.#closed;
    onAbort(signal, context.view.onChange(this.#reconcile));
    const intervalMs = (): number =>
      context.sessionTimeoutMs / CONFIRMATIONS_PER_TIMEOUT[this.#tenure === undefined ? 'standby' : 'primary'];
    void context.repeat(intervalMs, signal, () => this.#confirmSession(signal));
    void this.#succeedCrashedProcess().catch(() => undefined);
    this.#reconcile();
  }

  async #succeedCrashedProcess(): Promise<void> {
    const context = this.#context;
    const signal = this.#stopping;
    if (context.lifecycle.readCrashNote === undefined) return;
    // The note may appear late, so it is looked for as long as another session has this candidate's id.
    while ((this.#crashNote = readCrashNote(context)) === undefined) {
      await context.pause(CRASH_POLL_MS, signal);
      if (context.znode.isOwn) return;
    }
    const isFinal = (error: unknown): boolean => {
      context.log('warn', 'failed to take the place of a process that has crashed', { error: describeError(error) });
      return !(error instanceof ConnectionLossError || error instanceof SessionExpiredError);
    };
    while (!(await takeOverFromCrash(context, this.#crashNote, signal).catch(isFinal)))
      await context.pause(CRASH_POLL_MS, signal);
    this.#crashNote = undefined;
    this.#reconcile();
  }

  get isPrimary(): boolean {
    return this.#tenure?.isServing === true || this.#standby.isSeenAsPrimary;
  }

  get hasKeptServing(): boolean {
    return this.#tenure?.isServing === true || this.#tenure?.isAdoption === true;
  }

  get isLettingGo(): boolean {
    return this.#leaving?.demoteAtMs !== undefined || this.#context.isInMaintenance;
  }

  /** Arranges for the database to keep running when this process ends. @throws if it cannot; the database is then treated as usual */
  async prepareRestart(): Promise<void> {
    const context = this.#context;
    const { lifecycle, nowMs, sessionTimeoutMs } = context;
    if (lifecycle.letGo === undefined || lifecycle.adopt === undefined)
      throw new Error('its driver cannot adopt a running database');
    const tenure = this.#tenure;
    if (tenure === undefined) {
      this.#leaving = {};
      return;
    }
    const { fence, position } = tenure;
    if (!tenure.isServing || fence === undefined || position === undefined)
      throw new Error('it does not hold the grant of a running primary');
    const durationMs = await context.bounded(sessionTimeoutMs, tenure.failed, (signal) =>
      reserve(context, fence, position, signal),
    );
    this.#leaving = { demoteAtMs: nowMs + (1 - SAFETY_MARGIN) * durationMs };
  }

  get isReplicating(): boolean {
    return this.#standby.isReplicating;
  }

  get demoted(): ReplicationRecord['demoted'] {
    return this.#demoted;
  }

  confirmPrimary(request: FailsafeRequest): boolean {
    return this.#standby.confirm(request);
  }

  failsafeKeyOf(id: string): string | undefined {
    return this.#context.recorded?.members.find((member) => member.id === id)?.failsafeKey;
  }

  readonly #reconcile = (): void => {
    this.#standby.observe();
    // A primary without a grant is let go here. A primary with a grant is let go when the grant ends.
    if (this.#context.isInMaintenance && this.#tenure?.isServing === true && this.#tenure.isHeldOver)
      void this.#letGo();
    if ((this.#tenure ?? this.#crashNote) === undefined && !this.#stopping.aborted) this.#standby.reconcile();
  };

  async #confirmSession(signal: AbortSignal): Promise<void> {
    const { client } = this.#context;
    const { sessionId } = client;
    const untilMs = await client.lifetime.confirm({ signal });
    if (client.sessionId !== sessionId) return;
    this.#proof = { sessionId, untilMs };
    this.#tenure?.renew(this.#proof);
  }

  async prepare(grant: Grant, record: GroupRecord): Promise<ReplicationRecord | 'again' | 'failed'> {
    const context = this.#context;
    const recorded = record.replication ?? NO_REPLICATION;
    const tenure = this.#tenure;
    if (tenure?.record !== undefined && this.#retiring === undefined) {
      // Either a later promotion has begun, so that this timeline must not grow any more, or the record was restored and does not know it.
      const isForgotten =
        tenure.isServing && record.replication !== undefined && recorded.timeline !== tenure.record.timeline;
      if (recorded.timelineMax > tenure.record.timelineMax || isForgotten) {
        await this.#retire(false);
        return 'failed';
      }
      tenure.hold(grant.fence);
      return { ...tenure.record, ...(tenure.isServing && record.replication), rival: recorded.rival };
    }
    const answered = this.#standby.answerTo(record.lastActive?.token ?? 0);
    const isVoid = answered?.answer.isAdoptable === true && record.lastActive !== undefined && !ownReservation(context);
    if (tenure !== undefined || answered === undefined || isVoid) {
      await context.pause(NOT_READY_MS, grant.signal);
      return 'again';
    }
    const { fence, signal } = grant;
    const { id, wallClockMs } = context.settings;
    const promotionId = `${fence.token}-${wallClockMs()}`;
    const plan = planPromotion({ ...answered, id, promotionId }, context.view.state, record);
    if (!(await context.view.writeRecord({ ...record, replication: plan.recorded }, { fence, signal }))) return 'again';
    return (await this.#promote(grant, plan)) ? 'again' : 'failed';
  }

  async #promote({ fence, signal }: Grant, plan: PromotionPlan): Promise<boolean> {
    const context = this.#context;
    const tenure = (this.#tenure = new Tenure(context, plan));
    this.#demoted = undefined;
    try {
      await this.#standby.stop();
      tenure.hold(fence);
      await this.#confirmSession(signal);
      context.log('info', plan.isAdoption ? 'adopting the running primary' : 'promoting', { timeline: plan.timeline });
      const mark = plan.recorded.begun?.find(({ timeline }) => timeline === plan.timeline);
      if (mark !== undefined) context.lifecycle.memory?.write(mark);
      await tenure.promote(signal);
    } catch (cause) {
      if (!signal.aborted) this.#reportFailedPromotion(describeError(cause));
      await this.#retire(false).catch(() => undefined);
      return false;
    }
    onAbort(tenure.failed, () => {
      if (this.#tenure !== tenure || this.#retiring !== undefined) return;
      const error = describeError(tenure.failed.reason);
      context.log('error', 'the primary has failed', { error });
      context.znode.update({ databaseProblem: error });
      if (context.lifecycle.lossMsMax !== undefined) this.#expectReturn(tenure.written);
      // With its unacknowledged commits, a stalled primary is the most advanced candidate, and would be promoted again.
      if (tenure.failed.reason instanceof StalledError) this.#standAside(error);
      this.#retire(false).catch(() => undefined);
      this.onFailure?.();
    });
    return true;
  }

  /** Tells the group for a while which write a successor would have to have. Without a position, that ends at once. */
  #expectReturn(lastWrite: ReportedPosition | undefined): void {
    const context = this.#context;
    const { timers } = context.client.lifetime;
    timers.clearTimeout(this.#returnTimer);
    context.reportLastWrite(lastWrite);
    if (lastWrite === undefined) return;
    const waitMs = RESTART_TIMEOUTS * context.inspectTimeoutMs;
    this.#returnTimer = timers.setTimeout(() => context.reportLastWrite(undefined), waitMs);
  }

  #reportFailedPromotion(error: string): void {
    this.#context.log('error', 'failed to promote', { error });
    this.#standAside(`failed to promote: ${error}`);
  }

  /** Lets the other candidates take over first. */
  #standAside(promotionProblem: string): void {
    const context = this.#context;
    context.znode.update({ promotionProblem });
    context.pause(PROMOTION_RETRY_MS, this.#closed.signal).then(
      () => context.znode.update({ promotionProblem: undefined }),
      () => undefined,
    );
  }

  announced(): void {
    this.#tenure?.serve();
    this.#expectReturn(undefined);
    this.#standby.isSeenAsPrimary = false;
  }

  hasCaughtUp(id: string | undefined): boolean {
    if (id === undefined) this.#catchUp = undefined;
    else if (this.#catchUp?.id !== id) this.#catchUp = { id, position: this.#tenure?.written };
    const report = this.#context.view.state.candidates.find((candidate) => candidate.id === id)?.replication;
    if (report === undefined) return true;
    return report.role === 'standby' && comparePositions(report.position, this.#catchUp?.position) >= 0;
  }

  awaitSuccessor(signal: AbortSignal): Promise<void> | undefined {
    const context = this.#context;
    const { lifecycle, recorded, sessionTimeoutMs, settings, view } = context;
    const tenure = this.#tenure;
    const areWritesOnStandbys = lifecycle.lossMsMax === undefined && (recorded?.synchronousCount ?? 0) > 0;
    if (tenure?.isServing !== true || view.isStale || areWritesOnStandbys) return undefined;
    const goal = tenure.written;
    const isOver = ({ candidates, record }: GroupState): boolean => {
      if (record === 'damaged') return true;
      const targets = candidates.filter((each) => each.id !== settings.id && whyNoTarget(each, record) === undefined);
      const hasAll = targets.some(
        ({ replication }) => !replication || comparePositions(replication.position, goal) >= 0,
      );
      return hasAll || targets.length === 0;
    };
    if (isOver(view.state)) return undefined;
    return context
      .bounded(sessionTimeoutMs, signal, (limit) => view.until(isOver, limit))
      .catch(() => {
        if (!signal.aborted) context.log('warn', 'no standby has caught up; the group will wait for this server', {});
      });
  }

  async release({ signal }: Grant, isGraceful: boolean): Promise<void> {
    const tenure = this.#tenure;
    const isSessionLost = signal.reason instanceof GrantLostError && signal.reason.reason === 'session-ended';
    if (tenure?.isServing === true && this.isLettingGo) return this.#letGo();
    if (tenure?.isServing === true && tenure.isHeldOver) return;
    if (tenure?.isServing === true && isSessionLost && tenure.mayOutlastGrant) {
      this.#context.log('warn', 'lost the grant; staying primary while the standbys confirm it', {});
      tenure.holdOver();
      return;
    }
    await this.#retire(isGraceful && tenure?.isServing === true);
  }

  /**
   * Ends a tenure without a demotion. If the life cycle's `letGo` fails, its watchdog demotes the database when the lease would have ended.
   */
  #letGo(): Promise<void> {
    const context = this.#context;
    const leave = async (tenure: Tenure | undefined): Promise<void> => {
      this.#standby.isSeenAsPrimary = true;
      await tenure?.leave();
      const demoteAtMs = this.#leaving?.demoteAtMs;
      await context.lifecycle.letGo?.({ demoteAfterMs: demoteAtMs && demoteAtMs - context.nowMs });
      context.log('info', 'left the primary running', {});
    };
    return (this.#retiring ??= leave(this.#tenure)
      .catch((error: unknown) =>
        context.log('error', 'failed to leave the primary running', { error: describeError(error) }),
      )
      .finally(() => {
        this.#tenure = this.#retiring = this.#catchUp = undefined;
        this.#reconcile();
      }));
  }

  #retire(isGraceful: boolean): Promise<void> {
    const tenure = this.#tenure;
    if (tenure === undefined) return Promise.resolve();
    const { replication, settings } = this.#context;
    const mayGiveUp = (): boolean =>
      replication.synchronousCount > 0 || settings.fence !== undefined || this.#stopping.aborted;
    if (this.#retiring === undefined) {
      this.#standby.isSeenAsPrimary = false;
      this.#context.report({ role: 'starting' });
    }
    return (this.#retiring ??= tenure
      .end(isGraceful, mayGiveUp)
      .then((position) => {
        this.#demoted = { position };
        this.#context.log('info', 'demoted', {});
      })
      .finally(() => {
        this.#tenure = this.#retiring = this.#catchUp = undefined;
        this.#reconcile();
      }));
  }

  async close(): Promise<void> {
    await this.#retire(true).catch(() => undefined);
    this.#closed.abort();
    this.#context.client.lifetime.timers.clearTimeout(this.#returnTimer);
    await this.#standby.stop();
    if (this.#leaving !== undefined && this.#leaving.demoteAtMs === undefined)
      await this.#context.lifecycle.letGo?.({});
  }
}
