import type { PreflightQuestion } from '@corral/api';
import { applicationOf, invalidField, theNamespace } from '@corral/api/internal';
import type { ConfigSnapshot, Scope } from '@corral/live-config';
import { limits } from '@corral/live-config/internal';
import {
  type Arrival,
  hasRole,
  type HostedConnection,
  numbersOf,
  ownerOf,
  type Seat,
  type SessionlessSubscriber,
  SessionlessSubscribers,
  type SubscriberRegistration,
} from '@corral/serving';
import { Injectable } from '@nestjs/common';
import { Ensemble } from '../../../core/ensemble/ensemble.js';
import type { Feed, FeedEvent } from '../../../core/feeds/feed.js';
import { ApiService, type Served } from '../../../core/operations/api.service.js';
import type { Call, FeedState, Wait, Watcher } from '../../../core/operations/call.js';
import { ConfigFeed, effectiveDocument, eventOf } from './config-feed.js';
import { ConfigFeeds, type FeedTarget } from './config-feeds.js';
import { checkSubscriber, instanceOf, resumeFrom } from './hosted-watch.js';
import type { AcknowledgementDto, EffectiveQuery, SubscriberQuery } from './inputs.js';
import { MissedStarts } from './missed-starts.js';
import { registerUnlessOutage } from './outage-registration.js';
import { type Preflight, QuestionsFeed } from './questions-feed.js';
import { type SubscriberRef, type SubscriptionOperations, SUBSCRIPTIONS } from './subscriptions.table.js';

/** How a reader that counts as a subscriber connects. */
interface SubscriberOptions extends Pick<Arrival, 'confirms' | 'heartbeats' | 'host' | 'incarnation'> {
  /** Whether the subscriber already has a configuration. */
  readonly isResuming: boolean;
}

/** The subscribers of a platform hear of a preflight within this time of each other. */
const PREFLIGHT_SHARED_MS = 1000;

const runsNothing = (registration: SubscriberRegistration | undefined): boolean =>
  registration?.known.release === 0 && registration.known.defaultsRelease === 0;

/** The signal aborts when the record is lost, or when a rollout needs the subscriber to prove with a new stream that it is alive. */
function endOfStream(connection: HostedConnection): AbortSignal {
  const called = new AbortController();
  connection.onRollCall?.(() => called.abort());
  return AbortSignal.any([connection.lost, called.signal]);
}

/** Masks the secrets for a caller that is only a viewer. */
const asSeenBy = ({ caller }: Call, target: FeedTarget): FeedTarget =>
  hasRole(caller, 'reader', theNamespace(target)) ? target : { ...target, masksSecrets: true };

/** Serves effective configurations from memory, and hosts the subscribers that follow them without a session. */
@Injectable()
export class SubscriptionsService extends ApiService<SubscriptionOperations> {
  readonly #missedStarts: MissedStarts;
  /** The preflights that are being loaded or have just been. All subscribers that see the same releases share one. */
  readonly #preflights = new Map<string, Promise<FeedEvent>>();

  protected readonly operations: Served<SubscriptionOperations> = {
    effective: (request, { call }, wait) => {
      const { acknowledge = false, earlier, index } = request;
      if (earlier !== undefined && (acknowledge || index !== undefined))
        throw invalidField('query.earlier', 'must not be combined with index or acknowledge');
      if (earlier !== undefined) return this.#earlier(call, targetOf(request), earlier);
      if (acknowledge && index !== undefined) call.checkRoom?.();
      return this.#effective(call, targetOf(request), subscribingOf(request, index), wait);
    },
    watch: (request, { call }, watcher) =>
      this.#watch(call, targetOf(request), subscribingOf(request, watcher.revision), watcher),
    subscribe: (request, { call }, watcher) => {
      const subscribing = { ...subscribingOf({ ...request, acknowledge: true }, watcher.revision)!, confirms: true };
      return this.#watch(call, targetOf(request), subscribing, watcher);
    },
    acknowledge: (request, { call }) => this.#acknowledge(call, applicationOf(request), request.instance, request),
    declare: async (request, { signal }) => ({
      id: await this.hosted.declare(applicationOf(request), request.declaration, signal),
    }),
    reportFlags: (request) => this.ensemble.within(this.hosted.reportFlags(applicationOf(request), request.flags)),
    heartbeat: (request, { call }) => {
      const [scope, subscriber] = [applicationOf(request), subscriberOf(request, call)];
      return this.hosted.renewFromMemory(scope, subscriber) ? undefined : this.#renew(scope, subscriber);
    },
    leave: async (request, { call }) => {
      const [scope, ending] = [applicationOf(request), request.failed === true ? 'lost' : 'left'] as const;
      if (!this.ensemble.isConnected) await this.ensemble.connected();
      return this.ensemble.within(this.hosted.leave(scope, subscriberOf(request, call), ending));
    },
  };

  constructor(
    private readonly feeds: ConfigFeeds,
    private readonly hosted: SessionlessSubscribers,
    ensemble: Ensemble,
  ) {
    super(SUBSCRIPTIONS, ensemble);
    this.#missedStarts = new MissedStarts(ensemble, hosted);
  }

  /** Validates and authorizes `subscribe`, but only gives the subscriber a seat. @throws ProblemError */
  seat(call: Call, fields: object, changed: () => void): Seat {
    const request = this.check('subscribe', fields) as SubscriberRef & SubscriberQuery;
    this.authorize(call, 'subscribe', request);
    return this.hosted.seat(applicationOf(request), subscriberOf(request, call), changed);
  }

  /** Authorizes `heartbeat` once, and returns a function that serves it from memory, or returns false. @throws ProblemError */
  renewerOf(call: Call, request: object): () => boolean {
    const subscriber = request as SubscriberRef & SubscriberQuery;
    this.authorize(call, 'heartbeat', request);
    return this.hosted.renewerOf(applicationOf(subscriber), subscriberOf(subscriber, call));
  }

  /** Works like `SessionlessSubscribers.noteHangUp`, for a subscriber whose watch is open. */
  noteHangUp(request: object): () => void {
    const { incarnation, instance, profiles } = request as SubscriberRef & SubscriberQuery;
    return this.hosted.noteHangUp(applicationOf(request as SubscriberRef), {
      instanceId: instance,
      profiles,
      incarnation,
    });
  }

  /** Reads or long-polls a configuration. With `subscribing`, the caller stays a subscriber for a while after the answer. */
  async #effective(call: Call, target: FeedTarget, subscribing?: SubscriberOptions, wait?: Wait): Promise<FeedState> {
    const registration = subscribing && (await this.#registerSubscriber(call, target, subscribing, false));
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
        // A poller whose record has expired gets the configuration again at once. Otherwise it would be listed without a release until the
        // next one is published.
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

  async #earlier(call: Call, target: FeedTarget, steps: number): Promise<FeedState> {
    const reading = { masksSecrets: asSeenBy(call, target).masksSecrets === true, signal: this.ensemble.deadline() };
    const snapshot = await this.ensemble.within(this.hosted.starts.earlier(instanceOf(target), steps, reading));
    return { event: eventOf(snapshot), isCurrent: true };
  }

  /** Streams a configuration. With `subscribing`, the caller is a subscriber while it watches, and for a while afterwards. */
  async #watch(
    call: Call,
    target: FeedTarget,
    subscribing: SubscriberOptions | undefined,
    { absentMs, follow, revision }: Watcher,
  ): Promise<void> {
    // A caller without room for its stream does not become a subscriber either.
    if (subscribing !== undefined) call.checkRoom?.();
    const registration = subscribing && (await this.#registerSubscriber(call, target, subscribing, true));
    const answersRollCalls = subscribing?.heartbeats === true && subscribing.confirms !== true;
    const until = registration && (answersRollCalls ? endOfStream(registration) : registration.lost);
    const serve = (configs: ConfigFeed): Promise<void> => {
      const feed = subscribing?.confirms === true ? this.#withQuestions(configs, target, registration!) : configs;
      return follow(feed, registration && { from: resumeFrom(registration, revision), until });
    };
    const isStarting = subscribing?.isResuming === false && runsNothing(registration);
    try {
      if (isStarting && subscribing.confirms === true) await this.#offerAsCanary(call, target, subscribing);
      await this.feeds.during(asSeenBy(call, target), this.ensemble.deadline(), async (shared) => {
        const isElsewhere = revision !== undefined && revision !== shared.event!.revision;
        // The watcher may come from a platform that was further, and must not go back to an earlier release.
        if (isElsewhere && this.ensemble.isConnected && !shared.isDamaged) await this.ensemble.within(shared.reread());
        const mayFallBack = isStarting || (isElsewhere && runsNothing(registration));
        const fallback = mayFallBack ? await this.#fallback(target, shared) : undefined;
        // A subscriber that another platform has given the fallback keeps it until it has answered.
        if (fallback === undefined || !(isStarting || eventOf(fallback).revision === revision)) return serve(shared);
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
      registration?.end(limits.presenceMs, (absentMs?.() ?? 0) > 0);
      // A watch on a link also ends while its process stays connected, so the link reports its hang-ups itself.
      if (absentMs === undefined && subscribing?.confirms === true) registration?.noteHangUp?.();
    }
  }

  async #acknowledge(call: Call, scope: Scope, instanceId: string, input: AcknowledgementDto): Promise<void> {
    const { caller } = call;
    const { harmful, incarnation, profiles = [], revision, running, ...said } = input;
    const checkWanted = (): void => call.checkConnected();
    const subscriber = { instanceId, profiles, incarnation, owner: ownerOf(caller), checkWanted };
    const acknowledgement = {
      ...said,
      ...numbersOf(revision),
      isHarmed: harmful,
      running: running === undefined ? undefined : numbersOf(running),
    };
    if (!this.ensemble.isConnected) await this.ensemble.connected();
    return this.ensemble.within(this.hosted.acknowledge(scope, subscriber, acknowledgement));
  }

  async #renew(scope: Scope, subscriber: SessionlessSubscriber): Promise<void> {
    if (!this.ensemble.isConnected) await this.ensemble.connected();
    return this.ensemble.within(this.hosted.heartbeat(scope, subscriber));
  }

  #withQuestions(configs: ConfigFeed, target: FeedTarget, connection: HostedConnection): Feed {
    return new QuestionsFeed(configs, connection, (request) =>
      this.#preflight(target, configs.event!.revision, request),
    );
  }

  #preflight(target: FeedTarget, revision: string, request: Preflight): Promise<FeedEvent> {
    const { application, masksSecrets = false, namespace, profiles } = target;
    const key = JSON.stringify([request.id, namespace, application, profiles, masksSecrets, revision]);
    const known = this.#preflights.get(key);
    if (known !== undefined) return known;
    const loading = this.hosted.starts
      .preflight(instanceOf(target), request, { masksSecrets, signal: this.ensemble.deadline() })
      .then((snapshot): FeedEvent => {
        const question: PreflightQuestion = { id: request.id, config: effectiveDocument(snapshot) };
        return { revision, kind: 'preflight', text: JSON.stringify(question) };
      })
      .finally(() => this.ensemble.clock.background.after(PREFLIGHT_SHARED_MS, () => this.#preflights.delete(key)));
    this.#preflights.set(key, loading);
    return loading;
  }

  /** Registers the caller as a subscriber. `checkSubscriber` has already ensured that the target names its instance. */
  async #registerSubscriber(
    call: Call,
    target: FeedTarget,
    { isResuming, ...process }: SubscriberOptions,
    isStream: boolean,
  ): Promise<HostedConnection> {
    const { instanceId, labels, profiles, ...scope } = target;
    const subscriber = { instanceId: instanceId!, labels, profiles, owner: ownerOf(call.caller), ...process };
    let isRecorded = false;
    const connection = await registerUnlessOutage(this.ensemble, target, async () => {
      const hosted = await this.hosted.host(scope, {
        ...subscriber,
        request: { isStream, isResuming: isResuming && !this.#missedStarts.has(scope, subscriber) },
        checkWanted: () => call.checkConnected(),
      });
      isRecorded = true;
      this.#missedStarts.forget(scope, subscriber);
      return hosted;
    });
    if (!isRecorded && !isResuming && process.incarnation === undefined)
      this.#missedStarts.note(scope, { ...subscriber, request: { isStream, isResuming } });
    return connection;
  }

  /**
   * Offers a starting subscriber to a rollout as a canary. A value that is read at start reaches only a process that starts with it, and in
   * a Kubernetes Deployment that process has a new name.
   */
  async #offerAsCanary({ caller }: Call, target: FeedTarget, { incarnation }: SubscriberOptions): Promise<void> {
    if (!this.ensemble.isConnected) return;
    const instance = instanceOf(target);
    const subscriber = { ...instance, incarnation, owner: ownerOf(caller) };
    // If the announcement fails, the rollout waits for the next process.
    const announce = (): void =>
      void this.hosted.announceStart(applicationOf(instance), subscriber).catch(() => undefined);
    await this.hosted.starts.awaitCanaryChoice(instance, announce, this.ensemble.deadline());
  }

  /** Returns the configuration that a new subscriber starts with, if running instances have rejected the one that the feed shows. */
  async #fallback(target: FeedTarget, feed: ConfigFeed): Promise<ConfigSnapshot | undefined> {
    if (!this.ensemble.isConnected) return undefined;
    const { revision } = feed.event!;
    const options = { masksSecrets: target.masksSecrets === true, signal: this.ensemble.deadline() };
    // Errors are ignored: the feed keeps its last state when znodes are damaged, and a start must not fail while the feed can still serve
    // it.
    const fallback = await this.hosted.starts
      .fallback(instanceOf(target), numbersOf(revision), options)
      .catch(() => undefined);
    return feed.event!.revision === revision ? fallback : undefined;
  }
}

function subscribingOf(
  { acknowledge, heartbeats, host, incarnation }: EffectiveQuery,
  lastSeen: string | undefined,
): SubscriberOptions | undefined {
  return acknowledge === true ? { isResuming: lastSeen !== undefined, incarnation, host, heartbeats } : undefined;
}

function targetOf(request: Scope & EffectiveQuery): FeedTarget {
  const { acknowledge, instance: instanceId, labels = {}, profiles = [], secrets } = request;
  const { namespace, application } = applicationOf(request);
  const target = {
    namespace,
    application,
    profiles,
    instanceId,
    labels,
    masksSecrets: secrets === 'masked' || undefined,
  };
  if (acknowledge === true) checkSubscriber(instanceId, 'query.instance');
  return target;
}

function subscriberOf(
  { incarnation, instance, profiles = [] }: SubscriberRef & SubscriberQuery,
  { caller }: Call,
): SessionlessSubscriber {
  return { instanceId: instance, profiles, incarnation, owner: ownerOf(caller) };
}

/** The feed of one new subscriber. It shows a fallback, and follows the shared feed from its next change or `catchUp` on. */
class FallbackFeed extends ConfigFeed {
  readonly #shared: ConfigFeed;
  readonly close: () => void;

  constructor(fallback: ConfigSnapshot, shared: ConfigFeed) {
    super();
    this.#shared = shared;
    this.accept(fallback);
    this.close = shared.onChange({ changed: () => this.catchUp(), ended: (reason) => this.end(reason) });
  }

  catchUp(): void {
    this.put(this.#shared.event!);
  }
}
