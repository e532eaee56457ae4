import type { ConfigSnapshot, Scope } from '@corral/live-config';
import { SessionlessSubscribers, type SubscriberRegistration } from '@corral/live-config/internal';
import { Injectable } from '@nestjs/common';
import { Ensemble } from '../../../core/ensemble/ensemble.js';
import type { Call, FeedState, Wait } from '../../../core/operations/call.js';
import { Operation } from '../../../core/operations/operation.decorator.js';
import { hasRole, ownerOf, type Subject } from '../../../core/security/access.js';
import { authorizeReader } from '../../../core/security/authorize.js';
import { ConfigFeed, eventOf } from './config-feed.js';
import { ConfigFeeds, type FeedTarget } from './config-feeds.js';
import { FallbackFeed } from './fallback-feed.js';
import { acknowledgementOf, instanceOf, POLLER_LINGER_MS } from './hosted-watch.js';
import { AcknowledgementDto } from './inputs.js';
import { registerUnlessOutage } from './outage-registration.js';

/** What a watcher of a configuration is served from. */
export interface ConfigWatch {
  readonly feed: ConfigFeed;
  /** Whether the ensemble is reachable now. */
  readonly isConnected: () => boolean;
  /** Of a watcher that counts as a subscriber. */
  readonly registration: SubscriberRegistration | undefined;
}

const itsNamespace = ({ namespace }: Scope): Subject => ({ kind: 'namespace', namespace });

const READER = { role: 'reader', on: itsNamespace } as const;

/** How a watcher that counts as a subscriber begins. */
export interface Subscribing {
  /** Whether it already has a configuration. */
  readonly isResuming: boolean;
}

/** Viewers never get secrets. */
const asSeenBy = ({ caller }: Call, target: FeedTarget): FeedTarget =>
  hasRole(caller, 'reader', itsNamespace(target)) ? target : { ...target, masksSecrets: true };

/** Effective configurations from memory, and the subscribers that follow them without a session. */
@Injectable()
export class SubscriptionsService {
  constructor(
    private readonly feeds: ConfigFeeds,
    private readonly hosted: SessionlessSubscribers,
    private readonly ensemble: Ensemble,
  ) {}

  /** With `isSubscriber` the caller stays a subscriber for a while after the answer. */
  @Operation(READER)
  async effective(call: Call, target: FeedTarget, isSubscriber = false, wait?: Wait): Promise<FeedState> {
    const registration = isSubscriber ? await this.#host(call, target) : undefined;
    try {
      return await this.feeds.during(asSeenBy(call, target), this.ensemble.deadline(), async (feed) => {
        const stateOf = (event = feed.event!): FeedState => ({
          event,
          isCurrent: this.ensemble.isConnected && !feed.isStale,
        });
        if (wait !== undefined) await wait(feed, stateOf);
        const isNew =
          wait === undefined && registration?.known.release === 0 && registration.known.defaultsRelease === 0;
        const fallback = isNew ? await this.#fallback(target, feed) : undefined;
        return stateOf(fallback && eventOf(fallback));
      });
    } finally {
      registration?.end(POLLER_LINGER_MS);
    }
  }

  @Operation(READER)
  async earlier(call: Call, target: FeedTarget, steps: number): Promise<FeedState> {
    const reading = { masksSecrets: asSeenBy(call, target).masksSecrets === true, signal: this.ensemble.deadline() };
    const snapshot = await this.ensemble.within(this.hosted.starts.earlier(instanceOf(target), steps, reading));
    return { event: eventOf(snapshot), isCurrent: true };
  }

  /** With `subscribing` the caller is a subscriber while it watches. */
  @Operation(READER)
  async watch(
    call: Call,
    target: FeedTarget,
    subscribing: Subscribing | undefined,
    follow: (watch: ConfigWatch) => Promise<void>,
  ): Promise<void> {
    const registration = subscribing && (await this.#host(call, target));
    const isConnected = (): boolean => this.ensemble.isConnected;
    try {
      await this.feeds.during(asSeenBy(call, target), this.ensemble.deadline(), async (shared) => {
        const fallback = subscribing?.isResuming === false ? await this.#fallback(target, shared) : undefined;
        if (fallback === undefined) return follow({ feed: shared, isConnected, registration });
        const feed = new FallbackFeed(fallback, shared);
        const ended = new AbortController();
        const catchUp = (): void => feed.catchUp();
        this.hosted.starts.answered(instanceOf(target), fallback, ended.signal).then(catchUp, catchUp);
        return follow({ feed, isConnected, registration }).finally(() => {
          feed.close();
          ended.abort();
        });
      });
    } finally {
      registration?.end();
    }
  }

  @Operation(READER)
  async acknowledge({ caller }: Call, scope: Scope, instanceId: string, input: AcknowledgementDto): Promise<void> {
    authorizeReader(caller, itsNamespace(scope), 'acknowledge releases');
    const { error, profiles = [], revision } = input;
    const subscriber = { instanceId, profiles, owner: ownerOf(caller) };
    if (!this.ensemble.isConnected) await this.ensemble.connected();
    return this.ensemble.within(this.hosted.acknowledge(scope, subscriber, acknowledgementOf(revision, error)));
  }

  /** `checkSubscriber` has seen that the target names its instance. */
  #host({ caller }: Call, target: FeedTarget): Promise<SubscriberRegistration> {
    const { instanceId, labels, profiles, ...scope } = target;
    authorizeReader(caller, itsNamespace(scope), 'subscribe');
    return registerUnlessOutage(this.ensemble, target, () =>
      this.hosted.host(scope, { instanceId: instanceId!, labels, profiles, owner: ownerOf(caller) }),
    );
  }

  /** What a new subscriber starts on, if running instances have rejected what the feed shows. */
  async #fallback(target: FeedTarget, feed: ConfigFeed): Promise<ConfigSnapshot | undefined> {
    if (!this.ensemble.isConnected) return undefined;
    const { revision } = feed.event!;
    const options = { masksSecrets: target.masksSecrets === true, signal: this.ensemble.deadline() };
    // The feed keeps its last state when znodes are damaged, and a start must not fail where it does not.
    const fallback = await this.hosted.starts
      .fallback(instanceOf(target), acknowledgementOf(revision, undefined), options)
      .catch(() => undefined);
    return feed.event!.revision === revision ? fallback : undefined;
  }
}
