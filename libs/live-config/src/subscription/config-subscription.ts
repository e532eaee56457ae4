import { isCurrent } from '@corral/client/internal';
import { Backoff } from '@corral/primitives';
import { pause } from '../clock.js';
import { type ConfigClient, isConnectionLost } from '../ensemble/client-port.js';
import { ScopeReader } from '../ensemble/scope-reader.js';
import { type AckDetails, cutError } from '../layout/ack.js';
import { ackName } from '../layout/paths.js';
import type { CurrentRelease } from '../layout/current-release.js';
import type { Scope } from '../names.js';
import type { Removal } from '../store/types.js';
import type { ConfigValue } from '../values/tree.js';
import { AckWriter } from './ack-writer.js';
import { Applier } from './applier.js';
import { CatchUp } from './catch-up.js';
import { CopyKeeper } from './copy-keeper.js';
import { errorText, Listeners } from './listeners.js';
import { startRejected } from './not-ready.js';
import { isSame, Peers, type ReleaseNumbers } from './peers.js';
import { answerPreflights } from './preflight-answers.js';
import { type Choice, numbersOf, ReleaseChooser } from './release-chooser.js';
import { type CurrentReleases, type Releases, releasesFor, sameReleases } from './release-loader.js';
import { DamageTracker } from './damage-tracker.js';
import { ReloadSchedule } from './reload-schedule.js';
import { SnapshotStream } from './snapshot-stream.js';
import { SoakTimers } from './soak-timers.js';
import { chooseStale, type StaleStart } from './stale-start.js';
import { type SubscriptionSettings, subscriptionSettings } from './subscription-settings.js';
import type {
  ConfigSnapshot,
  SnapshotHandler,
  SnapshotSource,
  SnapshotValidator,
  SubscriptionFailure,
  SubscriptionOptions,
  SubscriptionView,
} from './types.js';

const RETRY_MS_MIN = 500;
const RETRY_MS_MAX = 30_000;
/** How often an instance that skipped a release looks whether the others still reject it. */
const DEFERRAL_CHECK_MS = 5000;
/** Without a reason, each abort would create an exception. */
const STARTED = 'the start is over';

/**
 * Keeps the configuration of an application current. It always shows one release whole, and the last valid one when a newer one cannot be
 * read or is rejected. `subscribe` makes one that is started and has a configuration.
 */
export class ConfigSubscription implements AsyncIterable<ConfigSnapshot>, AsyncDisposable {
  readonly #client: ConfigClient;
  readonly #settings: SubscriptionSettings;
  readonly #reader: ScopeReader;
  readonly #listeners: Listeners;
  readonly #chooser: ReleaseChooser;
  readonly #schedule: ReloadSchedule;
  readonly #acks: AckWriter | undefined;
  readonly #copies: CopyKeeper | undefined;
  readonly #applier: Applier | undefined;
  readonly #stream = new SnapshotStream();
  readonly #abort = new AbortController();
  /** Aborts when there is a first configuration, or none is wanted any more. */
  readonly #starting = new AbortController();
  readonly #staleStart: StaleStart;
  readonly #catchUp: CatchUp;
  readonly #damage: DamageTracker;
  readonly #peers: Peers | undefined;
  readonly #soaks: SoakTimers;
  readonly #isStableOnly: boolean;
  /** The releases that it skipped at its start, because other instances reject them. */
  #deferred: Releases | undefined;
  #preflight: AckDetails['preflight'];
  #currentReleases: Partial<CurrentReleases> = {};
  /** What was last taken or refused: only something else is a reason to reload. */
  #judged: Releases | undefined;
  /** A candidate that the option `apply` has found to be bad, until the release before it is in force. */
  #refused: SubscriptionFailure | undefined;
  /** What the last reload set out to take. */
  #judging: Releases | undefined;
  /** What the current snapshot was made from, unless that is the local copy. */
  #served: Releases | undefined;
  #applied = { release: 0, defaultsRelease: 0 };
  #current: ConfigSnapshot | undefined;
  #failure: SubscriptionFailure | undefined;
  #reportedDamage: string | undefined;
  readonly #backoff: Backoff;
  #stopListening: (() => void) | undefined;

  /** @deprecated Use `subscribe`. This form starts at once. */
  constructor(client: ConfigClient, options: SubscriptionOptions);
  /** @throws InvalidInputError | TooLargeError naming the option */
  constructor(client: ConfigClient, scope: Scope | string, options?: SubscriptionOptions, view?: SubscriptionView);
  constructor(
    client: ConfigClient,
    second: Scope | string | SubscriptionOptions,
    third: SubscriptionOptions = {},
    view?: SubscriptionView,
  ) {
    const isLegacy = typeof second === 'object' && 'target' in second;
    const options = isLegacy ? second : third;
    const scope = (isLegacy ? second.target : second) as Scope | string;
    const settings = subscriptionSettings(client, scope, options);
    const { scope: own, identity, ackSpreadMs: spreadMs, clock, logger, random } = settings;
    const { localCopy, keys, validators = [] } = options;
    const reader = new ScopeReader(client, options.root);
    const listeners = new Listeners(validators, clock);
    this.#client = client;
    this.#settings = settings;
    this.#backoff = new Backoff({ minMs: RETRY_MS_MIN, maxMs: RETRY_MS_MAX }, random);
    this.#reader = reader;
    this.#damage = new DamageTracker(logger);
    this.#catchUp = new CatchUp(clock, () => this.caughtUp());
    this.#listeners = listeners;
    const { acks } = reader.paths(own);
    const { signal } = this.#abort;
    const peers = view === undefined ? new Peers(client, acks, { ...own, ...identity }, signal) : undefined;
    const masksSecrets = view?.masksSecrets ?? false;
    this.#peers = peers;
    this.#applier = options.apply && new Applier(options.apply);
    if (this.#applier !== undefined) {
      listeners.addValidator((next) => (this.#isRefused(next) ? [{ path: '', message: this.#refused!.error }] : []));
    }
    this.#isStableOnly = view?.isStableOnly ?? false;
    this.#soaks = new SoakTimers(clock, () => this.#report());
    this.#chooser = new ReleaseChooser({ reader, scope: own, keys, listeners, peers, masksSecrets, signal });
    this.#staleStart = {
      ...{ root: reader.root, scope: own, keys, listeners, masksSecrets, signal: this.#starting.signal },
      identity: this.#isStableOnly ? undefined : identity,
      consultsPeers: peers !== undefined,
    };
    this.#schedule = new ReloadSchedule(() => this.#inTurn(() => this.#reload()), settings.debounceMs, clock);
    const name = ackName(own.profiles, identity.instanceId);
    if (settings.acknowledge) this.#acks = new AckWriter({ client, acks, name, spreadMs, clock, random, logger });
    if (localCopy !== undefined) this.#copies = new CopyKeeper({ options: localCopy, scope: own, keys, clock, logger });
    if (isLegacy) this.start();
  }

  /** Starts to follow the releases. Call it once. */
  start(): this {
    const { scope } = this.#settings;
    this.#copies?.startTimer(() => void this.#useLocalCopy());
    this.#acks?.start();
    void this.#useReadOnlyMember();
    void this.#follow({ namespace: scope.namespace }, 'defaults');
    void this.#follow(scope, 'own');
    if (this.#acks !== undefined) void this.#answerPreflights();
    this.#stopListening = this.#client.onState((state) => {
      this.#catchUp.stateChanged(state);
      if (state === 'closed') void this.close();
    });
    return this;
  }

  /** Resolves with the first snapshot, from the ensemble or, when that is away, from the local copy. Rejects when aborted or closed. */
  ready(call: { readonly signal?: AbortSignal | undefined } = {}): Promise<ConfigSnapshot> {
    return this.#stream.first(call.signal);
  }

  /** As `ready`, but does not wait for a better release when none is acceptable. @throws ConfigNotReadyError */
  started(call: { readonly signal?: AbortSignal | undefined } = {}): Promise<ConfigSnapshot> {
    return this.#stream.first(call.signal, true);
  }

  /** The newest valid release. @throws Error before `ready` */
  get current(): ConfigSnapshot {
    if (this.#current === undefined) throw new Error('there is no configuration yet: await ready() first');
    return this.#current;
  }

  /** The value at a dotted path now. @throws Error before `ready` */
  get<T extends ConfigValue = ConfigValue>(path: string): T | undefined {
    return this.current.get<T>(path);
  }

  /** Whether what is shown may be out of date: it is a copy, there is no connection to a quorum, or the ensemble has lost the configuration. */
  get isStale(): boolean {
    const isCutOff = !isCurrent(this.#client.state) || this.#catchUp.isBehind;
    return this.#current?.source !== 'ensemble' || isCutOff || this.#damage.isLost;
  }

  /** Which znode of the configuration is damaged, and how. The last state stays; nothing when all is well. */
  get damage(): string | undefined {
    return this.#damage.message;
  }

  /** The newest release that was not taken, and why; nothing when the newest was taken. */
  get lastFailure(): SubscriptionFailure | undefined {
    return this.#failure;
  }

  /** Set while the application's configuration is removed on purpose: only the defaults of the namespace are left. */
  get removal(): Removal | undefined {
    return this.#currentReleases.own?.removal;
  }

  /** How this subscriber is known. */
  get instanceId(): string {
    return this.#settings.identity.instanceId;
  }

  /** Calls the handler after each change, not with the present snapshot. Returns a function that removes the handler. */
  onChange(handler: SnapshotHandler): () => void {
    return this.#listeners.addHandler(handler);
  }

  /** @deprecated Use the option `validators`. */
  addValidator(validator: SnapshotValidator): () => void {
    return this.#listeners.addValidator(validator);
  }

  /** @deprecated Use `current.source`. */
  get source(): SnapshotSource | undefined {
    return this.#current?.source;
  }

  /** The current snapshot, then each new one; a slow loop skips to the newest. Ends when closed or aborted. */
  snapshots(call: { readonly signal?: AbortSignal | undefined } = {}): AsyncGenerator<ConfigSnapshot, void, void> {
    return this.#stream.iterate(call.signal);
  }

  [Symbol.asyncIterator](): AsyncGenerator<ConfigSnapshot, void, void> {
    return this.snapshots();
  }

  /** Resolves when the releases that the client reads now are shown, or were refused: those that it made itself, too. */
  async caughtUp(): Promise<void> {
    const { namespace, application } = this.#settings.scope;
    for (const which of ['defaults', 'own'] as const) {
      const scope = which === 'own' ? { namespace, application } : { namespace };
      const read = await this.#reader.current(scope, this.#abort.signal);
      this.#currentReleaseRead(
        which,
        this.#damage.check(which, this.#reader.paths(scope).current, read, this.#currentReleases[which]),
      );
    }
    await this.#schedule.settled();
  }

  /**
   * Rejects the current release after all, if it is still being rolled out, and resolves when the one before it has been applied. Does
   * nothing otherwise, or without the option `apply`.
   */
  async rejectCandidate(error: string): Promise<void> {
    const { defaults, own } = this.#currentReleases;
    const { defaultsRelease, release } = this.#applied;
    const isCandidate = own?.rollout?.state.release === release || defaults?.rollout?.state.release === defaultsRelease;
    if (this.#applier === undefined || !isCandidate || this.isStale || this.#refused !== undefined) return;
    this.#refused = { ...this.#applied, error };
    this.#judged = this.#served = undefined;
    // The stage must not end while the release before is being applied.
    this.#followSoaks();
    this.#report();
    this.#schedule.want();
    await this.#schedule.settled();
  }

  /** Stops following, as when the client is closed. The last snapshot stays readable. */
  async close(): Promise<void> {
    this.#stopListening?.();
    this.#abort.abort();
    this.#starting.abort(STARTED);
    this.#schedule.close();
    this.#soaks.close();
    this.#copies?.stopTimer();
    this.#stream.close();
    await this.#acks?.close();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  /** Follows one current release for good. The client re-arms the watch and reads again after every loss. */
  async #follow(scope: Scope, which: keyof CurrentReleases): Promise<void> {
    const { current } = this.#reader.paths(scope);
    const { signal } = this.#abort;
    while (!signal.aborted) {
      try {
        for await (const znode of this.#client.watchData(current, { signal })) {
          const read = await this.#reader.pointerIn(scope, znode, signal);
          this.#currentReleaseRead(which, this.#damage.check(which, current, read, this.#currentReleases[which]));
        }
        return;
      } catch (error) {
        if (signal.aborted || this.#client.state === 'closed') return;
        const isLost = isConnectionLost(error);
        if (!isLost) this.#failToRead({ release: 0, defaultsRelease: 0 }, error);
        await pause(this.#settings.clock, isLost ? RETRY_MS_MIN : RETRY_MS_MAX, signal);
      }
    }
  }

  /** Nothing was read when the ensemble has lost what this subscriber follows. */
  #currentReleaseRead(which: keyof CurrentReleases, current: CurrentRelease | undefined): void {
    const { message } = this.#damage;
    if (message !== this.#reportedDamage) this.#report();
    this.#reportedDamage = message;
    if (current === undefined) {
      if (this.#current === undefined) void this.#useLocalCopy();
      return;
    }
    this.#currentReleases = { ...this.#currentReleases, [which]: current };
    const { defaults, own } = this.#currentReleases;
    if (defaults === undefined || own === undefined) return;
    this.#followSoaks();
    const wanted = this.#releasesFor({ defaults, own });
    if (sameReleases(this.#judged, wanted)) return;
    if (!sameReleases(this.#judging, wanted)) this.#applier?.supersede();
    this.#schedule.want();
  }

  #releasesFor(current: CurrentReleases): Releases {
    return releasesFor(current, this.#isStableOnly ? undefined : this.#settings.identity);
  }

  #followSoaks(): void {
    if (this.#acks === undefined || this.#abort.signal.aborted) return;
    const running = { defaults: this.#applied.defaultsRelease, own: this.#applied.release };
    for (const which of ['defaults', 'own'] as const) {
      const state = this.#currentReleases[which]?.rollout?.state;
      const isRunning = state?.release === running[which] && !this.#isRefused(this.#applied);
      this.#soaks.follow(which, isRunning ? state : undefined);
    }
  }

  #answerPreflights(): Promise<void> {
    return answerPreflights({
      ...this.#settings,
      client: this.#client,
      reader: this.#reader,
      signal: this.#abort.signal,
      validate: (state) => this.#chooser.snapshot(state, { source: 'ensemble' }),
      answer: (id, error) => {
        this.#preflight = { id, error: error && cutError(error) };
        // A first report would make an instance known that has not chosen its release yet.
        if (this.#judged !== undefined) this.#report();
      },
    });
  }

  async #reload(): Promise<void> {
    const { defaults, own } = this.#currentReleases;
    if (defaults === undefined || own === undefined) return;
    const releases = this.#releasesFor({ defaults, own });
    this.#judging = releases;
    if (sameReleases(this.#judged, releases)) return;
    if (sameReleases(this.#served, releases)) return this.#keep(releases);
    let choice: Choice;
    try {
      const hasNothingToKeep = this.#current?.source !== 'ensemble' || this.#isRefused(this.#current);
      choice = await this.#chooser.choose({ defaults, own }, releases, hasNothingToKeep);
    } catch (error) {
      if (this.#abort.signal.aborted) return;
      this.#failToRead(numbersOf(releases), error);
      this.#schedule.retryAfter(this.#backoff.nextDelayMs());
      return;
    }
    if (this.#abort.signal.aborted) return;
    this.#backoff.reset();
    this.#judged = releases;
    const { accepted, rejections } = choice;
    const [rejected] = rejections;
    this.#deferred = choice.isDeferring && releases;
    if (choice.isDeferring) void this.#defer(releases);
    if (accepted !== undefined) {
      if (rejected !== undefined) this.#logRejected(rejected, accepted.snapshot);
      if (this.#applier !== undefined && !(await this.#apply(this.#applier, accepted.snapshot, rejections))) return;
      const isTaken = await this.#take(accepted.snapshot, rejected);
      if (this.#current === accepted.snapshot) this.#served = accepted.releases;
      if (isTaken) await this.#copies?.save(accepted.state, this.#settings.clock.nowMs());
    } else if (rejected !== undefined) {
      this.#fail(rejected, rejected.error);
      if (this.#current === undefined) void this.#endStart(rejections, releases);
    }
  }

  #isRefused(numbers: ReleaseNumbers): boolean {
    return this.#refused !== undefined && isSame(numbers, this.#refused);
  }

  #inTurn(change: () => Promise<void>): Promise<void> {
    return this.#applier === undefined ? change() : this.#applier.inTurn(change);
  }

  /** Resolves with whether the snapshot is in effect. `rejections` are those of newer releases. */
  async #apply(applier: Applier, snapshot: ConfigSnapshot, rejections: Choice['rejections']): Promise<boolean> {
    const judged = this.#judged!;
    this.#copies?.stopTimer();
    const outcome = await applier.apply(snapshot);
    if (outcome.kind === 'applied') this.#refused = undefined;
    if (outcome.kind === 'applied' || this.#abort.signal.aborted) return outcome.kind === 'applied';
    if (outcome.kind === 'failed') {
      const failure = { release: snapshot.release, defaultsRelease: snapshot.defaultsRelease, error: outcome.error };
      const [newest = failure] = rejections;
      this.#fail(newest, newest.error);
      if (this.#current !== undefined) return false;
      if (!snapshot.isCandidate || rejections.length > 0) {
        void this.#endStart([...rejections, failure], judged);
        return false;
      }
      // A canary that cannot start on the candidate is judged again, and so gets the stable release.
      this.#refused = failure;
    }
    this.#judged = undefined;
    this.#schedule.want();
    return false;
  }

  /** What it rejected was withdrawn. It never left these releases, so there is no change to handle. */
  #keep(releases: Releases): void {
    this.#judged = releases;
    this.#deferred = undefined;
    this.#failure = undefined;
    this.#report();
  }

  /** Tries skipped releases, as an ordinary change, once an instance runs them or those that rejected them are gone. */
  async #defer(releases: Releases): Promise<void> {
    const { signal } = this.#abort;
    const isDeferred = (): boolean => this.#deferred === releases && !signal.aborted;
    while (isDeferred()) {
      await pause(this.#settings.clock, DEFERRAL_CHECK_MS, signal);
      if (!isDeferred() || (await this.#peers?.isStillRejected(numbersOf(releases)).catch(() => true))) continue;
      if (!isDeferred()) return;
      this.#judged = undefined;
      this.#schedule.want();
      return;
    }
  }

  /** No release is acceptable. The local copy may be; and a follower that lags may not have the release yet that is. */
  async #endStart(rejections: Choice['rejections'], judged: Releases): Promise<void> {
    await this.#useLocalCopy();
    await this.#reader.sync(this.#settings.scope, this.#abort.signal).catch(() => undefined);
    await this.caughtUp().catch(() => undefined);
    const isOver = this.#current === undefined && this.#judged === judged;
    if (isOver) this.#stream.fail(startRejected(this.#settings.scope, rejections));
  }

  /**
   * Shows a snapshot, calls the handlers, and reports. `rejected` is the newer release that was not taken instead. Returns false if a
   * handler failed and the previous snapshot is in force again.
   */
  async #take(snapshot: ConfigSnapshot, rejected?: SubscriptionFailure): Promise<boolean> {
    const previous = this.#current;
    const numbers = { release: snapshot.release, defaultsRelease: snapshot.defaultsRelease };
    this.#copies?.stopTimer();
    this.#starting.abort(STARTED);
    this.#current = snapshot;
    // There is nothing to return to from the first snapshot, so it is served whatever the handlers say.
    if (previous === undefined) this.#show(snapshot, rejected);
    const error = await this.#listeners.tell(snapshot, previous);
    if (error !== undefined && previous !== undefined) {
      this.#current = previous;
      // Also the handler that failed: it may have done half of its work.
      const again = await this.#listeners.tell(previous, snapshot);
      const restoring =
        again === undefined || again === error ? '' : `; restoring release ${previous.release} failed too: ${again}`;
      this.#fail(numbers, `a handler failed: ${error}${restoring}`);
      return false;
    }
    // The ensemble may have answered while the handlers of the local copy ran.
    if (this.#current !== snapshot) return false;
    if (previous !== undefined) this.#show(snapshot, rejected);
    if (error !== undefined) this.#fail(numbers, `a handler failed: ${error}`);
    else if (snapshot.source === 'ensemble') this.#report();
    return error === undefined;
  }

  #show(snapshot: ConfigSnapshot, rejected: SubscriptionFailure | undefined): void {
    this.#applied = { release: snapshot.release, defaultsRelease: snapshot.defaultsRelease };
    this.#failure = rejected;
    this.#stream.push(snapshot);
    this.#followSoaks();
  }

  #failToRead(numbers: Omit<SubscriptionFailure, 'error'>, cause: unknown): void {
    this.#fail(numbers, cause);
    if (this.#current === undefined) void this.#useLocalCopy();
  }

  #fail({ release, defaultsRelease }: Omit<SubscriptionFailure, 'error'>, cause: unknown): void {
    this.#failure = { release, defaultsRelease, error: errorText(cause) };
    this.#logRejected(this.#failure, this.#current);
    this.#report();
  }

  #logRejected(rejected: SubscriptionFailure, running: ConfigSnapshot | undefined): void {
    this.#settings.logger('warn', 'rejected configuration release', { ...rejected, running: running?.release });
  }

  #report(): void {
    const { message } = this.#damage;
    const failed = this.#failure ?? (message === undefined ? undefined : { ...this.#applied, error: message });
    const { soaked } = this.#soaks;
    const details = {
      isServing: this.#current !== undefined,
      isDeferring: this.#deferred && true,
      soaked: soaked.length === 0 ? undefined : soaked,
      preflight: this.#preflight,
    };
    this.#acks?.report({ ...this.#applied, labels: this.#settings.identity.labels, failed, details });
  }

  #useLocalCopy(): Promise<void> {
    return this.#inTurn(() => this.#takeLocalCopy());
  }

  async #takeLocalCopy(): Promise<void> {
    const copy = await this.#copies?.load();
    if (copy === undefined || this.#current !== undefined || this.#abort.signal.aborted) return;
    try {
      const snapshot = await this.#chooser.snapshot(copy.state, { source: 'local-copy', savedAtMs: copy.savedAtMs });
      await this.#startOn(snapshot);
    } catch (error) {
      this.#settings.logger('warn', 'rejected local copy of the configuration', { error: errorText(error) });
    }
  }

  async #useReadOnlyMember(): Promise<void> {
    try {
      const snapshot = await chooseStale(this.#client, this.#staleStart);
      if (snapshot === undefined) return;
      // This process may have seen a newer release at another member.
      const { defaults, own } = (await this.#copies?.load())?.state ?? {};
      const isOlder = snapshot.release < (own?.release ?? 0) || snapshot.defaultsRelease < (defaults?.release ?? 0);
      if (isOlder) await this.#useLocalCopy();
      await this.#inTurn(() => this.#startOn(snapshot));
    } catch (error) {
      this.#settings.logger('warn', 'failed to start from a read-only member', { error: errorText(error) });
    }
  }

  /** Takes a stale snapshot as the first one, unless there is one by now. @throws Error if it cannot be applied */
  async #startOn(snapshot: ConfigSnapshot): Promise<void> {
    if (this.#current !== undefined || this.#abort.signal.aborted) return;
    const outcome = this.#applier && (await this.#applier.apply(snapshot));
    if (outcome?.kind === 'failed') throw new Error(outcome.error);
    if (outcome?.kind === 'superseded') return;
    await this.#take(snapshot, this.#failure);
    // The rejection that led here was reported as that of an instance without any release.
    if (outcome !== undefined && this.#judged !== undefined) this.#report();
  }
}
