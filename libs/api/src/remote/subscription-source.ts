import { onAbort, pauseUnlessAborted } from '@corral/client/internal';
import type { ConfigSnapshot, SubscriptionFailure } from '@corral/live-config';
import {
  type Choice,
  effectiveSnapshot,
  type EffectiveState,
  errorText,
  isSame,
  limits,
  type Origin,
  type ReleaseNumbers,
  type ReleaseSource,
  type Subscriber,
  type SubscriberState,
  type SubscriptionSettings,
  withoutEncrypted,
} from '@corral/live-config/internal';
import type { PlatformClient } from '@corral/platform-client';
import { isDeepStrictEqual } from 'node:util';
import type { CallOptions } from '../contract/operation.js';
import { isTransient } from '../contract/problem.js';
import { remoteProblem } from './connection.js';
import type { ProcessHeartbeat } from './process-heartbeat.js';
import { PAUSE_MS_MAX, RetryPauses } from './retry-pauses.js';
import { SubscriptionReports } from './subscription-reports.js';

const APPLICATION = '/v1/config/namespaces/{namespace}/applications/{application}';
const RETRY = { minMs: 1000, maxMs: PAUSE_MS_MAX };
/** The timeout of a read at each platform. It is short, because a process may be down until these reads have ended. */
const READ_MS_MAX = 5000;
const MASKED = 'the platform masked a secret; use a token with the reader role';
const LIVE: Origin = { source: 'ensemble' };

export interface PlatformSourceParts {
  readonly platform: Pick<PlatformClient, 'events' | 'request'>;
  readonly heartbeat: ProcessHeartbeat;
  readonly settings: SubscriptionSettings;
  readonly onStale: ((isStale: boolean) => void) | undefined;
}

/** Follows the watch of a platform, which chooses the release for this instance and holds its record. */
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
  /** The stream resumes after this event through any outage, so that a platform neither repeats the release nor gets its acknowledgement again. */
  #lastEventId: string | undefined;
  /** An older release than `wanted`, from a platform without the ensemble. It counts only if that platform becomes current. */
  #outdated: EffectiveState | undefined;
  /** A subscriber that follows only the stable release sends no reports. */
  readonly #reports: SubscriptionReports | undefined;

  constructor(subscriber: Subscriber, parts: PlatformSourceParts) {
    const { acknowledge, identity, scope } = parts.settings;
    const labels = Object.entries(identity.labels).map(([key, value]) => `${key}:${value}`);
    this.#subscriber = subscriber;
    this.#parts = parts;
    this.#path = { namespace: scope.namespace, application: scope.application };
    this.#profiles = scope.profiles.length === 0 ? undefined : [...scope.profiles];
    if (!acknowledge) return;
    this.#identity = { instance: identity.instanceId, labels: labels.length === 0 ? undefined : labels };
    this.#reports = new SubscriptionReports(parts.platform, subscriber, parts.settings);
  }

  get isStale(): boolean {
    return this.outage !== undefined || this.#isPlatformStale;
  }

  start(): void {
    void this.#watch();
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

  healthChanged(): void {
    this.#reports?.followSoaks();
  }

  async close(ending: 'left' | 'lost'): Promise<void> {
    if (this.wanted !== undefined) return this.#reports?.leave(ending);
    // A platform writes the record before it sends the first event, so the record may exist unless the watch has failed. The process has
    // had no release, so none can be to blame for its end.
    if (this.outage === undefined) await this.#reports?.leave('left');
  }

  async #watch(): Promise<void> {
    const { clock, logger, random } = this.#parts.settings;
    const signal = this.#subscriber.closed;
    const pauses = new RetryPauses(RETRY, random);
    while (!signal.aborted) {
      try {
        await this.#follow();
        this.#lastEventId = undefined;
      } catch (cause) {
        const error = remoteProblem(cause) ?? cause;
        // With another token, the same revision may have other content.
        if (!isTransient(error)) this.#lastEventId = undefined;
        if (this.outage === undefined) pauses.reset();
        // A lasting error before the first release, such as a rejected token, is no outage, so it fails the start.
        if (!isTransient(error) && this.wanted === undefined) this.#subscriber.denied(error as Error);
        if (this.outage === undefined) logger('warn', 'failed to watch the configuration', { error });
        this.outage = errorText(error);
        this.#parts.onStale?.(true);
        await pauseUnlessAborted(clock, pauses.after(error), signal);
      }
    }
  }

  /** Returns when the stream must be opened again. */
  async #follow(): Promise<void> {
    const over = new AbortController();
    const stopListening = onAbort(this.#subscriber.closed, () => over.abort());
    let opening: AbortController | undefined;
    // Heartbeats are sent only while the stream is open. Opening it is a sign of life too, and they would compete with that.
    const onOpen = (): void => {
      this.#outdated = undefined;
      const { signal } = (opening = new AbortController());
      void this.#reports?.keepPresent(this.#parts.heartbeat, signal).then(() => signal.aborted || over.abort());
    };
    const onClose = (): void => opening?.abort();
    try {
      await this.#readEvents({ signal: over.signal, onOpen, onClose });
    } catch (error) {
      if (!over.signal.aborted) throw error;
    } finally {
      stopListening();
      onClose();
      over.abort();
    }
  }

  async #readEvents(stream: {
    readonly signal: AbortSignal;
    readonly onOpen: () => void;
    readonly onClose: () => void;
  }): Promise<void> {
    const { platform, settings } = this.#parts;
    const { instance, labels } = this.#identity;
    const onStale = (isStale: boolean): void => {
      this.#isPlatformStale = isStale;
      // A stream that has resumed brings no configuration unless there is a new one.
      if (this.#lastEventId !== undefined) this.outage = undefined;
      if (!isStale && this.#outdated !== undefined) this.#received(this.#outdated);
      this.#parts.onStale?.(isStale);
    };
    const options = { ...stream, onStale, lastEventId: this.#lastEventId };
    const query = { profiles: this.#profiles, labels };
    const events =
      instance !== undefined
        ? platform.events(`${APPLICATION}/subscribers/{instance}/events`, {
            ...options,
            path: { ...this.#path, instance },
            query: { ...query, ...settings.process, heartbeats: true },
          })
        : platform.events(`${APPLICATION}/watch`, {
            ...options,
            path: this.#path,
            query,
          });
    for await (const message of events) {
      // A rebuilt cluster repeats the numbers of releases, and only the subscriber's record shows that the history is the same.
      if (this.#reports !== undefined) this.#lastEventId = message.id;
      if (message.event === 'config') this.#received(message.data as EffectiveState);
      if (message.event === 'soak') this.#reports?.followSoaks(message.data.soaks);
      if (message.event === 'soak' && this.#subscriber.requests.ask(message.data.counts ?? [])) this.report();
      // The subscriber is notified of soak events too, because a rollout that completes changes the soak times and not the configuration.
      if (message.event === 'soak') this.#subscriber.changed();
      if (message.event === 'preflight') void this.#preflight(message.data.id, message.data.config as EffectiveState);
    }
  }

  #received(state: EffectiveState): void {
    const { defaultsRelease = 0, release = 0 } = this.wanted ?? {};
    const isOlder = state.release < release || state.defaultsRelease < defaultsRelease;
    this.outage = undefined;
    this.#outdated = this.#isPlatformStale && isOlder ? state : undefined;
    if (this.#outdated !== undefined) return;
    // A platform repeats a release that the subscriber's record does not show as applied. The record may have been lost, so the status is
    // reported again.
    if (this.isSame(this.wanted, state)) return this.report();
    this.wanted = state;
    this.#stable = undefined;
    this.#subscriber.changed();
  }

  async #preflight(id: string, config: EffectiveState): Promise<void> {
    const rejections: SubscriptionFailure[] = [];
    await this.#accepted(config, rejections);
    this.#reports?.answerPreflight(id, rejections[0]?.error);
  }

  async #accepted(
    state: EffectiveState,
    rejections: SubscriptionFailure[],
  ): Promise<Choice<EffectiveState>['accepted']> {
    const snapshot = effectiveSnapshot(state, LIVE);
    const isMasked = JSON.stringify(state).includes('"{encrypted}"');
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
