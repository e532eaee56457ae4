/**
 * Most of what a fleet follows is the same for many processes and does not change, yet a watch costs each of them a turn in the queue,
 * requests to the ensemble, and memory. Two kinds of follows therefore need no watch of their own. All that follow a service without a
 * filter form a *topic*, with one feed and one listener. A subscriber that is current takes a *seat* among the resting subscribers.
 *
 * Neither ever refuses: whatever is in doubt opens the ordinary watch, which catches up or reports the error.
 */
import type { FollowDto, ServiceRef } from '@corral/api/internal';
import type { Seat } from '@corral/serving';
import { Inject, Injectable } from '@nestjs/common';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { followStaleness } from '../../core/feeds/follow-staleness.js';
import { RateLimits } from '../../core/limits/rate-limits.js';
import type { Call } from '../../core/operations/call.js';
import { SubscriptionsService } from '../config/subscriptions/subscriptions.service.js';
import { InstancesService, isAhead } from '../registry/instances.service.js';
import { RegistryFeeds, type ServiceFeed } from '../registry/registry-feeds.js';
import { feedRevisionIn, hasNoSoaks, type ReadFeed } from './feed-cursor.js';

export const NEEDS_WATCH = Symbol('needs a watch');

export interface SharedFollower {
  /** Called when the feed may have news, or `feedFor` another result. */
  sharedChanged(): void;
  /** Lists the follower of a topic as a caller, with its report. Only a drain or a viewer needs that. */
  introduce(): void;
}

export interface SharedFollow {
  /** The service of a topic. */
  readonly service?: string;
  /** Returns the feed for a follower with this revision, or `undefined` while that is loading. `isOpen` says that it has the feed already. */
  feedFor(revision: string | undefined, isOpen: boolean): ReadFeed | typeof NEEDS_WATCH | undefined;
  leave(follower: SharedFollower): void;
}

class ServiceTopic implements SharedFollow {
  readonly followers = new Set<SharedFollower>();
  readonly stops: (() => void)[] = [];
  feed: ServiceFeed | undefined;
  hasEnded = false;

  constructor(readonly service: string) {}

  feedFor(revision: string | undefined, isOpen: boolean): ReadFeed | typeof NEEDS_WATCH | undefined {
    if (this.hasEnded) return NEEDS_WATCH;
    return !isOpen && isAhead(revision, this.feed?.state?.revision) ? NEEDS_WATCH : this.feed;
  }

  leave(follower: SharedFollower): void {
    if (this.followers.delete(follower) && this.followers.size === 0) this.end();
  }

  readonly changed = (): void => {
    for (const follower of this.followers) follower.sharedChanged();
  };

  readonly end = (): void => {
    this.hasEnded = true;
    for (const stop of this.stops.splice(0)) stop();
    this.changed();
  };
}

/** The feed of a resting subscriber has no events, because any news ends the rest. */
class RestingFollow implements SharedFollow, ReadFeed {
  readonly #seat: Seat;
  readonly #stopStaleness: () => void;

  constructor(seat: Seat, ensemble: Ensemble, changed: () => void) {
    this.#seat = seat;
    this.#stopStaleness = followStaleness(ensemble, seat, changed);
  }

  get isStale(): boolean {
    return this.#seat.isStale;
  }

  since(): readonly never[] {
    return [];
  }

  feedFor(revision: string | undefined): ReadFeed | typeof NEEDS_WATCH | undefined {
    const mayRest = hasNoSoaks(revision) && this.#seat.mayRestAt(feedRevisionIn(revision)!);
    if (mayRest === undefined) return undefined;
    return mayRest ? this : NEEDS_WATCH;
  }

  leave(): void {
    this.#stopStaleness();
    this.#seat.leave();
  }
}

@Injectable()
export class SharedFollows {
  @Inject(Ensemble) private readonly ensemble!: Ensemble;
  @Inject(RegistryFeeds) private readonly feeds!: RegistryFeeds;
  @Inject(InstancesService) private readonly instances!: InstancesService;
  @Inject(SubscriptionsService) private readonly subscriptions!: SubscriptionsService;
  @Inject(RateLimits) private readonly limits!: RateLimits;
  readonly #topics = new Map<string, ServiceTopic>();

  /** Returns `undefined` if the follow needs a watch of its own, or would be refused. */
  join(
    { isReported, kind, request, revision }: FollowDto,
    call: Call,
    follower: SharedFollower,
  ): SharedFollow | undefined {
    const isTopic = kind === 'service' && typeof request['service'] === 'string' && Object.keys(request).length === 1;
    const mayRest = kind === 'subscription' && isReported === true && hasNoSoaks(revision);
    if (!this.ensemble.isConnected || !(isTopic || mayRest)) return undefined;
    try {
      this.limits.take('reads', call);
      return isTopic
        ? this.#joinTopic(request as unknown as ServiceRef, call, follower)
        : this.#rest(request, call, follower);
    } catch {
      return undefined;
    }
  }

  #rest(request: object, call: Call, follower: SharedFollower): SharedFollow {
    const changed = (): void => follower.sharedChanged();
    return new RestingFollow(this.subscriptions.seat(call, request, changed), this.ensemble, changed);
  }

  #joinTopic(request: ServiceRef, call: Call, follower: SharedFollower): SharedFollow {
    const known = this.#topics.get(request.service);
    // The name of an open topic has been validated.
    this.instances.authorizeWatch(call, known === undefined ? this.instances.check('watch', request) : request);
    const topic = known ?? this.#open(request.service);
    topic.followers.add(follower);
    return topic;
  }

  #open(service: string): ServiceTopic {
    const topic = new ServiceTopic(service);
    const { changed, end, followers, stops } = topic;
    const introduceAll = (): void => followers.forEach((follower) => follower.introduce());
    const use = (feed: ServiceFeed): Promise<void> =>
      new Promise((resolve) => {
        if (topic.hasEnded) return resolve();
        topic.feed = feed;
        stops.push(resolve, followStaleness(this.ensemble, feed, changed));
        stops.push(feed.onChange({ changed, ended: end }));
        changed();
      });
    this.feeds.during(service, this.ensemble.deadline(), use).catch(end);
    this.#topics.set(service, topic);
    stops.push(() => this.#topics.delete(service), this.instances.callers.addSource(service, introduceAll));
    return topic;
  }
}
