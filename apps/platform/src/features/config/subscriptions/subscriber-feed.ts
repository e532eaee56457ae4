import type { Candidates, InstanceIdentity } from '@corral/live-config/internal';
import { ConfigFeed } from './config-feed.js';
import type { SubscribedFeed } from './subscribed-feed.js';

/** A feed that several readers share. It is closed when the last of them has released it. */
export interface SharedFeed {
  readonly feed: SubscribedFeed;
  readonly release: () => void;
}

interface FollowedFeed {
  readonly feed: SubscribedFeed;
  readonly candidates: Candidates;
  stop(): void;
}

const isSame = (one: Candidates, other: Candidates): boolean =>
  one.own === other.own && one.defaults === other.defaults;

/**
 * The feed of one reader. It sends no request to the ensemble, but forwards one of the feeds that all readers of its application share:
 * that of the stable releases, or that of the candidate releases for which a rollout has selected this reader.
 *
 * A shared feed names its candidates by number and shows the stable release once their rollout is over. So a reader that has yet to move
 * may get a release late, but never one that is not meant for it.
 */
export class SubscriberFeed extends ConfigFeed {
  readonly #instance: InstanceIdentity | undefined;
  readonly #share: (candidates: Candidates) => SharedFeed;
  #present: FollowedFeed;
  /** The feed that this reader moves to, as soon as that feed shows the right releases. */
  #next: FollowedFeed | undefined;
  /** The last event of the present feed that has been forwarded or skipped. */
  #passedOn: ConfigFeed['event'];

  /** No rollout selects a reader without an `instance`. */
  constructor(instance: InstanceIdentity | undefined, share: (candidates: Candidates) => SharedFeed) {
    super();
    this.#instance = instance;
    this.#share = share;
    this.#present = this.#follow({});
    this.#update();
  }

  override get isStale(): boolean {
    return this.#present.feed.isStale;
  }

  get isDamaged(): boolean {
    return this.#present.feed.isDamaged;
  }

  get isRefused(): boolean {
    return this.#present.feed.isRefused || this.#next?.feed.isRefused === true;
  }

  get isLoading(): boolean {
    return this.#present.feed.isLoading;
  }

  /** Whether the feed reflects the first `writes` writes of this platform. */
  shows(writes: number): boolean {
    return this.#next === undefined && this.#present.feed.shows(writes);
  }

  /** Resolves when the feed reflects the first `writes` writes of this platform. */
  catchUp(writes: number): Promise<void> {
    return this.#readPresentAndNext((feed) => feed.catchUp(writes));
  }

  /** Resolves when the feed shows the releases that the platform's member has now. */
  reread(): Promise<void> {
    return this.#readPresentAndNext((feed) => feed.reread());
  }

  /** Resolves with the first state. @throws ProblemError */
  async started(signal: AbortSignal): Promise<void> {
    for (let awaited: FollowedFeed | undefined; awaited !== this.#present;) {
      awaited = this.#present;
      try {
        await awaited.feed.started(signal);
      } catch (error) {
        if (awaited === this.#present) throw error;
      }
    }
  }

  /** @throws ProblemError if this platform lacks the key of the current release */
  checkKey(): void {
    this.#present.feed.checkKey();
  }

  close(): void {
    this.end(new DOMException('the watch has ended', 'AbortError'));
    this.#present.stop();
    this.#next?.stop();
  }

  /** Runs `read` on the present feed. The read may reveal that the reader belongs to another feed, which is then read too. */
  async #readPresentAndNext(read: (feed: SubscribedFeed) => Promise<void>): Promise<void> {
    const readUnlessLeft = (followed: FollowedFeed): Promise<void> =>
      read(followed.feed).catch((error: unknown) => {
        if (followed === this.#present || followed === this.#next) throw error;
      });
    const first = this.#present;
    await readUnlessLeft(first);
    const second = this.#next ?? this.#present;
    if (second !== first) await readUnlessLeft(second);
  }

  #follow(candidates: Candidates): FollowedFeed {
    const { feed, release } = this.#share(candidates);
    const stops = [
      feed.onChange({ changed: this.#update, ended: (reason) => this.end(reason) }),
      feed.onRollouts(this.#update),
      release,
    ];
    return { feed, candidates, stop: () => stops.splice(0).forEach((stop) => stop()) };
  }

  readonly #update = (): void => {
    const shown = this.#present.feed;
    if (this.#instance !== undefined) this.#move(this.#instance);
    const { event } = this.#present.feed;
    const isSameAfterMove = this.#present.feed !== shown && event?.revision === this.event?.revision;
    if (event === undefined || event === this.#passedOn) return;
    this.#passedOn = event;
    if (!isSameAfterMove) this.put(event);
  };

  #move(instance: InstanceIdentity): void {
    const wanted = this.#present.feed.choiceFor(instance);
    if (wanted === undefined) return;
    if (this.#next !== undefined && !isSame(this.#next.candidates, wanted.candidates)) {
      this.#next.stop();
      this.#next = undefined;
    }
    if (isSame(this.#present.candidates, wanted.candidates)) return;
    const next = (this.#next ??= this.#follow(wanted.candidates));
    // Both feeds must agree before the move, because one may have read a change that the other has not, and a reader must never go back to
    // an older state.
    const isReady =
      next.feed.event?.revision === wanted.revision && next.feed.choiceFor(instance)?.revision === wanted.revision;
    if (!isReady && this.event !== undefined) return;
    this.#present.stop();
    [this.#present, this.#next] = [next, undefined];
  }
}
