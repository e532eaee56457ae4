import type { ConfigSnapshot, SubscriptionFailure } from '@corral/live-config';
import {
  type Choice,
  cutError,
  cutRejection,
  type Declaration,
  type FlagCount,
  effectiveSnapshot,
  type EffectiveState,
  isSame,
  limits,
  MASK,
  NO_RELEASE,
  type Origin,
  type ReleaseNumbers,
  type ReleaseSource,
  type Soak,
  SoakTimers,
  someValue,
  type Subscriber,
  type SubscriberState,
  type SubscriptionSettings,
  withoutEncrypted,
} from '@corral/live-config/internal';
import { type PlatformClient, PlatformProblemError } from '@corral/platform-client';
import { messageOf } from '@corral/primitives';
import { pauseUnlessAborted } from '@corral/timing';
import { isDeepStrictEqual } from 'node:util';
import type { PreflightQuestion, SoakQuestion } from '../contract/config/responses.js';
import type { CallOptions } from '../contract/operation.js';
import { isProblem, isTransient } from '../contract/problem.js';
import type { LinkEvent } from '../contract/processes/link.js';
import { remoteProblem } from './connection.js';
import type { Follower } from './link/link-parts.js';
import type { Link } from './link/link.js';

const APPLICATION = '/v1/config/namespaces/{namespace}/applications/{application}';
/** The timeout of a read at each platform. It is short, because a process may be down until these reads have ended. */
const READ_MS_MAX = 5000;
const MASKED = 'the platform masked a secret; use a token with the reader role';
const LIVE: Origin = { source: 'ensemble' };

export interface PlatformSourceParts {
  readonly platform: Pick<PlatformClient, 'request'>;
  readonly link: Link;
  readonly settings: SubscriptionSettings;
  readonly onStale: ((isStale: boolean) => void) | undefined;
}

/** Follows a configuration on the link. The platform chooses the release for this instance and holds its record. */
export class PlatformSource implements ReleaseSource<EffectiveState> {
  wanted: EffectiveState | undefined;
  outage: string | undefined;
  readonly #subscriber: Subscriber;
  readonly #parts: PlatformSourceParts;
  readonly #path: { readonly namespace: string; readonly application: string };
  readonly #profiles: string[] | undefined;
  /** The name and labels by which the stages of a rollout select this subscriber. They are empty if it follows only the stable release. */
  readonly #identity: { readonly instance?: string; readonly labels?: string[] | undefined } = {};
  /** The configuration of the instances outside of a rollout, if it has been read since `wanted` last changed. */
  #stable: EffectiveState | undefined;
  #isPlatformStale = false;
  /** A subscriber that follows only the stable release sends no reports. */
  #reports: SubscriptionReports | undefined;

  constructor(subscriber: Subscriber, parts: PlatformSourceParts) {
    const { acknowledge, identity, scope } = parts.settings;
    const labels = Object.entries(identity.labels).map(([key, value]) => `${key}:${value}`);
    this.#subscriber = subscriber;
    this.#parts = parts;
    this.#path = { namespace: scope.namespace, application: scope.application };
    this.#profiles = scope.profiles.length === 0 ? undefined : [...scope.profiles];
    if (!acknowledge) return;
    this.#identity = { instance: identity.instanceId, labels: labels.length === 0 ? undefined : labels };
  }

  get isStale(): boolean {
    return this.outage !== undefined || this.#isPlatformStale;
  }

  start(): void {
    const { link, platform, settings } = this.#parts;
    const request = { ...this.#path, profiles: this.#profiles };
    let lastWarning: string | undefined;
    const follower: Follower = {
      kind: settings.acknowledge ? 'subscription' : 'config',
      request: settings.acknowledge ? { ...request, ...this.#identity, ...settings.process } : request,
      onAnswer: (events, isStale) => this.#receive(events, isStale),
      onError: (error) => this.#fail(error),
      onReportError: (error) => {
        if (error.message !== lastWarning) settings.logger('warn', 'failed to report the release', { error });
        lastWarning = error.message;
      },
    };
    const part = link.follow(follower, this.#subscriber.closed);
    if (settings.acknowledge) this.#reports = new SubscriptionReports(platform, this.#subscriber, settings, part);
  }

  /** Compares two states by their content, because with another token the same release may arrive with its secrets unmasked. */
  isSame(one: EffectiveState | undefined, other: EffectiveState): boolean {
    return isDeepStrictEqual(one, other);
  }

  numbersOf({ defaultsRelease, release }: EffectiveState): ReleaseNumbers {
    return { release, defaultsRelease };
  }

  async choose(wanted: EffectiveState, hasNothingToKeep: boolean): Promise<Choice<EffectiveState>> {
    const rejections: SubscriptionFailure[] = [];
    const accepted = await this.#accepted(wanted, rejections);
    if (accepted !== undefined || !hasNothingToKeep) return { accepted, rejections };
    for (let earlier = 0; earlier <= limits.earlierReleasesMax; earlier += 1) {
      const state = await (earlier === 0 ? this.#readStable() : this.#read({ ...this.#identity, earlier }));
      if (state === undefined) break;
      const isJudged = rejections.some((rejection) => isSame(rejection, state));
      const instead = isJudged ? undefined : await this.#accepted(state, rejections);
      if (instead !== undefined) return { accepted: instead, rejections };
    }
    return { accepted: undefined, rejections };
  }

  async isCandidate(numbers: ReleaseNumbers): Promise<boolean> {
    const isNewerThan = ({ defaultsRelease, release }: ReleaseNumbers): boolean =>
      numbers.release > release || numbers.defaultsRelease > defaultsRelease;
    if (this.wanted === undefined || !isSame(this.wanted, numbers)) return false;
    // A stable release never becomes a candidate again, but a candidate becomes stable without an event.
    if (this.#stable !== undefined && !isNewerThan(this.#stable)) return false;
    const stable = await this.#readStable();
    return stable !== undefined && isNewerThan(stable);
  }

  async stable(): Promise<ReleaseNumbers | undefined> {
    // The subscription may close meanwhile, but its local copy still needs the answer.
    return this.#reports === undefined ? this.wanted : this.#readStable({});
  }

  async open(state: SubscriberState, origin: Origin): Promise<ConfigSnapshot> {
    const { keys, scope } = this.#parts.settings;
    return (await import('./subscription-stored.js')).snapshotOf(state, scope, keys, origin);
  }

  /**
   * Masks the secrets in a text. Only a platform knows which values are secrets, so all values are masked if none answers, or if it has
   * moved on to another release.
   */
  async conceal(text: string, snapshot: ConfigSnapshot): Promise<string> {
    const visible = this.isStale ? undefined : await this.#read({ ...this.#identity, secrets: 'masked' });
    return withoutEncrypted(text, snapshot, visible && effectiveSnapshot(visible, LIVE));
  }

  report(): void {
    this.#reports?.report();
  }

  async declare(declaration: Declaration): Promise<string | undefined> {
    const input = {
      path: this.#path,
      body: { declaration: { ...declaration } },
      idempotent: true,
      signal: this.#subscriber.closed,
    };
    try {
      return (await this.#parts.platform.request('post', `${APPLICATION}/declarations`, input)).id;
    } catch (error) {
      if (isTransient(remoteProblem(error))) throw error;
      return undefined;
    }
  }

  async reportFlags(flags: readonly FlagCount[], signal: AbortSignal): Promise<void> {
    try {
      await this.#parts.platform.request('post', `${APPLICATION}/flag-counts`, {
        path: this.#path,
        body: { flags },
        signal,
      });
    } catch (error) {
      if (signal.aborted || isTransient(remoteProblem(error))) throw error;
    }
  }

  healthChanged(): void {
    this.#reports?.followSoaks();
  }

  async close(ending: 'left' | 'lost'): Promise<void> {
    if (this.wanted !== undefined) return this.#reports?.leave(ending, this.#parts.link);
    // A platform writes the record before it sends the first event, so the record may exist unless the watch has failed. The process has
    // had no release, so none can be to blame for its end.
    if (this.outage === undefined) await this.#reports?.leave('left', this.#parts.link);
  }

  #fail(error: Error): void {
    // A lasting error before the first release, such as a rejected token, is no outage, so it fails the start.
    if (!isTransient(error) && this.wanted === undefined) this.#subscriber.denied(error);
    if (this.outage === undefined) this.#parts.settings.logger('warn', 'failed to watch the configuration', { error });
    this.outage = messageOf(error);
    this.#parts.onStale?.(true);
  }

  #receive(events: readonly LinkEvent[], isStale: boolean): void {
    const isNews = events.length > 0 || isStale !== this.isStale;
    this.#isPlatformStale = isStale;
    this.outage = undefined;
    for (const { data, kind } of events as readonly { readonly kind: string; readonly data: object }[]) {
      if (kind === 'config') this.#received(data as EffectiveState);
      if (kind === 'soak') this.#soak(data as SoakQuestion);
      if (kind === 'preflight') void this.#preflight(data as PreflightQuestion);
    }
    if (isNews) this.#parts.onStale?.(isStale);
  }

  #soak({ counts = [], soaks }: SoakQuestion): void {
    this.#reports?.followSoaks(soaks);
    if (this.#subscriber.requests.ask(counts)) this.report();
    // The subscriber is notified too, because a rollout that completes changes the soak times and not the configuration.
    this.#subscriber.changed();
  }

  #received(state: EffectiveState): void {
    if (this.isSame(this.wanted, state)) return;
    this.wanted = state;
    this.#stable = undefined;
    this.#subscriber.changed();
  }

  async #preflight({ config, id }: PreflightQuestion): Promise<void> {
    const rejections: SubscriptionFailure[] = [];
    await this.#accepted(config, rejections);
    this.#reports?.answerPreflight(id, rejections[0]?.error);
  }

  async #accepted(
    state: EffectiveState,
    rejections: SubscriptionFailure[],
  ): Promise<Choice<EffectiveState>['accepted']> {
    const snapshot = effectiveSnapshot(state, LIVE);
    const isMasked = [state.values, ...state.documents.map(({ value }) => value)].some((tree) =>
      someValue(tree, (value) => value === MASK),
    );
    const error = isMasked ? MASKED : await this.#subscriber.listeners.refusal(snapshot);
    if (error === undefined) return { releases: state, state, snapshot };
    rejections.push({ ...this.numbersOf(state), error });
    return undefined;
  }

  async #readStable(call?: CallOptions): Promise<EffectiveState | undefined> {
    const { wanted } = this;
    const stable = await this.#read({}, call);
    if (this.wanted === wanted) this.#stable = stable;
    return stable;
  }

  /** Reads the effective configuration. Resolves with `undefined` if no platform answers. */
  async #read(
    query: { readonly secrets?: 'masked'; readonly earlier?: number },
    { signal }: CallOptions = { signal: this.#subscriber.closed },
  ): Promise<EffectiveState | undefined> {
    const input = { path: this.#path, query: { profiles: this.#profiles, ...query }, timeoutMs: READ_MS_MAX };
    const read = this.#parts.platform.request('get', `${APPLICATION}/effective`, {
      ...input,
      signal,
    });
    return (await read.catch(() => undefined)) as EffectiveState | undefined;
  }
}

const SUBSCRIBER = '/v1/config/namespaces/{namespace}/applications/{application}/subscribers/{instance}';
/** Leaving delays a process that stops by at most this time. If leaving fails, the subscriber's record ends with its time to live. */
const LEAVE_MS_MAX = 2500;
const LEAVE_RETRY_MS = 250;
const FLUSH_MS_MAX = 500;

const revisionOf = ({ defaultsRelease, release }: ReleaseNumbers): string => `${release}.${defaultsRelease}`;

/** Reports to the platforms which release a subscriber runs, which it has rejected, which soak times it has completed, and that it ends. */
export class SubscriptionReports {
  readonly #platform: Pick<PlatformClient, 'request'>;
  readonly #subscriber: Subscriber;
  readonly #settings: SubscriptionSettings;
  readonly #timers: SoakTimers;
  readonly #path: { readonly namespace: string; readonly application: string; readonly instance: string };
  readonly #profiles: string[] | undefined;
  #soaks: readonly Soak[] = [];
  #preflight: { readonly id: string; readonly error: string | undefined } | undefined;
  readonly #part: ReturnType<Link['follow']>;

  constructor(
    platform: Pick<PlatformClient, 'request'>,
    subscriber: Subscriber,
    settings: SubscriptionSettings,
    part: ReturnType<Link['follow']>,
  ) {
    const { application, namespace, profiles } = settings.scope;
    this.#platform = platform;
    this.#part = part;
    this.#subscriber = subscriber;
    this.#settings = settings;
    this.#timers = new SoakTimers(settings.clock, () => this.report());
    this.#path = { namespace, application, instance: settings.identity.instanceId };
    this.#profiles = profiles.length === 0 ? undefined : [...profiles];
  }

  report(): void {
    if (this.#subscriber.closed.aborted) return;
    this.#timers.follow(this.#soaks, this.#subscriber.status);
    this.#send();
  }

  /**
   * Call this when the soak times or the health of the process change. It sends a report only to withdraw a soak that was already
   * confirmed.
   */
  followSoaks(soaks: readonly Soak[] = this.#soaks): void {
    if (this.#subscriber.closed.aborted) return;
    const hadSoaked = this.#timers.soaked !== undefined;
    this.#timers.follow((this.#soaks = soaks), this.#subscriber.status);
    if (hadSoaked && !this.#subscriber.status.isHealthy) this.report();
  }

  answerPreflight(id: string, error: string | undefined): void {
    this.#preflight = { id, error: error && cutError(error) };
    this.report();
  }

  /**
   * Removes the subscriber's record, and never rejects. If the rejection of a release has not been reported yet, it would be lost with the
   * record, so the subscriber is reported as failed.
   */
  async leave(ending: 'left' | 'lost', link: Link): Promise<void> {
    const { clock, process } = this.#settings;
    this.#timers.close();
    const late = new AbortController();
    const cancel = clock.after(LEAVE_MS_MAX, () => late.abort());
    // A message that still names the subscriber would create its record again.
    const flushed = new AbortController();
    void link.flush().then(() => flushed.abort());
    await pauseUnlessAborted(clock, FLUSH_MS_MAX, flushed.signal);
    const { failure, isStarting, retracted, running } = this.#subscriber.status;
    // A rollout must learn on which release the start has failed.
    if (ending === 'lost' && isStarting && running !== undefined)
      await this.#post({ revision: revisionOf(running), incarnation: process.incarnation }, late.signal).catch(
        () => undefined,
      );
    const failed = ending === 'lost' || (this.#part.isReporting && (retracted ?? failure) !== undefined) || undefined;
    const query = { profiles: this.#profiles, incarnation: process.incarnation, failed };
    for (let tries = 0; tries < 2 && !late.signal.aborted;) {
      try {
        await this.#platform.request('delete', SUBSCRIBER, {
          path: this.#path,
          query,
          signal: late.signal,
          timeoutMs: LEAVE_MS_MAX / 2,
        });
        break;
      } catch (error) {
        // A client error is final, except for a rejected token, which may be accepted in a moment, as during a rotation.
        const isRejected = isProblem(remoteProblem(error), 'unauthenticated');
        if (!isRejected && error instanceof PlatformProblemError && error.problem.status < 500) break;
        if (!isRejected) tries += 1;
        if (tries < 2) await pauseUnlessAborted(clock, LEAVE_RETRY_MS, late.signal);
      }
    }
    cancel();
  }

  #send(): void {
    const { failure, isStarting, remarks, replaced, retracted, running: taken } = this.#subscriber.status;
    // A process reports no release until it has finished its start, because a wait would count that release as acknowledged.
    const running = isStarting ? taken && NO_RELEASE : taken;
    // A platform counts a running release as acknowledged, so a retraction reports the previous release as running. That also shows which
    // of the two is at fault when releases of an application and of its defaults are rolled out together.
    const shown = retracted === undefined ? running : (replaced ?? NO_RELEASE);
    const rejected = retracted ?? failure;
    const accepted = shown && { revision: revisionOf(shown) };
    const rejection = rejected && {
      revision: revisionOf(rejected),
      ...cutRejection(rejected),
    };
    const said = rejection ? { ...rejection, running: accepted?.revision } : accepted;
    // A process that still applies its first release must answer a preflight too, because its silence would refuse a repair.
    if (said === undefined && this.#preflight === undefined) return;
    const { isHarmed: harmful, ...others } = remarks;
    const answers = { soaked: this.#timers.soaked, preflight: this.#preflight };
    this.#part.report({ revision: revisionOf(NO_RELEASE), ...said, harmful, ...others, ...answers });
  }

  async #post(body: { readonly revision: string; readonly incarnation: string }, signal: AbortSignal): Promise<void> {
    await this.#platform.request('post', `${SUBSCRIBER}/acknowledgement`, {
      path: this.#path,
      body: { ...body, profiles: this.#profiles },
      idempotent: true,
      signal,
    });
  }
}
