import type { ConfigSnapshot, Scope } from '@corral/live-config';
import {
  type Arrival,
  type HostedConnection,
  SessionlessSubscribers,
  type SubscriberRegistration,
} from '@corral/live-config/internal';
import { Injectable } from '@nestjs/common';
import { Ensemble } from '../../../core/ensemble/ensemble.js';
import type { Feed } from '../../../core/feeds/feed.js';
import type { Call, FeedState, Wait } from '../../../core/operations/call.js';
import { Operation } from '../../../core/operations/operation.decorator.js';
import { hasRole, ownerOf, type Subject } from '../../../core/security/access.js';
import { authorizeReader } from '../../../core/security/authorize.js';
import { ConfigFeed, eventOf } from './config-feed.js';
import { ConfigFeeds, type FeedTarget } from './config-feeds.js';
import { FallbackFeed } from './fallback-feed.js';
import { instanceOf, numbersOf } from './hosted-watch.js';
import { AcknowledgementDto, type LeaveQuery, type SubscriberQuery } from './inputs.js';
import { registerUnlessOutage } from './outage-registration.js';
import { QuestionsFeed } from './questions-feed.js';

/** What a watcher of a configuration is served from. */
export interface ConfigWatch {
  readonly feed: Feed;
  /** Whether the ensemble is reachable now. */
  readonly isConnected: () => boolean;
  /** Of a watcher that counts as a subscriber. */
  readonly registration: SubscriberRegistration | undefined;
}

const itsNamespace = ({ namespace }: Scope): Subject => ({ kind: 'namespace', namespace });

const READER = { role: 'reader', on: itsNamespace } as const;

/** How a reader that counts as a subscriber connects. */
export interface Subscribing extends Pick<Arrival, 'confirms' | 'heartbeats' | 'host' | 'incarnation'> {
  /** Whether it already has a configuration. */
  readonly isResuming: boolean;
}

const runsNothing = (registration: SubscriberRegistration | undefined): boolean =>
  registration?.known.release === 0 && registration.known.defaultsRelease === 0;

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

  /** With `subscribing` the caller stays a subscriber for a while after the answer. */
  @Operation(READER)
  async effective(call: Call, target: FeedTarget, subscribing?: Subscribing, wait?: Wait): Promise<FeedState> {
    const registration = subscribing && (await this.#host(call, target, subscribing, false));
    let isCalled = false;
    let endWait: (() => void) | undefined;
    registration?.onRollCall?.(() => {
      isCalled = true;
      endWait?.();
    });
    try {
      return await this.feeds.during(asSeenBy(call, target), this.ensemble.deadline(), async (feed) => {
        const stateOf = (event = feed.event!): FeedState => ({
          event,
          isCurrent: this.ensemble.isConnected && !feed.isStale,
        });
        // A poller whose record has expired would otherwise be listed without a release until the next one.
        const isResent = registration?.isResendDue === true && feed.event!.revision !== '0.0';
        if (wait !== undefined && !isResent && !isCalled) await wait(feed, stateOf, (end) => (endWait = end));
        const fallback =
          wait === undefined && runsNothing(registration) ? await this.#fallback(target, feed) : undefined;
        return stateOf(fallback && eventOf(fallback));
      });
    } finally {
      registration?.end();
    }
  }

  @Operation(READER)
  async earlier(call: Call, target: FeedTarget, steps: number): Promise<FeedState> {
    const reading = { masksSecrets: asSeenBy(call, target).masksSecrets === true, signal: this.ensemble.deadline() };
    const snapshot = await this.ensemble.within(this.hosted.starts.earlier(instanceOf(target), steps, reading));
    return { event: eventOf(snapshot), isCurrent: true };
  }

  /** With `subscribing` the caller is a subscriber while it watches, and for a while after. */
  @Operation(READER)
  async watch(
    call: Call,
    target: FeedTarget,
    subscribing: Subscribing | undefined,
    follow: (watch: ConfigWatch) => Promise<void>,
  ): Promise<void> {
    const registration = subscribing && (await this.#host(call, target, subscribing, true));
    const serve = (configs: ConfigFeed): Promise<void> => {
      const feed = subscribing?.confirms === true ? this.#withQuestions(configs, target, registration!) : configs;
      return follow({ feed, isConnected: () => this.ensemble.isConnected, registration });
    };
    try {
      await this.feeds.during(asSeenBy(call, target), this.ensemble.deadline(), async (shared) => {
        const fallback =
          subscribing?.isResuming === false && runsNothing(registration)
            ? await this.#fallback(target, shared)
            : undefined;
        if (fallback === undefined) return serve(shared);
        const feed = new FallbackFeed(fallback, shared);
        const ended = new AbortController();
        const catchUp = (): void => feed.catchUp();
        this.hosted.starts.answered(instanceOf(target), fallback, ended.signal).then(catchUp, catchUp);
        return serve(feed).finally(() => {
          feed.close();
          ended.abort();
        });
      });
    } finally {
      registration?.end();
    }
  }

  @Operation(READER)
  async acknowledge(call: Call, scope: Scope, instanceId: string, input: AcknowledgementDto): Promise<void> {
    const { caller } = call;
    authorizeReader(caller, itsNamespace(scope), 'acknowledge releases');
    const { error, harmful, incarnation, preflight, profiles = [], revision, running, soaked, unconfirmed } = input;
    const checkWanted = (): void => call.checkConnected();
    const subscriber = { instanceId, profiles, incarnation, owner: ownerOf(caller), checkWanted };
    const said = {
      ...numbersOf(revision),
      error,
      preflight,
      soaked,
      counts: input.counts,
      unconfirmed,
      isHarmed: harmful,
      running: running === undefined ? undefined : numbersOf(running),
    };
    if (!this.ensemble.isConnected) await this.ensemble.connected();
    return this.ensemble.within(this.hosted.acknowledge(scope, subscriber, said));
  }

  @Operation({ ...READER, rate: 'renewals' })
  async heartbeat(
    { caller }: Call,
    scope: Scope,
    instanceId: string,
    { incarnation, profiles = [] }: SubscriberQuery,
  ): Promise<void> {
    authorizeReader(caller, itsNamespace(scope), 'send heartbeats');
    if (!this.ensemble.isConnected) await this.ensemble.connected();
    return this.ensemble.within(
      this.hosted.heartbeat(scope, { instanceId, profiles, incarnation, owner: ownerOf(caller) }),
    );
  }

  @Operation(READER)
  async leave(
    { caller }: Call,
    scope: Scope,
    instanceId: string,
    { failed, incarnation, profiles = [] }: LeaveQuery,
  ): Promise<void> {
    authorizeReader(caller, itsNamespace(scope), 'end subscriptions');
    const subscriber = { instanceId, profiles, incarnation, owner: ownerOf(caller) };
    if (!this.ensemble.isConnected) await this.ensemble.connected();
    return this.ensemble.within(this.hosted.leave(scope, subscriber, failed === true ? 'lost' : 'left'));
  }

  #withQuestions(configs: ConfigFeed, target: FeedTarget, connection: HostedConnection): Feed {
    return new QuestionsFeed(configs, connection, (request) => {
      const reading = { masksSecrets: target.masksSecrets === true, signal: this.ensemble.deadline() };
      return this.hosted.starts.preflight(instanceOf(target), request, reading);
    });
  }

  /** `checkSubscriber` has seen that the target names its instance. */
  #host(
    call: Call,
    target: FeedTarget,
    { isResuming, ...process }: Subscribing,
    isStream: boolean,
  ): Promise<HostedConnection> {
    const { caller } = call;
    const { instanceId, labels, profiles, ...scope } = target;
    authorizeReader(caller, itsNamespace(scope), 'subscribe');
    return registerUnlessOutage(this.ensemble, target, () =>
      this.hosted.host(scope, {
        instanceId: instanceId!,
        labels,
        profiles,
        owner: ownerOf(caller),
        ...process,
        request: { isStream, isResuming },
        checkWanted: () => call.checkConnected(),
      }),
    );
  }

  /** What a new subscriber starts on, if running instances have rejected what the feed shows. */
  async #fallback(target: FeedTarget, feed: ConfigFeed): Promise<ConfigSnapshot | undefined> {
    if (!this.ensemble.isConnected) return undefined;
    const { revision } = feed.event!;
    const options = { masksSecrets: target.masksSecrets === true, signal: this.ensemble.deadline() };
    // The feed keeps its last state when znodes are damaged, and a start must not fail where it does not.
    const fallback = await this.hosted.starts
      .fallback(instanceOf(target), numbersOf(revision), options)
      .catch(() => undefined);
    return feed.event!.revision === revision ? fallback : undefined;
  }
}
