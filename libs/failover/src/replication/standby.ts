import { ELECTIONS_UNSEEN_MAX, epochOf, type Zxid } from '@corral/primitives';
import { activeIn, type LastActive } from '../decision/group-state.js';
import { messageOf } from '../message-of.js';
import { claimOf, standingOf } from './history.js';
import type { Condition, FailsafeRequest, Holdings, Upstream } from './lifecycle.js';
import type { Successor } from './plan-promotion.js';
import { reported, type ReportedPosition } from './position.js';
import { REPORT_INTERVAL_MS, type ReplicaContext, UnresponsiveError } from './replica-context.js';

const RETRY_MS = 1000;
const PROMISE_POLL_MS = 50;
/** A standby that receives nothing for this long rejoins: the active may no longer have what it needs. */
const REJOIN_AFTER_MS = 10_000;
/** All candidates without `detach` are at this position, so priority decides. */
const LEVEL: Holdings = { timeline: 0, offset: 0n };

const UNRELATED_PRIMARY =
  'it is a primary with data of its own, and has never been a member of this group. If that is the right data, stop all agents, delete the group, ' +
  'empty the other servers and start this agent first; otherwise empty this server';

/** Keeps a database that is not the primary following the active, and detaches it while there is none. */
export class Standby {
  readonly #context: ReplicaContext;
  #goal: { readonly key: string; readonly ending: AbortController } | undefined;
  #running: Promise<void> = Promise.resolve();
  #answered: (Pick<Successor, 'answer' | 'canResume'> & { readonly token: number }) | undefined;
  /** The last time that an active was seen to hold its grant. */
  #witnessed: { readonly token: number; readonly zxid: Zxid } | undefined;
  #condition: Condition | undefined;
  #activePosition: ReportedPosition | undefined;
  /** The primary that may still obtain failsafe promises, and until when. */
  #confirming: { readonly upstream: Upstream; untilMs: number } | undefined;
  #promisedUntilMs: number;
  #hasFailedToFollow = false;
  #mayFound = false;

  constructor(context: ReplicaContext) {
    this.#context = context;
    // The previous process of this candidate may have made a promise.
    this.#promisedUntilMs = context.nowMs + context.sessionTimeoutMs;
  }

  /** Set while the database is detached from the active with this token. */
  answerTo(token: number): Pick<Successor, 'answer' | 'canResume'> | undefined {
    return this.#answered?.token === token ? this.#answered : undefined;
  }

  /** Called after each change of the group, also during a tenure. */
  observe(): void {
    const { client, view } = this.#context;
    const active = view.isStale ? undefined : activeIn(view.state);
    if (active !== undefined) this.#witnessed = { token: active.token, zxid: client.lastZxid };
  }

  /** Whether the ensemble was restored from a backup since the active with this token was last seen. Tokens are zxids. */
  #isRestoredSince(token: number): boolean {
    const seen = this.#witnessed?.token === token ? this.#witnessed.zxid : (token as Zxid);
    return token > 0 && epochOf(this.#context.client.lastZxid) - epochOf(seen) >= ELECTIONS_UNSEEN_MAX;
  }

  /** Pursues what the group's state asks for. */
  reconcile(): void {
    const { settings, view, znode } = this.#context;
    // While another session has this id, another process may be in charge of the database.
    if (view.isStale || !znode.isOwn) return;
    const { state } = view;
    if (state.record === 'damaged') return;
    const active = activeIn(state);
    if (active === undefined || active.id === settings.id) {
      const token = state.record.lastActive?.token ?? 0;
      this.#pursue(`detach ${token}`, 'detach', (signal) => this.#detach(token, signal));
      return;
    }
    const report = state.candidates.find(({ id }) => id === active.id)?.replication;
    if (report?.role === 'primary') this.#activePosition = report.position;
    const timeline = state.record.replication?.timeline;
    const upstream = { id: active.id, address: active.address, timeline };
    this.#pursue(`follow ${active.token}`, `follow ${active.id}`, (signal) => this.#follow(active, upstream, signal));
  }

  /** Resolves when no step is running. The last report stands. */
  stop(): Promise<void> {
    this.#goal?.ending.abort();
    this.#goal = this.#answered = this.#confirming = this.#condition = undefined;
    return this.#running;
  }

  /** Promises not to detach for the requested time, if the primary is the one that this standby follows. */
  confirm({ durationMs, id, timeline }: FailsafeRequest): boolean {
    const { nowMs, sessionTimeoutMs } = this.#context;
    const confirming = this.#confirming;
    if (confirming?.upstream.id !== id || confirming.upstream.timeline !== timeline) return false;
    // A longer promise would outlast the wait after a restart.
    if (nowMs >= confirming.untilMs || !(durationMs <= sessionTimeoutMs)) return false;
    this.#promisedUntilMs = Math.max(this.#promisedUntilMs, nowMs + durationMs);
    return true;
  }

  #pursue(key: string, action: string, attempt: (signal: AbortSignal) => Promise<void>): void {
    if (this.#goal?.key === key) return;
    this.#goal?.ending.abort();
    this.#answered = undefined;
    const ending = new AbortController();
    this.#goal = { key, ending };
    this.#running = this.#running.then(() => this.#retry(action, attempt, ending.signal));
  }

  async #retry(action: string, attempt: (signal: AbortSignal) => Promise<void>, signal: AbortSignal): Promise<void> {
    const context = this.#context;
    let known: string | undefined;
    while (!signal.aborted) {
      try {
        await attempt(signal);
      } catch (cause) {
        if (signal.aborted) return;
        const error = messageOf(cause);
        this.#hasFailedToFollow = action !== 'detach' && !(cause instanceof UnresponsiveError);
        this.#answered = undefined;
        context.report({ role: 'starting' });
        context.znode.update({ databaseProblem: `failed to ${action}: ${error}` });
        if (error !== known) context.log('error', `failed to ${action}`, { error });
        known = error;
        await context.pause(RETRY_MS, signal).catch(() => undefined);
      }
    }
  }

  async #detach(token: number, signal: AbortSignal): Promise<void> {
    const context = this.#context;
    const { lifecycle, znode } = context;
    await this.#keepPromise(signal);
    if (token === 0) await this.#waitIfForeign(signal);
    // A standby that could not reach the old active may still be the most advanced, so the others should wait for it.
    if (this.#hasFailedToFollow) znode.update({ databaseProblem: undefined });
    this.#hasFailedToFollow = false;
    // The others wait for the position of a healthy candidate. Recovery may take long, so the step itself has no limit.
    const { timers } = context.client.lifetime;
    const overdue = timers.setTimeout(() => {
      znode.update({ databaseProblem: 'its database has not reported a position yet' });
    }, context.inspectTimeoutMs);
    let holdings: Holdings | undefined;
    let isAdoptable: boolean;
    try {
      holdings = token === 0 || !this.#isKnown ? await lifecycle.adopt?.(signal) : undefined;
      isAdoptable = holdings !== undefined;
      if (isAdoptable && token !== 0) throw new Error(UNRELATED_PRIMARY);
      // A primary that founds a group has not failed, and is in use.
      if (!isAdoptable) await lifecycle.demote({ isGraceful: token === 0 }, signal);
      holdings ??= (await lifecycle.detach?.(signal)) ?? LEVEL;
    } finally {
      timers.clearTimeout(overdue);
    }
    signal.throwIfAborted();
    this.#answer(token, holdings, isAdoptable);
    for (;;) {
      await context.pause(REPORT_INTERVAL_MS, signal);
      await context.inspect(isAdoptable ? 'primary' : 'standby', signal);
    }
  }

  #answer(token: number, holdings: Holdings, isAdoptable: boolean): void {
    const context = this.#context;
    const holding = typeof holdings === 'string' ? undefined : holdings;
    const mark = holdings === 'unknown' ? undefined : context.lifecycle.memory?.read();
    const isRestored = this.#isRestoredSince(token);
    // A candidate that is no member is never promoted by itself, and must not hold up the members either.
    const record = this.#isKnown ? context.recorded : undefined;
    const { outdated, position, stray } = holding === undefined ? {} : claimOf(holding, mark, record, isRestored);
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
      isComplete: holdings === 'complete' || undefined,
      activePosition: this.#activePosition,
      outdatedRecord: outdated ?? (isRestored ? 'the ensemble was restored from a backup' : undefined),
      condition: this.#condition?.unready === undefined ? undefined : { unready: this.#condition.unready },
    });
    // As a problem, it also keeps candidates of earlier releases from waiting for this one to take over.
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

  /** Promoting a standby of a primary that the group cannot stop would make two primaries. It keeps replicating until an operator accepts that. */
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

  async #follow(active: LastActive, source: Omit<Upstream, 'isKnown'>, signal: AbortSignal): Promise<void> {
    const context = this.#context;
    const { lifecycle, view, znode } = context;
    const joined = source.timeline;
    this.#condition = undefined;
    // An earlier process of this candidate may have detached from this active for good.
    await view.refresh({ signal });
    if (activeIn(view.state)?.token !== active.token) throw new Error(`${active.id} is no longer active`);
    const upstream = { ...source, isKnown: await this.#isDataKnown(signal) };
    if (joined !== undefined && !upstream.isKnown && (await lifecycle.origin?.(signal)) === 'primary') {
      throw new Error(UNRELATED_PRIMARY);
    }
    this.#confirming = { upstream, untilMs: Infinity };
    context.report({ role: 'joining' });
    await lifecycle.demote({ isGraceful: false }, signal);
    await lifecycle.rejoin?.(upstream, signal);
    signal.throwIfAborted();
    if (joined !== undefined) {
      const mark = context.recorded?.begun?.find(({ timeline }) => timeline === joined);
      lifecycle.memory?.write(mark ?? { timeline: joined, id: '' });
    }
    context.report({ role: 'joining', joined });
    await lifecycle.follow?.(upstream, signal);
    let last: { readonly isStreaming: boolean; readonly atMs: number } | undefined;
    let maintainedAtMs = context.nowMs - REPORT_INTERVAL_MS;
    for (let streamedAtMs = context.nowMs; context.nowMs - streamedAtMs < REJOIN_AFTER_MS;) {
      const { isStreaming = true, position } = await context.inspect('standby', signal);
      const { nowMs } = context;
      if (isStreaming) streamedAtMs = nowMs;
      if (isStreaming && last?.isStreaming !== true) context.log('info', 'following the active', { active: active.id });
      const role = isStreaming ? 'standby' : 'joining';
      const report = (): void =>
        context.report({ role, joined, position: position && reported(position), condition: this.#condition });
      // A switchover waits for this report.
      if (last?.isStreaming !== isStreaming || nowMs - last.atMs >= REPORT_INTERVAL_MS || view.state.request) {
        report();
        znode.update({ databaseProblem: undefined });
        last = { isStreaming, atMs: nowMs };
      }
      if (nowMs - maintainedAtMs >= REPORT_INTERVAL_MS) {
        maintainedAtMs = nowMs;
        this.#condition = await context.maintain('standby', signal);
        signal.throwIfAborted();
        report();
      }
      await context.pause(context.replication.inspectIntervalMs, signal);
    }
  }
}
