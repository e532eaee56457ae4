import type { InstanceChanges, InstanceList } from '@corral/api';
import type { ServiceInstance, ServiceUpdate } from '@corral/registry';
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
