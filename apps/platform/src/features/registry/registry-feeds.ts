import { type InstanceFilter, Registry } from '@corral/registry';
import { FeedPool } from '@corral/serving';
import { HostClock } from '@corral/timing';
import { Injectable } from '@nestjs/common';
import { getHeapStatistics } from 'node:v8';
import { ServiceFeed } from './service-feed.js';

export type WatchFilter = Pick<InstanceFilter, 'healthy' | 'metadata' | 'tags'>;

/** A feed with the watch that drives it. */
class WatchedFeed extends ServiceFeed {
  readonly #abort = new AbortController();

  /** Runs until the feed is closed; the registry's watch goes on across lost connections and sessions by itself. */
  async drive(registry: Registry, service: string, filter?: WatchFilter): Promise<void> {
    try {
      for await (const update of registry.watch(service, { filter, signal: this.#abort.signal })) this.accept(update);
      this.end(new DOMException('the watch has ended', 'AbortError'));
    } catch (error) {
      this.end(error);
    }
  }

  close(): void {
    this.#abort.abort();
  }
}

/** A watch takes about 40 kB even for a service that does not exist, so a small heap has room for fewer. */
const SERVICES_MAX = Math.min(10_000, Math.floor(getHeapStatistics().heap_size_limit / 160_000));
const IDLE_MS = 600_000;

/** The services that clients of this platform read or watch: one watch on the ensemble for each. */
@Injectable()
export class RegistryFeeds {
  readonly #pool: FeedPool<WatchedFeed>;

  constructor(registry: Registry, clock: HostClock) {
    this.#pool = new FeedPool(
      (key) => {
        const { service, filter } = subjectOf(key);
        const feed = new WatchedFeed(service);
        void feed.drive(registry, service, filter).then(() => this.#pool.forget(key, feed));
        return feed;
      },
      { feedsMax: SERVICES_MAX, idleMs: IDLE_MS, clock },
    );
  }

  get size(): number {
    return this.#pool.size;
  }

  /** The service's feed, for use before the caller next waits. */
  get(service: string): ServiceFeed {
    return this.#pool.get(service);
  }

  /** The service's feed while `use` runs, ready. Watchers with the same filter share one. */
  during<T>(
    service: string,
    ready: AbortSignal,
    use: (feed: ServiceFeed) => Promise<T>,
    filter?: WatchFilter,
  ): Promise<T> {
    return this.#pool.during(keyOf(service, filter), async (feed) => {
      await feed.ready(ready);
      return use(feed);
    });
  }

  close(): void {
    this.#pool.close();
  }
}

/** The name of a service has no slash. */
function keyOf(service: string, { tags, metadata, healthy }: WatchFilter = {}): string {
  return (tags ?? metadata ?? healthy) === undefined
    ? service
    : `${service}/${JSON.stringify({ tags, metadata, healthy })}`;
}

function subjectOf(key: string): { readonly service: string; readonly filter?: WatchFilter } {
  const slash = key.indexOf('/');
  if (slash < 0) return { service: key };
  return { service: key.slice(0, slash), filter: JSON.parse(key.slice(slash + 1)) as WatchFilter };
}
