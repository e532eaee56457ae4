import { ClientClosedError } from '@corral/client';
import { noneIfMissing } from '@corral/client/internal';
import { type LeaseSearch, Presence } from '@corral/presence';
import { NO_SESSION } from '@corral/primitives';
import { type LeaseOwners, limits } from '@corral/registry/internal';
import { LeaseEndings } from './lease-endings.js';
import { type LeaseParts, LeaseRecords } from './lease-records.js';
import { ListedLeases } from './listed-leases.js';
import { watchRecords } from './record-watch.js';
import { WorkQueue } from './work-queue.js';

const RETRY_MS = 1000;

export interface UpkeepParts extends LeaseParts {
  /** Whether requests are waiting for this process, unread. */
  isBehind(): boolean;
  readonly owners: LeaseOwners;
}

/** Does a platform's background work for the leases of instances, from its creation until `stop`. The membership must have been started. */
export class LeaseUpkeep {
  readonly listed: ListedLeases;
  readonly presence: Presence;
  readonly records: LeaseRecords;
  readonly endings: LeaseEndings;
  readonly work = new WorkQueue();
  readonly #parts: UpkeepParts;
  readonly #stops: (() => void)[];
  /** The repairs that are under way. */
  readonly #repairs = new Set<Promise<void>>();
  #isLoaded = false;
  #isStopped = false;

  constructor(parts: UpkeepParts) {
    const { client, logger, registry, timers } = (this.#parts = parts);
    const { membership } = registry;
    this.listed = new ListedLeases(registry, logger, {
      onListed: ({ lease: { leaseId, ttlMs } }, isNew) => {
        if (isNew) this.presence.notice(leaseId, ttlMs);
        this.endings.lookForDrain(leaseId);
      },
      onUnlisted: (leaseId) => this.#track(this.#repair(leaseId)),
    });
    this.records = new LeaseRecords(parts, this.listed);
    this.presence = new Presence(
      { client, logger, membership, timers },
      {
        name: 'instances',
        ttlMsMax: limits.leaseTtlMsMax,
        search: (search) => this.#search(search),
        isLoaded: () => this.#isLoaded,
        isBehind: () => parts.isBehind(),
        onAdopted: (leaseId) => this.endings.suspect(leaseId),
        onLost: (leaseId) => void this.#runInBackground(leaseId, () => this.endings.endLost(leaseId)),
        onTick: (nowMs) => this.endings.tick(nowMs),
      },
    );
    const { listed, presence, records } = this;
    const later = (leaseId: string, task: () => Promise<unknown>): void => void this.#runInBackground(leaseId, task);
    this.endings = new LeaseEndings({ ...parts, later, listed, presence, records });
    const listener = {
      onChanged: (leaseId: string) => this.#recordWritten(leaseId),
      onDeleted: (leaseId: string) => this.#recordDeleted(leaseId),
      onResync: () => this.presence.askAllAgain(),
    };
    this.#stops = [watchRecords(client, registry.layout.leases, listener, parts)];
    void listed.services.loaded.then(() => {
      this.#isLoaded = true;
      return presence.joined();
    });
    this.#track(this.#repairAll());
  }

  /** Resolves when every lease that is known to have lost its instance has it again. */
  async repaired(): Promise<void> {
    await this.#parts.registry.membership.caughtUp();
    // The second wait is needed because the search for such leases starts further repairs.
    await Promise.all(this.#repairs);
    await Promise.all(this.#repairs);
  }

  stop(): void {
    this.#isStopped = true;
    for (const stop of this.#stops) stop();
    this.presence.stop();
    this.listed.services.close();
  }

  /**
   * Adopts this platform's share of the leases. Just after a revocation it adopts all of them, because a platform that has started since
   * does not know that the token ever existed, and would let its leases run for their whole TTL.
   */
  #search(search: LeaseSearch): void {
    const { isRevoking } = this.endings;
    for (const { lease } of this.listed.all())
      if (isRevoking || search.fallsHere(lease.leaseId)) search.adopt(lease.leaseId, lease.ttlMs);
  }

  /** Every write of a record counts as a renewal, because a platform stores a renewal that it may not confirm from memory. */
  #recordWritten(leaseId: string): void {
    this.presence.stored(leaseId);
    this.endings.lookForDrain(leaseId);
  }

  /**
   * Handles a deleted record. Usually the same write has deleted the instance. If the instance remains, the record was deleted by hand, and
   * is rebuilt.
   */
  #recordDeleted(leaseId: string): void {
    const instance = this.listed.get(leaseId);
    this.listed.ended(leaseId);
    if (instance === undefined) return this.presence.forget(leaseId);
    const verify = async (): Promise<void> => {
      const listed = await this.#parts.registry.caughtUp(instance.service, instance.id);
      if (listed?.lease?.leaseId !== leaseId || listed.preserved === true) return this.presence.forget(leaseId);
      await this.#runInBackground(leaseId, () => this.records.read(leaseId, instance));
      this.listed.relist(instance);
    };
    this.#track(verify());
  }

  #repair(leaseId: string): Promise<void> {
    return this.#runInBackground(leaseId, async () => {
      if ((await this.records.repair(leaseId)) === undefined) this.presence.forget(leaseId);
    });
  }

  /** Finds the records whose instance is missing, or is an ephemeral of an early release. It lists all records, so it runs rarely. */
  async #repairAll(): Promise<void> {
    const { client, registry } = this.#parts;
    const { services } = this.listed;
    await services.loaded;
    const isWhole = (leaseId: string): boolean => {
      const instance = this.listed.get(leaseId);
      const stat = instance && services.get(instance.service)?.statOf(instance.id);
      return instance !== undefined && (stat?.ephemeralOwner ?? NO_SESSION) === NO_SESSION;
    };
    await this.#runInBackground(undefined, async () => {
      const leaseIds = await client.children(registry.layout.leases).catch(noneIfMissing);
      for (const leaseId of leaseIds) if (!isWhole(leaseId)) this.#track(this.#repair(leaseId));
    });
  }

  #track(repair: Promise<void>): void {
    this.#repairs.add(repair);
    void repair.finally(() => this.#repairs.delete(repair));
  }

  /** Runs a task that no caller waits for. It resolves after the first attempt, and repeats a failed one in the background. */
  async #runInBackground(leaseId: string | undefined, task: () => Promise<unknown>, hasFailed = false): Promise<void> {
    try {
      await this.work.background(async () => (this.#isStopped ? undefined : task()));
    } catch (error) {
      if (this.#isStopped || error instanceof ClientClosedError) return;
      if (!hasFailed) this.#parts.logger('warn', 'failed to keep lease, will retry', { leaseId, cause: String(error) });
      this.#parts.timers.setTimeout(() => void this.#runInBackground(leaseId, task, true), RETRY_MS);
    }
  }
}
