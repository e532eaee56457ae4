import { isConnected } from '@corral/client';
import { isCurrent } from '@corral/client/internal';
import { ErrorCode } from '@corral/model';
import { messageOf } from '@corral/primitives';
import { pauseUnlessAborted } from '@corral/timing';
import { type AckDetails, cutError } from '../../records/ack.js';
import { NO_RELEASE, type ReleaseNumbers, toDetails } from '../../records/acknowledgement.js';
import { PROGRAM } from '../../records/release-watch.js';
import { ackName } from '../../records/paths.js';
import type { InstanceIdentity } from '../../records/rollout-spec.js';
import type { Removal } from '../../records/types.js';
import { countQuestionsOf, type Level, soakOf, trialKey, trialsOf } from '../../rollout/trials.js';
import { maskSecrets } from '../../values/encryption/mask-secrets.js';
import type { FlagCount } from '../../values/flags/types.js';
import type { Declaration } from '../../values/keys/declaration.js';
import type { Scope } from '../../values/names.js';
import { type ConfigClient, hasCode, isConnectionLost, unlessDenied } from '../../znodes/client-port.js';
import { storeDeclaration } from '../../znodes/declaration-store.js';
import { storeFlagCounts } from '../../znodes/flag-use-store.js';
import { type CurrentZnode, ScopeReader } from '../../znodes/scope-reader.js';
import { CanaryOffer } from '../choosing/canary-offer.js';
import { Peers } from '../choosing/peers.js';
import { numbersOf, ReleaseChooser } from '../choosing/release-chooser.js';
import { type CurrentReleases, type Releases, releasesFor, sameReleases } from '../choosing/release-loader.js';
import { chooseStale } from '../choosing/stale-start.js';
import type { Choice, ReleaseSource, Subscriber } from '../release-source.js';
import { AckWriter } from '../reporting/ack-writer.js';
import { secretsOf } from '../reporting/conceal.js';
import { OwnEnding } from '../reporting/own-ending.js';
import { answerPreflights } from '../reporting/preflight-answers.js';
import { SoakTimers } from '../reporting/soak-timers.js';
import type { Origin, SubscriberState } from '../snapshots/snapshot.js';
import type { SubscriptionSettings } from '../subscription-settings.js';
import type { ConfigSnapshot, SubscriptionView } from '../types.js';
import { CatchUp } from './catch-up.js';
import { DamageTracker, watchRenewed } from './damage-tracker.js';

const RETRY_MS_MIN = 500;
const RETRY_MS_MAX = 30_000;
/** A candidate is not held back for longer than this when the ensemble does not answer. */
const TRIAL_RECORD_MS_MAX = 5000;

/** Follows the current releases in the ensemble, and reports in an ephemeral znode. */
export class EnsembleSource implements ReleaseSource<Releases> {
  readonly isSame = sameReleases;
  readonly numbersOf = numbersOf;
  readonly #client: ConfigClient;
  readonly #subscriber: Subscriber;
  readonly #settings: SubscriptionSettings;
  readonly #view: SubscriptionView | undefined;
  readonly #reader: ScopeReader;
  /** The znodes of the two current releases. */
  readonly #paths: Readonly<Record<Level, string>>;
  readonly #chooser: ReleaseChooser;
  readonly #catchUp: CatchUp;
  readonly #damage: DamageTracker;
  /** The levels whose znode this subscriber has read before, and which an ACL now denies it. */
  readonly #denied = new Set<Level>();
  /** The following four fields are absent if the subscriber does not acknowledge. */
  readonly #acks: AckWriter | undefined;
  readonly #ending: OwnEnding | undefined;
  readonly #soaks: SoakTimers | undefined;
  readonly #offer: CanaryOffer | undefined;
  #preflight: AckDetails['preflight'];
  #currentReleases: Partial<CurrentReleases> = {};
  #reportedDamage: string | undefined;
  #stopListening: (() => void) | undefined;

  constructor(client: ConfigClient, subscriber: Subscriber, settings: SubscriptionSettings, view?: SubscriptionView) {
    const { scope, identity, ackSpreadMs: spreadMs, clock, keys, logger, random } = settings;
    const { closed: signal, listeners } = subscriber;
    const reader = new ScopeReader(client, settings.root);
    const { acks, current } = reader.paths(scope);
    const peers = view === undefined ? new Peers(client, acks, { ...scope, ...identity }, signal) : undefined;
    const masksSecrets = view?.masksSecrets ?? false;
    this.#client = client;
    this.#subscriber = subscriber;
    this.#settings = settings;
    this.#view = view;
    this.#reader = reader;
    this.#paths = { defaults: reader.paths(this.#scopeOf('defaults')).current, own: current };
    this.#damage = new DamageTracker(logger);
    this.#catchUp = new CatchUp(clock, () => this.caughtUp());
    this.#chooser = new ReleaseChooser({ reader, scope, keys, listeners, peers, masksSecrets, signal });
    if (!settings.acknowledge) return;
    const name = ackName(scope.profiles, identity.instanceId);
    const ending = (this.#ending = new OwnEnding({
      client,
      paths: reader.paths(scope),
      name,
      ...settings.process,
      program: identity.labels[PROGRAM],
      given: () => this.wanted && numbersOf(this.wanted),
      clock,
      random,
    }));
    this.#acks = new AckWriter({ client, acks, name, ending, spreadMs, clock, random, logger });
    this.#soaks = new SoakTimers(clock, () => this.report());
    this.#offer = new CanaryOffer({
      application: scope.application,
      identity,
      clock,
      announce: () => this.report(),
      onOver: () => subscriber.changed(),
    });
  }

  get wanted(): Releases | undefined {
    const { defaults, own } = this.#currentReleases;
    if (defaults === undefined || own === undefined || this.#offer?.isOpen === true) return undefined;
    return releasesFor({ defaults, own }, this.#selectable);
  }

  get isStale(): boolean {
    return !isCurrent(this.#client.state) || this.#catchUp.isBehind || this.#damage.isLost || this.#denied.size > 0;
  }

  get outage(): string | undefined {
    return isConnected(this.#client.state) ? undefined : 'the ensemble is unreachable';
  }

  get damage(): string | undefined {
    return this.#damage.message;
  }

  get removal(): Removal | undefined {
    return this.#currentReleases.own?.removal;
  }

  /** The identity by which the stages of a rollout select this subscriber, or `undefined` if it follows only the stable release. */
  get #selectable(): InstanceIdentity | undefined {
    return this.#view?.isStableOnly === true ? undefined : this.#settings.identity;
  }

  start(): void {
    this.#acks?.start();
    void this.#useReadOnlyMember();
    for (const which of ['defaults', 'own'] as const) void this.#follow(which);
    if (this.#acks !== undefined) void this.#answerPreflights();
    this.#stopListening = this.#client.onState((state) => {
      this.#catchUp.stateChanged(state);
      if (state === 'closed') void this.#subscriber.close();
    });
  }

  async declare(declaration: Declaration): Promise<string | undefined> {
    const paths = this.#reader.paths(this.#settings.scope);
    return storeDeclaration(this.#client, paths, declaration, this.#subscriber.closed).catch(unlessDenied);
  }

  async reportFlags(counts: readonly FlagCount[], signal: AbortSignal): Promise<void> {
    const { clock, scope } = this.#settings;
    const call = { nowMs: clock.wallClockMs(), signal };
    await storeFlagCounts(this.#client, this.#reader.paths(scope), counts, call).catch(unlessDenied);
  }

  async choose(wanted: Releases, hasNothingToKeep: boolean): Promise<Choice<Releases>> {
    const current = this.#currentReleases as CurrentReleases;
    // A start records its trials only after choosing, because it must first see the record of its predecessor, which its own replaces.
    const isNew = !hasNothingToKeep && this.#beginTrials(current);
    // With the option `apply`, the release is recorded before it is applied, because `apply` may take long anyway. Handlers must not wait
    // for that write, so after a crash in one it is unknown which release the process had.
    const isAnnounced = this.#settings.apply !== undefined && this.#ending !== undefined;
    if (isAnnounced) this.#ending.setGiven(numbersOf(wanted));
    if (isNew) await this.#recordTrials();
    else if (isAnnounced && !hasNothingToKeep) await this.#awaitRecord(this.#ending.write(this.#subscriber.closed));
    const choice = await this.#chooser.choose(current, wanted, hasNothingToKeep);
    if (hasNothingToKeep && this.#beginTrials(current)) await this.#recordTrials();
    // A start that has nothing else to run takes the candidate although its predecessor has crashed.
    if (!this.#chooser.hasCrashedOn(current, wanted) || sameReleases(choice.accepted?.releases, wanted)) return choice;
    return {
      ...choice,
      isSkipOver: () => !this.#chooser.hasCrashedOn(this.#currentReleases as CurrentReleases, wanted),
    };
  }

  isCandidate({ defaultsRelease, release }: ReleaseNumbers): boolean {
    const { defaults, own } = this.#currentReleases;
    return own?.rollout?.state.release === release || defaults?.rollout?.state.release === defaultsRelease;
  }

  stable(): Promise<ReleaseNumbers> {
    const { defaults, own } = this.#currentReleases;
    return Promise.resolve(numbersOf({ defaults: defaults?.stable, own: own?.stable }));
  }

  open(state: SubscriberState, origin: Origin): Promise<ConfigSnapshot> {
    return this.#chooser.open(state, origin);
  }

  conceal(text: string, snapshot: ConfigSnapshot, running: ConfigSnapshot | undefined): string {
    return maskSecrets(text, [...secretsOf(snapshot), ...(running === undefined ? [] : secretsOf(running))]);
  }

  report(): void {
    if (this.#acks === undefined) return;
    this.#followSoaks();
    const { failure, isDeferring, isStarting, remarks, running } = this.#subscriber.status;
    const { release, defaultsRelease } = running ?? NO_RELEASE;
    const { message } = this.#damage;
    const failed = failure ?? (message === undefined ? undefined : { release, defaultsRelease, error: message });
    const { identity, process, registeredAs } = this.#settings;
    const details = {
      isServing: running !== undefined,
      registeredAs: registeredAs === identity.instanceId ? undefined : registeredAs,
      isStarting: isStarting || undefined,
      isDeferring: isDeferring || undefined,
      waitingKeys: remarks.waitingKeys,
      ...toDetails({ ...remarks, soaked: this.#soaks!.soaked, preflight: this.#preflight }),
    };
    const { restartPending, unconfirmed } = remarks;
    this.#acks.report({
      release,
      defaultsRelease,
      unconfirmed,
      restartPending,
      labels: identity.labels,
      ...process,
      failed,
      details,
    });
  }

  healthChanged(): void {
    if (this.#soaks?.soaked === undefined) this.#followSoaks();
    else this.report();
  }

  /** Syncs and catches up, because a follower that lags may not have the newest release yet. */
  async sync(): Promise<void> {
    await this.#reader.sync(this.#settings.scope, this.#subscriber.closed).catch(() => undefined);
    await this.caughtUp();
  }

  /** Resolves when the releases that the client can read now have been applied or rejected. */
  async caughtUp(): Promise<void> {
    for (const which of ['defaults', 'own'] as const) {
      this.#currentReleaseRead(which, await this.#reader.current(this.#scopeOf(which), this.#subscriber.closed));
    }
    await this.#subscriber.settled();
  }

  async close(ending: 'left' | 'lost'): Promise<void> {
    this.#stopListening?.();
    this.#soaks?.close();
    this.#offer?.close();
    await this.#acks?.close(ending);
  }

  #scopeOf(which: Level): Scope {
    const { scope } = this.#settings;
    return which === 'own' ? scope : { namespace: scope.namespace };
  }

  /**
   * Follows one current release until the subscription is closed. The client sets the watch again and rereads after every lost connection.
   */
  async #follow(which: Level): Promise<void> {
    const signal = this.#subscriber.closed;
    const { clock } = this.#settings;
    while (!signal.aborted) {
      try {
        for await (const znode of watchRenewed(this.#client, this.#paths[which], clock, signal)) {
          this.#currentReleaseRead(which, await this.#reader.pointerIn(this.#scopeOf(which), znode, signal));
          this.#denied.delete(which);
        }
        return;
      } catch (error) {
        if (signal.aborted || this.#client.state === 'closed') return;
        this.#followingFailed(which, error);
        await pauseUnlessAborted(clock, isConnectionLost(error) ? RETRY_MS_MIN : RETRY_MS_MAX, signal);
      }
    }
  }

  #followingFailed(which: Level, error: unknown): void {
    if (hasCode(error, ErrorCode.noAuth) && this.#currentReleases[which] !== undefined) this.#accessLost(which);
    else if (!isConnectionLost(error)) this.#subscriber.unreadable(error);
  }

  /** Logs that access was lost. No failure is reported, because no release was rejected, and the report would outlast its cause. */
  #accessLost(which: Level): void {
    if (this.#denied.has(which)) return;
    this.#denied.add(which);
    this.#settings.logger(
      'warn',
      'failed to follow configuration, because an ACL denies reading it; kept last release',
      {
        path: this.#paths[which],
        remedy: 'list this identity under config in the roles of corral acl close',
      },
    );
  }

  #currentReleaseRead(which: Level, read: CurrentZnode): void {
    const path = this.#paths[which];
    const current = this.#damage.check(which, path, read, this.#currentReleases[which]);
    const { message } = this.#damage;
    if (message !== this.#reportedDamage) this.report();
    this.#reportedDamage = message;
    // The ensemble has lost what this subscriber follows.
    if (current === undefined) return this.#subscriber.unreadable();
    const { defaults, own } = (this.#currentReleases = { ...this.#currentReleases, [which]: current });
    if (defaults !== undefined && own !== undefined) this.#offer?.follow({ defaults, own });
    if (this.#subscriber.closed.aborted) return;
    this.#followSoaks();
    if (this.#subscriber.requests.ask(countQuestionsOf(this.#currentReleases, this.#settings.identity))) this.report();
    this.#subscriber.changed();
  }

  #followSoaks(): void {
    if (this.#soaks === undefined || this.#subscriber.closed.aborted) return;
    const trials = trialsOf(this.#currentReleases, this.#settings.identity);
    this.#soaks.follow(trials.map(soakOf), this.#subscriber.status);
  }

  /** Notes the rollouts that select this subscriber. Returns whether its ending does not name one of them yet. */
  #beginTrials(current: CurrentReleases): boolean {
    return this.#ending?.setTrials(trialsOf(current, this.#settings.identity).map(trialKey)) === true;
  }

  /** Stores the trials before the process gets a candidate, so that a crash counts against that candidate however soon it happens. */
  async #recordTrials(): Promise<void> {
    this.report();
    await this.#awaitRecord(this.#acks!.flush());
  }

  async #awaitRecord(writing: Promise<void>): Promise<void> {
    const recorded = new AbortController();
    void writing.catch(() => undefined).then(() => recorded.abort());
    await pauseUnlessAborted(this.#settings.clock, TRIAL_RECORD_MS_MAX, recorded.signal);
  }

  #answerPreflights(): Promise<void> {
    return answerPreflights({
      ...this.#settings,
      client: this.#client,
      reader: this.#reader,
      signal: this.#subscriber.closed,
      validate: (state) => this.#chooser.snapshot(state, { source: 'ensemble' }),
      answer: (id, error) => {
        this.#preflight = { id, error: error && cutError(error) };
        // The answer must not be the first report, which would make an instance known before it has chosen its release.
        if (!this.#subscriber.status.hasJudged) return;
        this.report();
        // A publisher is waiting, so the answer is not spread out as other reports are.
        void this.#acks?.flush();
      },
    });
  }

  async #useReadOnlyMember(): Promise<void> {
    const { keys, logger, scope } = this.#settings;
    const { starting: signal, listeners } = this.#subscriber;
    try {
      const snapshot = await chooseStale(this.#client, {
        root: this.#reader.root,
        scope,
        keys,
        listeners,
        signal,
        masksSecrets: this.#view?.masksSecrets ?? false,
        identity: this.#selectable,
        consultsPeers: this.#view === undefined,
      });
      if (snapshot !== undefined) await this.#subscriber.offerStale(snapshot);
    } catch (error) {
      logger('warn', 'failed to start from a read-only member', { error: messageOf(error) });
    }
  }
}
