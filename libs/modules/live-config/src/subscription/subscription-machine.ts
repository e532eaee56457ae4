/**
 * A running program must follow its configuration although releases may come faster than it can apply them, may be unacceptable to it, or
 * may be unreachable at its start. One state machine has the rules for all of that, so that they are the same over a session and through
 * a platform. It validates and applies one release at a time, skips to the newest, keeps the last good one when a newer one is rejected,
 * and starts from the local copy when its source has nothing to offer.
 *
 * `state.ts` has the states and their transitions, and `subscription-reporter.ts` holds the state and reports it. This file has the way of
 * a release: `changed` schedules `#reload`, which has the source choose and validate; `#accept` then puts the choice into effect, through
 * `#apply` and `#take`. A `ReleaseSource` says what to run and stores the reports: `following/ensemble-source.ts` with znodes, and
 * `PlatformSource` of `@corral/api` over HTTP. Both offer the earlier releases to a start that rejects the newest. `choosing/` decides which
 * release this instance takes, `applying/` calls the program's validators and handlers, `reporting/` writes the acknowledgements, and
 * `snapshots/` builds what the program reads and its local copy.
 */
import { Backoff, messageOf } from '@corral/primitives';
import { pauseUnlessAborted } from '@corral/timing';
import { isDeepStrictEqual } from 'node:util';
import { NO_RELEASE, rejectionFor, type ReleaseNumbers } from '../records/acknowledgement.js';
import type { SubscriptionFailure } from '../records/types.js';
import { Applier } from './applying/applier.js';
import { SubscriberCallbacks } from './applying/subscriber-callbacks.js';
import { ReloadSchedule } from './following/reload-schedule.js';
import { startRejected } from './not-ready.js';
import type { Choice, ReleaseSource, Subscriber } from './release-source.js';
import { CopyKeeper } from './snapshots/copy-keeper.js';
import { SnapshotStream } from './snapshots/snapshot-stream.js';
import { effectiveSnapshot } from './snapshots/snapshot.js';
import { RETRY_LIMITS, SubscriptionReporter } from './subscription-reporter.js';
import type { SubscriptionSettings } from './subscription-settings.js';
import type { CloseOptions, ConfigSnapshot } from './types.js';

const LOCAL_COPY_AFTER_MS = 3000;
/** How often an instance that skipped a release looks whether the others still reject it. */
const DEFERRAL_CHECK_MS = 5000;
/** How often the key file is looked at while a release is rejected. */
const KEY_CHECK_MS = 2000;
/** Without a reason, each abort would create an exception. */
const STARTED = 'the start is over';

type Call = { readonly signal?: AbortSignal | undefined };

/** Validates and applies the releases that a source offers, and reports each outcome to it. */
export class SubscriptionMachine<Releases, Source extends ReleaseSource<Releases> = ReleaseSource<Releases>>
  extends SubscriptionReporter<Releases>
  implements Subscriber, AsyncDisposable
{
  readonly source: Source;
  readonly listeners: SubscriberCallbacks;
  readonly stream = new SnapshotStream();
  readonly #schedule: ReloadSchedule;
  readonly #copy: CopyKeeper | undefined;
  readonly #applier: Applier | undefined;
  readonly #backoff: Backoff;
  readonly #starting = new AbortController();
  /** What the last reload set out to take. */
  #judging: Releases | undefined;
  #cancelCopyTimer: (() => void) | undefined;
  #closed: Promise<void> | undefined;

  constructor(settings: SubscriptionSettings, createSource: (subscriber: Subscriber) => Source) {
    super(settings);
    const { apply, clock, localCopy } = settings;
    this.#backoff = new Backoff(RETRY_LIMITS, settings.random);
    this.#schedule = new ReloadSchedule(() => this.#inTurn(() => this.#reload()), settings.debounceMs, clock);
    this.listeners = new SubscriberCallbacks(
      settings.validators,
      clock,
      (text, snapshot) => this.conceal(text, snapshot),
      settings.callbackMsMax,
    );
    this.#applier = apply && new Applier(apply);
    if (apply !== undefined) {
      this.listeners.addValidator((next) =>
        this.isRefused(next) ? [{ path: '', message: this.state.refused!.error }] : [],
      );
    }
    this.#copy =
      localCopy &&
      new CopyKeeper(localCopy, settings, {
        closed: this.closed,
        isProven: () => this.state.health !== 'starting' && this.reservations.isRestartPending !== true,
        isRefused: (numbers) => this.isRefused(numbers),
        stable: () => this.source.stable(),
      });
    this.source = createSource(this);
  }

  get isStale(): boolean {
    return this.current?.source !== 'ensemble' || this.source.isStale;
  }

  get outage(): string | undefined {
    return this.source.outage;
  }

  get starting(): AbortSignal {
    return this.#starting.signal;
  }

  start(): this {
    const { clock, localCopy } = this.settings;
    this.#cancelCopyTimer =
      localCopy && clock.after(localCopy.afterMs ?? LOCAL_COPY_AFTER_MS, () => void this.#useLocalCopy());
    this.source.start();
    return this;
  }

  started(call: Call = {}): Promise<ConfigSnapshot> {
    return this.stream.first(call.signal, true);
  }

  snapshots(call: Call = {}): AsyncGenerator<ConfigSnapshot, void, void> {
    return this.stream.iterate(call.signal);
  }

  async rejectCandidate(reason: string): Promise<void> {
    const [inForce, snapshot] = [this.inForce, this.current!];
    const mayReject = (): boolean => this.inForce === inForce && !this.isStale && this.state.refused === undefined;
    if (this.#applier === undefined || inForce === undefined || !mayReject()) return;
    if (!(await this.source.isCandidate(inForce.numbers))) return;
    const error = await this.conceal(reason, snapshot);
    if (!mayReject()) return;
    this.dispatch({ kind: 'harmed', numbers: inForce.numbers });
    this.dispatch({ kind: 'refused', failure: { ...inForce.numbers, error } });
    // The stage must not end while the release before is being applied.
    this.source.report();
    this.#schedule.want();
    await this.#schedule.settled();
  }

  override setHealthy(isHealthy: boolean): void {
    const wasStarting = this.state.health === 'starting';
    super.setHealthy(isHealthy);
    if (wasStarting && this.state.health !== 'starting') this.#copy?.reconsider();
  }

  /** Offers the wanted release to the option `apply` again, after that could apply only a part of it. */
  applyAgain(): void {
    this.dispatch({ kind: 'served', releases: undefined });
    this.#judgeAgain();
  }

  retry(): void {
    if (this.state.verdict.name === 'invalid') this.#judgeAgain();
  }

  close({ isFailure = false }: CloseOptions = {}): Promise<void> {
    return (this.#closed ??= this.#close(isFailure ? 'lost' : 'left'));
  }

  async #close(ending: 'left' | 'lost'): Promise<void> {
    this.closing.abort();
    this.#starting.abort(STARTED);
    this.#schedule.close();
    this.#cancelCopyTimer?.();
    this.stream.close();
    await (this.flags === undefined
      ? this.source.close(ending)
      : Promise.all([this.source.close(ending), this.flags.close()]));
    await this.#copy?.close();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  changed(): void {
    const { source } = this;
    const { wanted } = source;
    this.#copy?.reconsider();
    if (wanted === undefined || this.#isJudged(wanted)) return;
    if (!source.isSame(this.#judging, wanted))
      this.#applier?.supersede(this.#judging && source.numbersOf(this.#judging), source.numbersOf(wanted));
    this.#schedule.want();
  }

  unreadable(cause?: unknown, { defaultsRelease, release }: ReleaseNumbers = NO_RELEASE): void {
    if (cause !== undefined) this.fail({ release, defaultsRelease, ...rejectionFor(cause) });
    if (this.current === undefined) void this.#useLocalCopy();
  }

  denied(error: Error): void {
    this.#cancelCopyTimer?.();
    this.stream.fail(error);
  }

  async offerStale(snapshot: ConfigSnapshot): Promise<void> {
    // This process may have seen a newer release at another member.
    const state = (await this.#copy?.read())?.state;
    const saved =
      state && 'own' in state ? { release: state.own.release, defaultsRelease: state.defaults.release } : state;
    if (saved && (snapshot.release < saved.release || snapshot.defaultsRelease < saved.defaultsRelease)) {
      await this.#useLocalCopy();
    }
    await this.#inTurn(() => this.#startOn(snapshot));
  }

  settled(): Promise<void> {
    return this.#schedule.settled();
  }

  #judgeAgain(): void {
    this.dispatch({ kind: 'reopened' });
    this.#schedule.want();
  }

  async #reload(): Promise<void> {
    const { source } = this;
    const releases = source.wanted;
    if (releases === undefined) return;
    this.#judging = releases;
    if (this.#isJudged(releases)) return;
    if (source.isSame(this.state.served, releases)) {
      this.dispatch({ kind: 'kept', releases });
      return source.report();
    }
    const keyStamp = this.settings.keys?.fileStamp;
    let choice: Choice<Releases>;
    try {
      const { current } = this;
      const hasNothingToKeep = current?.source !== 'ensemble' || this.isRefused(current);
      choice = await source.choose(releases, hasNothingToKeep);
    } catch (error) {
      if (this.closed.aborted) return;
      this.unreadable(error, source.numbersOf(releases));
      this.#schedule.retryAfter(this.#backoff.nextDelayMs());
      return;
    }
    if (this.closed.aborted) return;
    this.#backoff.reset();
    const { accepted, isRetriable, isSkipOver, isStillRejected, rejections } = choice;
    const [rejected] = rejections;
    const isInvalid = rejected !== undefined && isRetriable !== false && !this.isRefused(rejected);
    this.dispatch({ kind: 'judged', verdict: { name: isInvalid ? 'invalid' : 'settled', releases, isSkipOver } });
    // The rollout may have ended during the choice.
    if (!this.#isJudged(releases)) this.#schedule.want();
    if (isInvalid && keyStamp !== undefined) void this.#retryWithNewKeys(keyStamp);
    // A retry that fails as before is no news.
    if (accepted === undefined && this.current !== undefined && isDeepStrictEqual(rejected, this.state.failure)) return;
    this.dispatch({ kind: 'deferred', releases: isStillRejected && releases });
    if (isStillRejected) void this.#defer(releases, isStillRejected);
    if (accepted !== undefined) return this.#accept(accepted, rejections);
    if (rejected === undefined) return;
    this.fail(rejected);
    if (this.current === undefined) void this.#endStart(rejections, releases);
  }

  /** Puts the chosen releases into effect. `rejections` are those of newer releases. */
  async #accept(
    { releases, snapshot, state }: NonNullable<Choice<Releases>['accepted']>,
    rejections: readonly SubscriptionFailure[],
  ): Promise<void> {
    const [rejected] = rejections;
    if (rejected !== undefined) this.logRejected(rejected, snapshot);
    this.requests.releaseChosen(snapshot);
    if (this.#applier !== undefined && !(await this.#apply(this.#applier, snapshot, rejections))) return;
    const isTaken = await this.#take(snapshot, rejected);
    if (this.current === snapshot) this.dispatch({ kind: 'served', releases });
    // A program may ignore a bad file at a reload, and fail on it at its next start. For one that never gives evidence, the
    // release that was delivered last is the best that is known.
    if (!isTaken || (this.inForce!.isUnconfirmed && this.state.hasConfirmed)) return;
    await this.#copy?.keep({ state, numbers: snapshot, isFallback: rejected !== undefined });
  }

  #isJudged(releases: Releases): boolean {
    const { verdict } = this.state;
    return this.source.isSame(verdict.releases, releases) && verdict.isSkipOver?.() !== true;
  }

  #inTurn(change: () => Promise<void>): Promise<void> {
    return this.#applier === undefined ? change() : this.#applier.inTurn(change);
  }

  /** Resolves with whether the snapshot is in effect. `rejections` are those of newer releases. */
  async #apply(
    applier: Applier,
    snapshot: ConfigSnapshot,
    rejections: readonly SubscriptionFailure[],
  ): Promise<boolean> {
    const judged = this.state.verdict.releases!;
    this.#cancelCopyTimer?.();
    this.dispatch({ kind: 'apply-began', snapshot });
    void this.reportCanaryRestart();
    const outcome = await applier.apply(snapshot);
    this.dispatch({ kind: 'apply-ended', isApplied: outcome.kind === 'applied' });
    if (outcome.kind === 'applied' || this.closed.aborted) return outcome.kind === 'applied';
    if (outcome.kind === 'failed') {
      const error = await this.conceal(outcome.error, snapshot);
      const failure = { release: snapshot.release, defaultsRelease: snapshot.defaultsRelease, error };
      const [newest = failure] = rejections;
      if (rejections.length === 0) this.dispatch({ kind: 'harmed', numbers: failure });
      this.fail(newest);
      if (this.current !== undefined) return false;
      if (rejections.length > 0 || !(snapshot.isCandidate || (await this.source.isCandidate(snapshot)))) {
        void this.#endStart([...rejections, failure], judged);
        return false;
      }
      // A canary that cannot start on the candidate is judged again, and so gets the stable release.
      this.dispatch({ kind: 'refused', failure });
    }
    this.#judgeAgain();
    return false;
  }

  /** Tries skipped releases, as an ordinary change, once an instance runs them or those that rejected them are gone. */
  async #defer(releases: Releases, isStillRejected: () => Promise<boolean>): Promise<void> {
    const signal = this.closed;
    const isDeferred = (): boolean => this.state.deferred === releases && !signal.aborted;
    while (isDeferred()) {
      await pauseUnlessAborted(this.settings.clock, DEFERRAL_CHECK_MS, signal);
      if (!isDeferred() || (await isStillRejected().catch(() => true))) continue;
      if (isDeferred()) this.#judgeAgain();
      return;
    }
  }

  /** A release may arrive before its key does. */
  async #retryWithNewKeys(stamp: string): Promise<void> {
    const { clock, keys } = this.settings;
    const signal = this.closed;
    const { verdict } = this.state;
    while (this.state.verdict === verdict && !signal.aborted) {
      if (keys?.fileStamp !== stamp) return this.retry();
      await pauseUnlessAborted(clock, KEY_CHECK_MS, signal);
    }
  }

  /** No release is acceptable. The local copy may be; and a source that lags may not have the release yet that is. */
  async #endStart(rejections: readonly SubscriptionFailure[], judged: Releases): Promise<void> {
    await this.#useLocalCopy();
    await this.source.sync?.().catch(() => undefined);
    await this.settled();
    const isOver = this.current === undefined && this.state.verdict.releases === judged;
    if (isOver) this.stream.fail(startRejected(this.settings.scope, rejections));
  }

  /**
   * Shows a snapshot, calls the handlers, and reports. `rejected` is the newer release that was not taken instead. Returns false if a
   * handler failed and the previous snapshot is in force again.
   */
  async #take(snapshot: ConfigSnapshot, rejected?: SubscriptionFailure): Promise<boolean> {
    const previous = this.current;
    const numbers = { release: snapshot.release, defaultsRelease: snapshot.defaultsRelease };
    this.#cancelCopyTimer?.();
    this.#starting.abort(STARTED);
    // There is nothing to return to from the first snapshot, so it is served whatever the handlers say.
    if (previous === undefined) this.#show(snapshot, rejected);
    else this.dispatch({ kind: 'notify-began', snapshot });
    const error = await this.listeners.tell(snapshot, previous);
    if (error !== undefined) this.dispatch({ kind: 'harmed', numbers });
    if (error !== undefined && previous !== undefined) {
      this.dispatch({ kind: 'notify-failed' });
      // Also the handler that failed: it may have done half of its work.
      const again = await this.listeners.tell(previous, snapshot);
      const restoring =
        again === undefined || again === error ? '' : `; restoring release ${previous.release} failed too: ${again}`;
      this.fail({
        ...numbers,
        error: `a handler failed: ${await this.conceal(error + restoring, snapshot, previous)}`,
      });
      return false;
    }
    // The source may have answered while the handlers of the local copy ran.
    if (this.current !== snapshot) return false;
    if (previous !== undefined) this.#show(snapshot, rejected);
    if (error !== undefined)
      this.fail({ ...numbers, error: `a handler failed: ${await this.conceal(error, snapshot)}` });
    else if (snapshot.source === 'ensemble') this.source.report();
    return error === undefined;
  }

  #show(snapshot: ConfigSnapshot, rejected: SubscriptionFailure | undefined): void {
    const isUnconfirmed = this.#applier?.isUnconfirmed(snapshot) === true;
    const hasRunPrevious = this.reservations.restartReason === undefined;
    this.dispatch({ kind: 'shown', snapshot, rejected, isUnconfirmed, hasRunPrevious });
    this.requests.releaseChanged();
    this.stream.push(snapshot);
  }

  #useLocalCopy(): Promise<void> {
    return this.#inTurn(() => this.#takeLocalCopy());
  }

  async #takeLocalCopy(): Promise<void> {
    const copy = await this.#copy?.read();
    if (copy === undefined || this.current !== undefined || this.closed.aborted) return;
    try {
      const { savedAtMs, state } = copy;
      const origin = { source: 'local-copy', savedAtMs } as const;
      const snapshot = 'own' in state ? await this.source.open(state, origin) : effectiveSnapshot(state, origin);
      const refusal = await this.listeners.refusal(snapshot);
      if (refusal !== undefined) throw new Error(refusal);
      await this.#startOn(snapshot);
    } catch (error) {
      this.settings.logger('warn', 'rejected local copy of the configuration', { error: messageOf(error) });
    }
  }

  /** Takes a stale snapshot as the first one, unless there is one by now. @throws Error if it cannot be applied */
  async #startOn(snapshot: ConfigSnapshot): Promise<void> {
    if (this.current !== undefined || this.closed.aborted) return;
    const outcome = this.#applier && (await this.#applier.apply(snapshot));
    if (outcome?.kind === 'failed') throw new Error(await this.conceal(outcome.error, snapshot));
    if (outcome?.kind === 'superseded') return;
    await this.#take(snapshot, this.state.failure);
    // The rejection that led here was reported as that of an instance without any release.
    if (outcome !== undefined) this.reportIfJudged();
  }
}
