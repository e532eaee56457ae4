import { type CallOptions, type Client, type Timers, UnimplementedError, type Znode } from '@corral/client';
import { nodeName, type Stat } from '@corral/model';
import { formatZxid, Listeners, type Logger, NO_SESSION } from '@corral/primitives';
import { TreeCache, type TreeChange } from '@corral/recipes';
import { RegistryClosedError } from '../errors.js';
import type { SelfPreservationOptions } from '../self-preservation/self-preservation.js';
import { decodeVanishedRecord } from '../self-preservation/vanished-record.js';
import { type HealthRecord, healthRecordIn } from '../health/health-record.js';
import { decodeInstance, type RegisteredInstance } from '../instance/curator-json.js';
import type { ServiceInstance } from '../instance/instance.js';
import type { Layout } from '../layout.js';
import type { InstanceCopies } from '../local-copy/instance-copies.js';
import type { ServiceChange } from './history.js';
import { ServiceState } from './service-state.js';
import type { BadInstance, Revision } from './service-update.js';
import type { SessionRenewals } from './session-renewals.js';

/** What the caches of all services share. */
export interface CacheParts {
  readonly client: Client;
  readonly layout: Layout;
  readonly selfPreservation: SelfPreservationOptions;
  readonly region?: string | undefined;
  readonly renewals: SessionRenewals;
  readonly timers: Timers;
  readonly logger: Logger;
  readonly onInstanceRead?: (instance: RegisteredInstance, znode: Znode, path?: string) => void;
  readonly onBadInstance: (bad: BadInstance) => void;
  /** The local copy. `waitMs` returns how long a new cache waits for the ensemble before it shows the copy. */
  readonly localCopy?: { readonly copies: InstanceCopies; waitMs(): number } | undefined;
}

interface Deletion {
  isAwaited: boolean;
  readonly listedUntilMs: number;
  /**
   * A platform has ended the lease while this cache was cut off. All endings of an outage arrive together and look like one mass loss, so
   * the judgement belongs to the platforms, which have seen when and why each lease ended.
   */
  readonly isLeftToPlatforms: boolean;
}

/** Aborts use this text as their reason, because an abort without a reason creates an exception. */
const NO_COPY_NEEDED = 'no copy is needed';

/** Keeps the state of one service current: its instances, the records of platforms about them, and which of them deregister. */
export class ServiceCache {
  readonly service: string;
  readonly #parts: CacheParts;
  readonly #instances: TreeCache;
  readonly #records: TreeCache;
  readonly #state: ServiceState;
  readonly #listeners = new Listeners<[ServiceChange]>((error) =>
    this.#parts.logger('error', 'listener of a service failed', { service: this.service, cause: String(error) }),
  );
  readonly #end = new AbortController();
  /**
   * The instances whose znode was deleted, and that consumers still see. `isAwaited` is set while a flush waits for the path to be read.
   */
  readonly #deleted = new Map<string, Deletion>();
  #isReady = false;
  #isStale = false;
  #flushIsDue = false;
  #expiryTimer: unknown;
  #copyTimer: unknown;
  /** Aborts when the ensemble has given the first state, so that no copy is needed. */
  readonly #filled = new AbortController();
  #onCopyShown = (): void => undefined;
  /** Resolves only if a copy is shown: the local one, or that of a member without a quorum. */
  readonly #copyShown = new Promise<void>((resolve) => (this.#onCopyShown = resolve));

  constructor(service: string, parts: CacheParts) {
    this.service = service;
    this.#parts = parts;
    this.#state = new ServiceState(parts.selfPreservation);
    const { client, layout, logger } = parts;
    this.#instances = new TreeCache(client, layout.service(service), { maxDepth: 1, keepsData: false, logger });
    this.#records = new TreeCache(client, layout.records(service), { maxDepth: 2, keepsData: false, logger });
    this.#records.onChange((change) => this.#recordChanged(change));
    this.#records.onState(() => this.#flushLater());
    this.#instances.onChange((change) => {
      this.#instanceChanged(change);
    });
    this.#instances.onState(() => this.#flushLater());
    void this.#watchDepartures();
    const { localCopy, timers } = parts;
    void this.#showMemberCopy();
    if (localCopy === undefined) return;
    this.#copyTimer = timers.setTimeout(() => void this.#showLocalCopy(localCopy.copies), localCopy.waitMs());
  }

  get instances(): ReadonlyMap<string, ServiceInstance> {
    return this.#state.instances;
  }

  /** See `ServiceView`. */
  get orphanedHealth(): readonly string[] {
    return this.#state.orphanedHealth;
  }

  healthRecordOf(id: string): HealthRecord | undefined {
    return this.#state.healthRecordOf(id);
  }

  get vanishedIds(): readonly string[] {
    return this.#records.children(`${this.#records.root}/vanished`);
  }

  get unlistedSuspects(): readonly ServiceInstance[] {
    return this.#state.unlistedSuspects;
  }

  unlistedSuspect(id: string): ServiceInstance | undefined {
    return this.#state.unlistedSuspect(id);
  }

  statOf(id: string): Stat | undefined {
    // Before a flush the stat may be newer than the instance that is shown.
    if (this.#instances.isStale || this.#flushIsDue) return undefined;
    return this.#instances.get(`${this.#instances.root}/${id}`)?.stat;
  }

  /** An instance that stays listed while its next session is awaited is not registered. */
  isRegistered(id: string): boolean {
    return this.#state.isRegistered(id) && !this.#deleted.has(id);
  }

  get isReady(): boolean {
    return this.#isReady;
  }

  get isStale(): boolean {
    return this.#isStale;
  }

  get isPreserving(): boolean {
    return this.#state.isPreserving;
  }

  get revision(): Revision {
    const zxid = this.#instances.revision > this.#records.revision ? this.#instances.revision : this.#records.revision;
    return `${formatZxid(zxid)}-${this.#state.digest}`;
  }

  /** What changed since the revision; `undefined` when that is not known. */
  since(revision: Revision): ServiceChange | undefined {
    return this.#state.since(revision.slice(revision.lastIndexOf('-') + 1));
  }

  /** Resolves when the first state is complete, or the local copy stands in for it. */
  async ready(call?: CallOptions): Promise<void> {
    try {
      const filled = Promise.all([this.#instances.ready(call), this.#records.ready(call)]);
      await Promise.race([filled, this.#copyShown]);
    } catch (error) {
      throw this.#end.signal.aborted ? new RegistryClosedError(`the view of ${this.service}`) : error;
    }
    this.#flush();
  }

  /** The instance, once the state is as new as the last reply that this client got. */
  async caughtUp(id: string): Promise<ServiceInstance | undefined> {
    await this.#instances.caughtUp(`${this.#instances.root}/${id}`);
    this.#flush();
    return this.#state.instances.get(id);
  }

  /** See `Registry.expect`. */
  expect(id: string): ((created?: Znode) => void) | undefined {
    let onCreated: (created?: Znode) => void = () => undefined;
    const created = new Promise<Znode | undefined>((resolve) => (onCreated = resolve));
    return this.#instances.expect(`${this.#instances.root}/${id}`, created) ? onCreated : undefined;
  }

  /** Calls the listener after every change, and when the state becomes stale or current again (then the change is empty). */
  onChange(listener: (change: ServiceChange) => void): () => void {
    return this.#listeners.add(listener);
  }

  close(): void {
    this.#end.abort();
    this.#filled.abort(NO_COPY_NEEDED);
    this.#parts.timers.clearTimeout(this.#expiryTimer);
    this.#parts.timers.clearTimeout(this.#copyTimer);
    this.#instances.close();
    this.#records.close();
    this.#listeners.clear();
  }

  async #showLocalCopy(copies: InstanceCopies): Promise<void> {
    if (!this.#isReady) this.#showCopy(await copies.read(this.service));
  }

  async #showMemberCopy(): Promise<void> {
    const { client, logger } = this.#parts;
    const read = async (reader: Client, signal: AbortSignal): Promise<ServiceInstance[]> => {
      const cache = new ServiceCache(this.service, {
        ...this.#parts,
        client: reader,
        localCopy: undefined,
        onInstanceRead: undefined,
      });
      try {
        await cache.ready({ signal });
        return [...cache.instances.values()];
      } finally {
        cache.close();
      }
    };
    try {
      this.#showCopy(await client.readStale(read, { signal: this.#filled.signal }));
    } catch (error) {
      logger('warn', 'failed to read instances from a read-only member', {
        service: this.service,
        cause: String(error),
      });
    }
  }

  #showCopy(instances: readonly ServiceInstance[] | undefined): void {
    if (instances === undefined || this.#isReady || this.#end.signal.aborted) return;
    this.#state.showCopy(instances);
    this.#state.begin();
    this.#isReady = true;
    this.#isStale = true;
    if (this.#parts.region !== undefined) this.#state.cutOff(this.#parts.region, -Infinity);
    this.#onCopyShown();
  }

  #instanceChanged(change: TreeChange): void {
    if (change.path === this.#instances.root) return;
    const id = nodeName(change.path);
    if (this.#deleted.has(id)) this.#unregister(id);
    if (change.type === 'removed') this.#znodeDeleted(id, change.previous.stat);
    else this.#readInstance(id, change.node, change.path);
    this.#flushLater();
  }

  #znodeDeleted(id: string, { ephemeralOwner }: Stat): void {
    const nowMs = this.#parts.timers.nowMs();
    const patienceMs = ephemeralOwner === NO_SESSION ? 0 : this.#parts.renewals.patienceMs(nowMs);
    const isLeftToPlatforms = ephemeralOwner === NO_SESSION && this.#instances.isStale;
    this.#deleted.set(id, { isAwaited: false, listedUntilMs: nowMs + patienceMs, isLeftToPlatforms });
  }

  /**
   * Removes the deleted instances that have not returned. A new session deletes and creates its instance in one transaction, and consumers
   * must keep seeing the instance while the new znode is being read.
   * @returns the next time at which the wait for an instance runs out
   */
  #settleDeleted(): number {
    let nextMs = Infinity;
    for (const [id, deleted] of this.#deleted) {
      const path = `${this.#instances.root}/${id}`;
      const mayReturn = this.#parts.timers.nowMs() < deleted.listedUntilMs && !this.#state.isLeaving(id);
      if (mayReturn) nextMs = Math.min(nextMs, deleted.listedUntilMs);
      else if (this.#instances.isCaughtUp(path)) this.#unregister(id);
      // A stale cache flushes when it is current again.
      else if (!deleted.isAwaited && this.#instances.state === 'current') {
        deleted.isAwaited = true;
        void this.#instances.caughtUp(path).then(() => {
          deleted.isAwaited = false;
          this.#flushLater();
        });
      }
    }
    return nextMs;
  }

  #unregister(id: string): void {
    this.#state.unregistered(id, this.#parts.timers.nowMs(), this.#deleted.get(id)?.isLeftToPlatforms);
    this.#deleted.delete(id);
  }

  /** A damaged znode is reported. An instance that was known before stays as it was; one that was not is left out. */
  #readInstance(id: string, znode: Znode, path: string): void {
    try {
      const instance = this.#state.registered(decodeInstance(this.service, id, znode.data));
      this.#parts.onInstanceRead?.(instance, znode, path);
    } catch (error) {
      const fault = error instanceof Error ? error : new Error(String(error));
      this.#callListener(this.#parts.onBadInstance, { service: this.service, id, error: fault });
    }
  }

  #recordChanged(change: TreeChange): void {
    const [kind, id] = change.path.slice(this.#records.root.length + 1).split('/');
    if (id === undefined || (kind !== 'health' && kind !== 'vanished')) return;
    const data = change.type === 'removed' ? undefined : change.node.data;
    if (kind === 'health') {
      this.#state.health(id, data === undefined ? undefined : healthRecordIn(data));
    } else if (data === undefined) {
      void this.#vanishedRecordRemoved(id);
    } else {
      const record = decodeVanishedRecord(this.service, id, data);
      if (record !== undefined) this.#state.vanishedRecord(id, record, this.#parts.timers.nowMs());
    }
    this.#flushLater();
  }

  /** Platforms remove the record of an instance that has registered again, which this cache may not have read yet. */
  async #vanishedRecordRemoved(id: string): Promise<void> {
    await this.#instances.caughtUp(`${this.#instances.root}/${id}`);
    if (this.vanishedIds.includes(id)) return;
    this.#state.vanishedRecordRemoved(id);
    this.#flushLater();
  }

  /**
   * Watches for deregistrations. Only the watch event reveals one, because the znode of a departure is deleted at once. Servers before 3.6
   * send no such event, so there self-preservation keeps instances for a while if many deregister at once.
   */
  async #watchDepartures(): Promise<void> {
    const { client, layout, logger } = this.#parts;
    const path = layout.departures(this.service);
    try {
      for await (const event of client.watchEvents(path, { recursive: true, signal: this.#end.signal })) {
        if (event.type !== 'created' || event.path === path) continue;
        this.#state.departed(nodeName(event.path));
        this.#flushLater();
      }
    } catch (error) {
      if (this.#end.signal.aborted || error instanceof UnimplementedError) return;
      logger('warn', 'failed to watch departures; instances that deregister may be listed for a while', {
        service: this.service,
        cause: String(error),
      });
    }
  }

  /** Changes that arrive together are reported together, so that the loss of many instances is one change. */
  #flushLater(): void {
    if (this.#flushIsDue) return;
    this.#flushIsDue = true;
    this.#parts.timers.defer(() => {
      this.#flushIsDue = false;
      this.#flush();
    });
  }

  #flush(): void {
    if (this.#end.signal.aborted) return;
    const states = [this.#instances.state, this.#records.state];
    if (states.includes('filling') || (this.#state.showsCopy && states.includes('closed'))) return;
    this.#parts.timers.clearTimeout(this.#copyTimer);
    this.#filled.abort(NO_COPY_NEEDED);
    this.#state.dropCopy();
    const settlesAtMs = this.#settleDeleted();
    if (!this.#isReady) this.#state.begin();
    const isStale = this.#instances.isStale || this.#records.isStale;
    if (isStale !== this.#isStale) this.#staleChanged(isStale);
    const change = this.#state.settle();
    const isNews = change !== undefined || isStale !== this.#isStale;
    this.#isStale = isStale;
    this.#setExpiryTimer(Math.min(settlesAtMs, this.#state.expiresAtMs ?? Infinity));
    if (!isStale && (isNews || !this.#isReady)) {
      this.#parts.localCopy?.copies.save(this.service, () => [...this.#state.instances.values()]);
    }
    if (this.#isReady && isNews) this.#listeners.emit(change ?? { added: [], updated: [], removed: [] });
    this.#isReady = true;
  }

  #staleChanged(isStale: boolean): void {
    const { region, timers } = this.#parts;
    if (region === undefined) return;
    if (isStale) this.#state.cutOff(region, timers.nowMs());
    else this.#state.rejoined(timers.nowMs());
  }

  /** A listener is the caller's code: an error there must not keep the change from other listeners. */
  #callListener<T>(listener: (news: T) => void, news: T): void {
    try {
      listener(news);
    } catch (error) {
      this.#parts.logger('error', 'listener of a service failed', {
        service: this.service,
        cause: String(error),
      });
    }
  }

  #setExpiryTimer(atMs: number): void {
    const { timers } = this.#parts;
    timers.clearTimeout(this.#expiryTimer);
    if (atMs === Infinity) return;
    this.#expiryTimer = timers.setTimeout(
      () => {
        this.#state.expire(timers.nowMs());
        this.#flush();
      },
      Math.ceil(atMs - timers.nowMs()),
    );
  }
}
