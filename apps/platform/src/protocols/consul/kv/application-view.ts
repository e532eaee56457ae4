import type { Ensemble } from '../../../core/ensemble/ensemble.js';
import type { FeedTarget } from '../../../features/config/subscriptions/config-feeds.js';
import type { SubscriberFeed } from '../../../features/config/subscriptions/subscriber-feed.js';
import { sharedBarrier } from '../queries/barrier.js';
import { IndexedView } from '../queries/indexed-view.js';
import type { ReleaseKeys } from './release-keys.js';
import type { ReleaseLoader } from './release-loader.js';

const RETRY_MS = 1_000;

/** The keys of the release that a feed shows. All of them have one index, so Spring refreshes once for a release. */
export class ApplicationView extends IndexedView<ReleaseKeys> {
  #revision: string | undefined;
  #retry: unknown;
  #hasEnded = false;

  constructor(
    private readonly ensemble: Ensemble,
    private readonly feed: SubscriberFeed,
    private readonly loader: ReleaseLoader,
    private readonly target: FeedTarget,
  ) {
    super();
    feed.onChange({ changed: () => this.#follow(), ended: () => (this.#hasEnded = true) });
  }

  /** To be waited for before a read. Without the ensemble, the last release that was loaded stays. */
  loading(): Promise<void> | undefined {
    if (this.#revision === this.feed.event!.revision) return undefined;
    return this.#revision === undefined || this.ensemble.isConnected ? this.#update() : undefined;
  }

  readonly catchUp = sharedBarrier(async () => {
    await this.ensemble.client.sync('/', { signal: this.ensemble.deadline() });
    await this.ensemble.within(this.feed.reread());
    await this.#update();
  });

  /** Keeps trying for the queries that wait. Any other read reports the failure. */
  #follow(): void {
    const { background } = this.ensemble.clock;
    this.#update().catch(() => {
      background.clearTimeout(this.#retry);
      if (!this.#hasEnded) this.#retry = background.setTimeout(() => this.#follow(), RETRY_MS);
    });
  }

  readonly #update = sharedBarrier(async () => {
    while (this.#revision !== this.feed.event!.revision) {
      const { revision } = this.feed.event!;
      const keys = await this.loader.load(this.target, revision);
      this.#revision = revision;
      this.put(keys, revision, this.ensemble.client.lastZxid);
    }
  });
}
