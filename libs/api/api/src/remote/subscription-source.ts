import type { ConfigSnapshot, SubscriptionFailure } from '@corral/live-config';
import {
  type Choice,
  type Declaration,
  effectiveSnapshot,
  type EffectiveState,
  isSame,
  limits,
  MASK,
  someValue,
  type Origin,
  type ReleaseNumbers,
  type ReleaseSource,
  type Subscriber,
  type SubscriberState,
  type SubscriptionSettings,
  withoutEncrypted,
} from '@corral/live-config/internal';
import type { PlatformClient } from '@corral/platform-client';
import { messageOf } from '@corral/primitives';
import { isDeepStrictEqual } from 'node:util';
import type { PreflightQuestion, SoakQuestion } from '../contract/config/responses.js';
import type { CallOptions } from '../contract/operation.js';
import { isTransient } from '../contract/problem.js';
import type { LinkEvent } from '../contract/processes/link.js';
import { remoteProblem } from './connection.js';
import type { Follower } from './link/link-parts.js';
import type { Link } from './link/link.js';
import { SubscriptionReports } from './subscription-reports.js';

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
        if (this.#reports?.repeatForOlderPlatform(error) === true) return;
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
