import type { InstanceChanges, InstanceList } from '@corral/api';
import { type InstanceFilter, Registry, type ServiceInstance, type ServiceUpdate } from '@corral/registry';
import { FeedPool } from '@corral/serving';
import { HostClock } from '@corral/timing';
import { Injectable } from '@nestjs/common';
import { getHeapStatistics } from 'node:v8';
import { DeltaFeed } from '../../core/feeds/delta-feed.js';
import { withHiddenHeaders } from './hidden-headers.js';

/** The leases of at most this many removed instances are remembered. */
const GONE_MAX = 1000;
/**
 * A small service keeps this many removed instances, and a larger one more in proportion. The number is low because there may
 * be thousands of services.
 */
const KEPT_MIN = 32;
/** A watcher that has missed more changes than this, and than a quarter of the instances, gets the whole list, which costs little more. */
const CHANGES_MIN = 8;

/** The current state of a service. */
export interface ServiceState {
  readonly revision: string;
  readonly preserved: boolean;
  /** Whether the ensemble is unreachable, so that this is the last known state. */
  readonly stale: boolean;
  /** The instances by id. The values of their checks' headers are hidden, so they must not be stored or probed. */
  readonly instances: ReadonlyMap<string, ServiceInstance>;
}

/** The instances of one service, kept up to date by one watch, for readers and for any number of watchers. */
export class ServiceFeed extends DeltaFeed {
  readonly #service: string;
  readonly #instances = new Map<string, ServiceInstance>();
  /** The last lease id of each removed instance, by instance id. */
  readonly #goneLeaseIds = new Map<string, string>();
  #state: ServiceState | undefined;
  #peakSize = 0;

  constructor(service: string) {
    super();
    this.#service = service;
  }

  get isStale(): boolean {
    return this.#state?.stale === true;
  }

  /** The current state, or `undefined` until the first one has arrived. */
  get state(): ServiceState | undefined {
    return this.#state;
  }

  /**
   * Returns the last known lease of an instance, even of a removed one. When the session of its keeper ends, the instance disappears while
   * the lease is still in force, and it returns once another platform keeps it.
   */
  leaseIdOf(id: string): string | undefined {
    const instance = this.#instances.get(id);
    return instance === undefined ? this.#goneLeaseIds.get(id) : instance.lease?.leaseId;
  }

  /** Applies an update from the registry's watch. */
  accept(update: ServiceUpdate): void {
    const revision = revisionOf(update);
    const { preserved, stale } = update;
    this.#state = { revision, preserved, stale, instances: this.#instances };
    if (update.kind === 'full') {
      for (const id of this.#instances.keys()) this.#remove(id);
      for (const instance of update.instances) this.#instances.set(instance.id, withHiddenHeaders(instance));
      this.put(revision);
      return;
    }
    const { removed } = update;
    const added = update.added.map(withHiddenHeaders);
    const updated = update.updated.map(withHiddenHeaders);
    for (const instance of [...added, ...updated]) this.#instances.set(instance.id, instance);
    for (const id of removed) this.#remove(id);
    const changes: InstanceChanges = {
      service: this.#service,
      revision,
      preserved,
      added,
      updated,
      removed,
    };
    this.put(revision, () => changes);
  }

  #remove(id: string): void {
    const leaseId = this.#instances.get(id)?.lease?.leaseId;
    this.#peakSize = Math.max(this.#peakSize, this.#instances.size);
    this.#instances.delete(id);
    this.#goneLeaseIds.delete(id);
    if (leaseId !== undefined) this.#goneLeaseIds.set(id, leaseId);
    const goneMax = Math.min(GONE_MAX, KEPT_MIN + this.#peakSize);
    const [oldest] = this.#goneLeaseIds.keys();
    if (oldest !== undefined && this.#goneLeaseIds.size > goneMax) this.#goneLeaseIds.delete(oldest);
  }

  protected override get changesMax(): number {
    return Math.min(super.changesMax, Math.max(CHANGES_MIN, this.#instances.size / 4));
  }

  protected textOf(revision: string): string {
    const instances = [...this.#instances.values()];
    const preserved = this.#state?.preserved ?? false;
    const list: InstanceList = { service: this.#service, revision, preserved, instances };
    return JSON.stringify(list);
  }
}

/**
 * Returns the revision of a state. The registry's revision covers only the instances, but watchers must also learn when self-preservation
 * begins or ends.
 */
function revisionOf({ revision, preserved }: ServiceUpdate): string {
  return preserved ? `${revision}.preserved` : revision;
}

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
