import { describeError, ELECTIONS_UNSEEN_MAX, epochOf, type Zxid } from '@corral/primitives';
import { keepTrying, type RetryPolicy } from '@corral/timing';
import type { Condition, FailsafeRequest, Holdings, Inspection, Reload, Upstream } from '../database/lifecycle.js';
import { reported, type ReportedPosition } from '../database/position.js';
import type { ReplicaReport, ReplicaRole } from '../database/replica-state.js';
import { activeIn, type GroupRecord } from '../decision/group-state.js';
import { primaryInMaintenance, promotedByHand } from '../decision/maintenance-route.js';
import { Stalls, whyStalled } from './commit-watch.js';
import { readCrashNote } from './crash-takeover.js';
import { DetachDelay } from './detach-delay.js';
import { claimOf, standingOf } from './history.js';
import type { Successor } from './plan-promotion.js';
import { findReservedPrimary, ownReservation } from './reclaim.js';
import { type ReplicaContext, REPORT_INTERVAL_MS, UnresponsiveError } from './replica-context.js';
import { RequestInbox, reseed, restart } from './reseed.js';
import { watchDatabase } from './watch.js';

const PROMISE_POLL_MS = 50;
const DELAY_POLL_MS = 100;
/** A standby that receives nothing for this long rejoins, because the active may have discarded the data that it needs. */
const REJOIN_AFTER_MS = 10_000;
/** A standby that replays for longer tells the others what it has received. Until then they wait for it, so that its priority counts. */
const REPLAY_PATIENCE_MS = 2000;
/** A reserved primary is demoted after this many failed adoptions, so that it does not hold up the group forever. */
const RECLAIMS_MAX = 3;
/** All candidates without `detach` are at this position, so priority decides. */
const EQUAL_POSITION: Holdings = { timeline: 0, offset: 0n };

const UNRELATED_PRIMARY =
  'it is a primary with data of its own, and has never been a member of this group. If that is the right data, stop all agents, delete the group, ' +
  'empty the other servers and start this agent first; otherwise empty this server';

/** What a standby has learned while it detached, besides its holdings. */
interface Detachment {
  readonly isAdoptable: boolean;
  readonly received: ReplicaReport['received'];
  readonly reload: Reload | undefined;
}

/** Keeps a database that is not the primary following the active, and detaches it while there is none. */
export class Standby {
  readonly #context: ReplicaContext;
  #goal: { readonly key: string; readonly ending: AbortController } | undefined;
  #running: Promise<void> = Promise.resolve();
  #answered: (Pick<Successor, 'answer' | 'canResume'> & { readonly token: number }) | undefined;
  /** The token of the active that was last seen to hold its grant, and the zxid at that time. */
  #lastSeenActive: { readonly token: number; readonly zxid: Zxid } | undefined;
  #condition: Condition | undefined;
  #activePosition: ReportedPosition | undefined;
  /** The primary that may still obtain failsafe promises, and until when. */
  #confirming: { readonly upstream: Upstream; untilMs: number } | undefined;
  #promisedUntilMs: number;
  #hasFailedToFollow = false;
  #mayFound = false;
  /** Whether the database has replicated before and still answers, although it receives nothing from the active. */
  #isCutOff = false;
  /**
   * The last active from which the database was seen to receive data. The offsets that the database has received belong to that active's
   * timeline.
   */
  #streamed: { readonly token: number; readonly timeline: number } | undefined;
  #isReplicating = false;
  #isSeenAsPrimary = false;
  #reclaims = { token: 0, count: 0 };
  readonly #delay: DetachDelay;
  #delayTimer: unknown;
  #refresh: { readonly key: string; isDone: boolean } | undefined;
  /** The last known token of the active that this standby follows. */
  #followedToken = 0;
  readonly #reseeds = new RequestInbox();
  readonly #restarts = new RequestInbox();

  constructor(context: ReplicaContext) {
    this.#context = context;
    this.#delay = new DetachDelay(context);
    // A new process starts with a promise, because the previous process of this candidate may have made one.
    this.#promisedUntilMs = context.nowMs + context.sessionTimeoutMs;
  }

  get isReplicating(): boolean {
    return this.#isReplicating;
  }

  /** Whether the database runs as the primary with the group's consent, but without a tenure: in maintenance mode, or until it is adopted again. */
  get isSeenAsPrimary(): boolean {
    return this.#isSeenAsPrimary;
  }

  set isSeenAsPrimary(isPrimary: boolean) {
    this.#isSeenAsPrimary = isPrimary;
  }

  /** Returns this candidate's answer while its database is detached from the active with this token. */
  answerTo(token: number): Pick<Successor, 'answer' | 'canResume'> | undefined {
    return this.#answered?.token === token ? this.#answered : undefined;
  }

  /** Called after each change of the group, also during a tenure. */
  observe(): void {
    const { client, view } = this.#context;
    this.#delay.note();
    const active = view.isStale ? undefined : activeIn(view.state);
    if (active !== undefined) this.#lastSeenActive = { token: active.token, zxid: client.lastZxid };
  }

  /** Whether the ensemble was restored from a backup since the active with this token was last seen. Tokens are zxids. */
  #isRestoredSince(token: number): boolean {
    const seen = this.#lastSeenActive?.token === token ? this.#lastSeenActive.zxid : (token as Zxid);
    return token > 0 && epochOf(this.#context.client.lastZxid) - epochOf(seen) >= ELECTIONS_UNSEEN_MAX;
  }

  /** Starts watching, detaching or following, as the group's state requires. */
  reconcile(): void {
    const { settings, view, znode } = this.#context;
    // While another session has this id, another process may be in charge of the database.
    if (view.isStale || !znode.isOwn) return;
    const { state } = view;
    if (this.#context.isInMaintenance) return this.#pursue('watch', 'watch', (signal) => this.#watch(signal));
    if (state.record === 'damaged') return;
    const active = activeIn(state);
    if (active === undefined || active.id === settings.id) {
      if (this.#delaysDetachment(state.record)) return;
      const token = state.record.lastActive?.token ?? 0;
      const key = `detach ${token}`;
      if (this.#goal?.key !== key && !this.#hasRefreshedFor(key)) return;
      this.#pursue(key, 'detach', (signal) => this.#detach(token, signal));
      return;
    }
    const report = state.candidates.find(({ id }) => id === active.id)?.replication;
    if (report?.role === 'primary') this.#activePosition = report.position;
    const timeline = state.record.replication?.timeline;
    const upstream = { id: active.id, address: active.address, timeline };
    this.#followedToken = active.token;
    this.#reseeds.note(state.reseed, settings.id);
    this.#restarts.note(state.restart, settings.id);
    // A primary that has only claimed a new grant is still the same upstream, so replication from it is not disturbed.
    const key = `follow ${timeline === undefined ? active.token : JSON.stringify(upstream)} ${this.#reseeds.seen} ${this.#restarts.seen}`;
    this.#pursue(key, `follow ${active.id}`, (signal) => this.#follow(upstream, signal));
  }

  /**
   * Starts a refresh of the view, after which the goal is chosen again, and tells whether that refresh is done. The view learns of a
   * deleted znode at once, but has to fetch a changed record. Without a refresh, it could show the end of a grant or of the maintenance
   * without the reservation that was written before.
   */
  #hasRefreshedFor(key: string): boolean {
    if (this.#refresh?.key === key) return this.#refresh.isDone;
    const refresh = (this.#refresh = { key, isDone: false as boolean });
    const resume = (isDone: boolean): void => {
      if (this.#refresh !== refresh) return;
      if (isDone) refresh.isDone = true;
      else this.#refresh = undefined;
      this.#reconcileSoon(isDone ? 0 : DELAY_POLL_MS);
    };
    this.#context.view.refresh().then(
      () => resume(true),
      () => resume(false),
    );
    return false;
  }

  #reconcileSoon(delayMs: number): void {
    const { timers } = this.#context.client.lifetime;
    timers.clearTimeout(this.#delayTimer);
    if (delayMs === 0) this.reconcile();
    else this.#delayTimer = timers.setTimeout(() => this.reconcile(), delayMs);
  }

  /**
   * Whether the standby postpones detaching. The answer also depends on the time and on the database, so the question is repeated shortly.
   */
  #delaysDetachment(record: GroupRecord): boolean {
    const isPromising = this.#confirming?.untilMs === Infinity && this.#context.nowMs < this.#promisedUntilMs;
    if (!this.#delay.isDelayed(record, { isPromising, isReplicating: this.#isReplicating })) return false;
    this.#refresh = undefined;
    this.#reconcileSoon(DELAY_POLL_MS);
    return true;
  }

  /** Without the ensemble, this candidate cannot know of other primaries, and its own role decides. */
  get #mayServeInMaintenance(): boolean {
    const { settings, view } = this.#context;
    const { state } = view;
    if (view.isStale || state.record === 'damaged') return true;
    // The view may not show this candidate's own report yet.
    if (state.record.lastActive?.id === settings.id) return promotedByHand(state, state.record).length === 0;
    return primaryInMaintenance(state, state.record)?.id === settings.id;
  }

  #watch(signal: AbortSignal): Promise<void> {
    this.#streamed = this.#confirming = this.#condition = undefined;
    const onRole = (role: ReplicaRole): void => {
      this.#isSeenAsPrimary = role === 'primary' && this.#mayServeInMaintenance;
      this.#isReplicating = role === 'standby';
    };
    return watchDatabase(this.#context, onRole, signal);
  }

  /** Offers the running primary that the group is reserved for, until it is adopted. Resolves at once if there is none. */
  async #reclaim(token: number, signal: AbortSignal): Promise<void> {
    const context = this.#context;
    const count = this.#reclaims.token === token ? this.#reclaims.count : 0;
    const answer = count < RECLAIMS_MAX ? await findReservedPrimary(context, signal) : undefined;
    signal.throwIfAborted();
    this.#isSeenAsPrimary = answer !== undefined;
    if (answer === undefined) return;
    this.#reclaims = { token, count: count + 1 };
    this.#answered = { token, answer, canResume: false };
    context.report({ role: 'starting', position: answer.position, isHeldOver: true });
    context.znode.update({ databaseProblem: undefined });
    while (ownReservation(context) !== undefined) {
      await context.pause(context.replication.inspectIntervalMs, signal);
      await context.inspect('primary', signal);
    }
    throw new Error('another promotion has begun since its primary was left running');
  }

  /** Stops the current step, and resolves when it has ended. The last report stays in place. */
  stop(): Promise<void> {
    this.#context.client.lifetime.timers.clearTimeout(this.#delayTimer);
    this.#goal?.ending.abort();
    this.#goal = this.#refresh = this.#answered = this.#confirming = this.#condition = undefined;
    return this.#running;
  }

  /** Promises not to detach for the requested time, if the primary is the one that this standby follows. */
  confirm({ durationMs, id, timeline }: FailsafeRequest): boolean {
    const { nowMs, sessionTimeoutMs } = this.#context;
    const confirming = this.#confirming;
    if (confirming?.upstream.id !== id || confirming.upstream.timeline !== timeline) return false;
    // A longer promise is refused, because it would outlast the wait that a restarted process observes.
    if (nowMs >= confirming.untilMs || !(durationMs <= sessionTimeoutMs)) return false;
    this.#promisedUntilMs = Math.max(this.#promisedUntilMs, nowMs + durationMs);
    return true;
  }

  #pursue(key: string, action: string, attempt: (signal: AbortSignal) => Promise<void>): void {
    this.#refresh = undefined;
    if (this.#goal?.key === key) return;
    this.#goal?.ending.abort();
    this.#answered = undefined;
    this.#isCutOff = false;
    const ending = new AbortController();
    this.#goal = { key, ending };
    this.#running = this.#running.then(() => this.#retry(action, attempt, ending.signal));
  }

  async #retry(action: string, attempt: (signal: AbortSignal) => Promise<void>, signal: AbortSignal): Promise<void> {
    const context = this.#context;
    const retries: RetryPolicy = {
      timers: context.client.lifetime.timers,
      signal,
      log: (cause) => context.log('error', `failed to ${action}`, { error: describeError(cause) }),
      onFailure: (cause) => {
        this.#hasFailedToFollow = action !== 'detach' && !(cause instanceof UnresponsiveError);
        this.#answered = undefined;
        this.#isSeenAsPrimary = false;
        context.report({ role: 'starting', isCutOff: this.#isCutOff || undefined });
        context.znode.update({ databaseProblem: `failed to ${action}: ${describeError(cause)}` });
        return this.#reportIfCutOff(signal);
      },
    };
    await keepTrying(retries, async () => {
      while (!signal.aborted) await attempt(signal).finally(() => (this.#isReplicating = false));
    });
  }

  /**
   * Distinguishes a standby that cannot reach its primary from one whose own database has failed. Only the former could replace a primary
   * that cannot commit.
   */
  async #reportIfCutOff(signal: AbortSignal): Promise<void> {
    const context = this.#context;
    const answers = (): Promise<boolean> =>
      context.inspect('standby', signal).then(
        ({ storageProblem }) => storageProblem === undefined,
        () => false,
      );
    const isCutOff = this.#hasFailedToFollow && this.#streamed !== undefined && (await answers());
    if (signal.aborted) return;
    this.#isCutOff = isCutOff;
    context.report({ role: 'starting', isCutOff: isCutOff || undefined });
  }

  async #detach(token: number, signal: AbortSignal): Promise<void> {
    const context = this.#context;
    const { lifecycle, znode } = context;
    await this.#reclaim(token, signal);
    // A process that died as the primary has made no promise.
    if (readCrashNote(context)?.token !== token) await this.#keepPromise(signal);
    if (token === 0) await this.#waitIfForeign(signal);
    // A standby that could not reach the old active may still be the most advanced, so the others should wait for it.
    if (this.#hasFailedToFollow) znode.update({ databaseProblem: undefined });
    this.#hasFailedToFollow = false;
    // The others wait for the position of a healthy candidate, so a slow one reports a problem. The step itself has no time limit, because
    // recovery may take long.
    const { timers } = context.client.lifetime;
    const overdue = timers.setTimeout(() => {
      znode.update({ databaseProblem: 'its database has not reported a position yet' });
    }, context.inspectTimeoutMs);
    let received: ReplicaReport['received'];
    let isSlow = false;
    const reportReceived = (): void => {
      if (isSlow && received !== undefined && !signal.aborted)
        context.report({ role: 'joining', received, keptToken: this.#delay.keptToken });
    };
    const slow = timers.setTimeout(() => {
      isSlow = true;
      reportReceived();
    }, REPLAY_PATIENCE_MS);
    const onReceived = (offset: bigint): void => {
      if (this.#streamed?.token !== token || this.#isRestoredSince(token)) return;
      received = { token, position: reported({ timeline: this.#streamed.timeline, offset }) };
      reportReceived();
    };
    let holdings: Holdings | undefined;
    let isAdoptable: boolean;
    try {
      holdings = token === 0 || !this.#isKnown ? await lifecycle.adopt?.(signal) : undefined;
      isAdoptable = holdings !== undefined;
      if (isAdoptable && token !== 0) throw new Error(UNRELATED_PRIMARY);
      // A primary that founds a group has not failed, and is in use.
      if (!isAdoptable) await lifecycle.demote({ isGraceful: token === 0 }, signal);
      holdings ??= (await lifecycle.detach?.(signal, onReceived)) ?? EQUAL_POSITION;
    } finally {
      timers.clearTimeout(overdue);
      timers.clearTimeout(slow);
    }
    const reload = typeof holdings === 'string' ? await lifecycle.describeReload?.(signal) : undefined;
    signal.throwIfAborted();
    this.#answer(token, holdings, { isAdoptable, received, reload });
    for (;;) {
      await context.pause(REPORT_INTERVAL_MS, signal);
      await context.inspect(isAdoptable ? 'primary' : 'standby', signal);
    }
  }

  #answer(token: number, holdings: Holdings, { isAdoptable, received, reload }: Detachment): void {
    const context = this.#context;
    const holding = typeof holdings === 'string' ? undefined : holdings;
    const mark = holdings === 'unknown' ? undefined : context.lifecycle.memory?.read();
    const isRestored = this.#isRestoredSince(token);
    // A server that has not joined the group is never promoted automatically. Its claim ignores the record, so that it delays no member.
    const record = this.#isKnown ? context.recorded : undefined;
    const { outdated, position, stray } = holding === undefined ? {} : claimOf(holding, mark, record, isRestored);
    // Files from before a promotion that the record does not know say nothing about the group's present history.
    const remembered = context.lifecycle.memory?.read();
    const isOfRecord = record !== undefined && (remembered === undefined || standingOf(remembered, record) === 'known');
    const answer = {
      position,
      mark: this.#isKnown || token === 0 ? mark : undefined,
      timelineMax: holding && Math.max(holding.timeline, holding.timelineMax ?? 0),
      isStray: stray !== undefined || undefined,
      isAdoptable: isAdoptable || undefined,
    };
    this.#answered = { token, answer, canResume: holding?.canResume === true };
    context.report({
      ...answer,
      role: 'detached',
      detachedFrom: token,
      keptToken: this.#delay.keptToken,
      received,
      isComplete: holdings === 'complete' || undefined,
      reload: isOfRecord ? reload && { ...reload, position: reload.position && reported(reload.position) } : undefined,
      activePosition: this.#activePosition,
      outdatedRecord: outdated ?? (isRestored ? 'the ensemble was restored from a backup' : undefined),
      condition: this.#condition?.unready === undefined ? undefined : { unready: this.#condition.unready },
    });
    // A stray timeline is also reported as a problem, so that the status shows it and no candidate waits for this one.
    context.znode.update({ databaseProblem: stray });
  }

  get #isKnown(): boolean {
    const { recorded, settings } = this.#context;
    return recorded?.known?.includes(settings.id) === true;
  }

  /** Whether the record knows this candidate and its data. @throws if the data must not even try to follow */
  async #isDataKnown(signal: AbortSignal): Promise<boolean> {
    const { lifecycle, recorded } = this.#context;
    const mark = lifecycle.memory?.read();
    if (!this.#isKnown || recorded === undefined) return false;
    const standing = mark === undefined ? 'known' : standingOf(mark, recorded);
    if (standing === 'known' || (await lifecycle.origin?.(signal)) === 'empty') return true;
    if (standing === 'unknown' && (mark?.timeline ?? 0) < recorded.timeline) return false;
    throw new Error(
      `it has data of timeline ${mark?.timeline ?? 0} from a promotion that the group's record does not know, as after a restore of the ensemble. ` +
        'If that is the right data, switch to it with --force --accept-data-loss; otherwise empty this server',
    );
  }

  /**
   * Keeps a standby of a foreign primary replicating until an operator accepts its promotion. The group cannot stop that primary, so a
   * promotion would make two primaries.
   */
  async #waitIfForeign(signal: AbortSignal): Promise<void> {
    const context = this.#context;
    const { lifecycle, settings, view, znode } = context;
    if (!this.#mayFound && !this.#isKnown && (await lifecycle.origin?.(signal)) === 'standby') {
      context.report({ role: 'joining', isForeign: true });
      znode.update({ databaseProblem: undefined });
      const isForced = (): boolean => {
        const { request } = view.state;
        return request?.acceptDataLoss === true && (request.to ?? settings.id) === settings.id;
      };
      while (!isForced()) await context.pause(context.replication.inspectIntervalMs, signal);
    }
    this.#mayFound = true;
  }

  /** After the ensemble returns, a primary in failsafe mode gets one session timeout to claim a new grant. */
  async #keepPromise(signal: AbortSignal): Promise<void> {
    const context = this.#context;
    const confirming = this.#confirming;
    if (confirming) confirming.untilMs = Math.min(confirming.untilMs, context.nowMs + context.sessionTimeoutMs);
    for (;;) {
      const replication = context.recorded;
      const mayBePrimary = replication?.isFailsafe === true && replication.demoted === undefined;
      if (!mayBePrimary || context.nowMs >= this.#promisedUntilMs) break;
      await context.pause(PROMISE_POLL_MS, signal);
    }
    this.#confirming = undefined;
  }

  /** What the standby has received, if the primary has more and the standby is not waiting for its own disk. */
  #offsetWhileBehind({ receivedOffset, waiting }: Inspection, timeline: number | undefined): bigint | undefined {
    const active = this.#activePosition;
    if (receivedOffset === undefined || waiting?.storage !== undefined || active === undefined) return undefined;
    return active.timeline === timeline && receivedOffset < BigInt(active.offset) ? receivedOffset : undefined;
  }

  async #obeyRequests(source: Omit<Upstream, 'isKnown'>, signal: AbortSignal): Promise<void> {
    const reseedToken = this.#reseeds.take();
    if (reseedToken !== undefined) await reseed(this.#context, source, reseedToken, signal);
    const restartToken = this.#restarts.take();
    if (restartToken !== undefined) await restart(this.#context, restartToken, signal);
  }

  async #follow(source: Omit<Upstream, 'isKnown'>, signal: AbortSignal): Promise<void> {
    const context = this.#context;
    const { lifecycle, view, znode } = context;
    const joined = source.timeline;
    this.#condition = undefined;
    this.#isSeenAsPrimary = false;
    await this.#obeyRequests(source, signal);
    // An earlier process of this candidate may have detached from this active for good.
    await view.refresh({ signal });
    signal.throwIfAborted();
    if (activeIn(view.state)?.token !== this.#followedToken) throw new Error(`${source.id} is no longer active`);
    const upstream = { ...source, isKnown: await this.#isDataKnown(signal) };
    if (joined !== undefined && !upstream.isKnown && (await lifecycle.origin?.(signal)) === 'primary') {
      throw new Error(UNRELATED_PRIMARY);
    }
    this.#confirming = { upstream, untilMs: Infinity };
    context.report({ role: 'joining', isCutOff: this.#isCutOff || undefined });
    await lifecycle.demote({ isGraceful: false }, signal);
    await lifecycle.rejoin?.(upstream, signal);
    signal.throwIfAborted();
    if (joined !== undefined) {
      const mark = context.recorded?.begun?.find(({ timeline }) => timeline === joined);
      lifecycle.memory?.write(mark ?? { timeline: joined, id: '' });
    }
    context.report({ role: 'joining', joined, isCutOff: this.#isCutOff || undefined });
    await lifecycle.follow?.(upstream, signal);
    let last: { readonly isStreaming: boolean; readonly atMs: number } | undefined;
    let maintainedAtMs = context.nowMs - REPORT_INTERVAL_MS;
    const stalls = new Stalls();
    for (let streamedAtMs = context.nowMs; context.nowMs - streamedAtMs < REJOIN_AFTER_MS;) {
      const inspection = await context.reportingSlowness(context.inspect('standby', signal));
      const { isStreaming: isConnected = true, position, storageProblem, waiting } = inspection;
      const { nowMs } = context;
      stalls.note({ ...waiting, upstream: this.#offsetWhileBehind(inspection, joined) }, nowMs);
      const isStreaming = isConnected && stalls.durationMs('upstream') < context.inspectTimeoutMs;
      const stall = whyStalled(stalls, context.inspectTimeoutMs);
      this.#isReplicating = isStreaming && stall === undefined;
      if (isStreaming && joined !== undefined) this.#streamed = { token: this.#followedToken, timeline: joined };
      if (isConnected) streamedAtMs = nowMs;
      if (isStreaming && last?.isStreaming !== true) context.log('info', 'following the active', { active: source.id });
      const role = isStreaming ? 'standby' : 'joining';
      const hasStreamed = joined !== undefined && this.#streamed?.timeline === joined;
      this.#isCutOff = !isStreaming && hasStreamed && storageProblem === undefined;
      const report = (): void =>
        context.report({
          role,
          joined,
          position: position && reported(position),
          condition: this.#condition,
          stall,
          keepsPrimary: this.#delay.keepsPrimary,
          storageProblem,
          storedOffset: inspection.receivedOffset?.toString(),
          isCutOff: this.#isCutOff || undefined,
        });
      // A switchover waits for this report.
      if (last?.isStreaming !== isStreaming || nowMs - last.atMs >= REPORT_INTERVAL_MS || view.state.request) {
        report();
        znode.update({ databaseProblem: undefined });
        last = { isStreaming, atMs: nowMs };
      }
      if (nowMs - maintainedAtMs >= REPORT_INTERVAL_MS) {
        maintainedAtMs = nowMs;
        this.#condition = await context.reportingSlowness(context.maintain('standby', signal));
        signal.throwIfAborted();
        report();
      }
      await context.pause(context.replication.inspectIntervalMs, signal);
    }
  }
}
