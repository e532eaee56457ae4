import { type Client, ClientClosedError, type Timers, UnimplementedError } from '@corral/client';
import { noneIfMissing } from '@corral/client/internal';
import { nodeName } from '@corral/model';
import { largeFleet } from '../presence/roll-calls/roll-calls.js';
import { type LeaseSearch, Presence } from '../presence/roll-calls/presence.js';
import { REVOKED_GRACE_MS } from '../presence/grants/grant-leases.js';
import { type Logger, NO_SESSION, Queue } from '@corral/primitives';
import { limits } from '@corral/registry/internal';
import type { LeaseOwners } from './lease-owners.js';
import { type LeaseParts, LeaseRecords, TRIES_MAX } from './lease-records.js';
import { ListedLeases } from './listed-leases.js';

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

/** What a watch on the records of leases reports. */
interface RecordListener {
  onChanged(leaseId: string): void;
  onDeleted(leaseId: string): void;
  /**
   * Changes may have been missed, so all records must be compared. On servers without a recursive watch, this method is called
   * periodically.
   */
  onResync(): void;
}

/** How often records are compared on servers before 3.6, which have no recursive watch. */
const COMPARE_MS = 5000;

/** Follows the records of all leases with one recursive watch. Returns the function that ends the watch. */
function watchRecords(
  client: Client,
  leasesPath: string,
  listener: RecordListener,
  { logger, timers }: { readonly logger: Logger; readonly timers: Timers },
): () => void {
  const end = new AbortController();
  let timer: unknown;
  const compare = (): void => {
    listener.onResync();
    timer = timers.setTimeout(compare, COMPARE_MS);
  };
  const follow = async (): Promise<void> => {
    for await (const event of client.watchEvents(leasesPath, { recursive: true, signal: end.signal })) {
      if (event.type === 'resync') listener.onResync();
      else if (event.path === leasesPath) continue;
      else if (event.type === 'deleted') listener.onDeleted(nodeName(event.path));
      else if (event.type === 'changed') listener.onChanged(nodeName(event.path));
    }
  };
  follow().catch((error: unknown) => {
    if (end.signal.aborted || error instanceof ClientClosedError) return;
    if (error instanceof UnimplementedError) compare();
    else logger('error', 'failed to watch leases; changes by other platforms go unnoticed', { cause: String(error) });
  });
  return () => {
    end.abort();
    timers.clearTimeout(timer);
  };
}

/** Bounds the reads and writes of leases that are under way at once, as when a whole data centre has fallen silent. */
class WorkQueue {
  readonly #urgent = new Queue<() => void>();
  readonly #background = new Queue<() => void>();
  #running = 0;

  /** Runs work that a caller waits for. The task starts synchronously if a slot is free. */
  urgent<T>(task: () => Promise<T>): Promise<T> {
    return this.#run(task, this.#urgent);
  }

  /** Starts only while no urgent work waits. */
  background<T>(task: () => Promise<T>): Promise<T> {
    return this.#run(task, this.#background);
  }

  async #run<T>(task: () => Promise<T>, waiting: Queue<() => void>): Promise<T> {
    if (this.#running < largeFleet.runningTasksMax) this.#running += 1;
    else await new Promise<void>((resolve) => waiting.push(resolve));
    try {
      return await task();
    } finally {
      const next = this.#urgent.shift() ?? this.#background.shift();
      if (next === undefined) this.#running -= 1;
      else next();
    }
  }
}

interface EndingParts extends LeaseParts {
  readonly presence: Presence;
  readonly listed: ListedLeases;
  readonly records: LeaseRecords;
  readonly owners: LeaseOwners;
  /** Runs a task that no caller waits for, and repeats it until it succeeds. */
  readonly later: (leaseId: string, task: () => Promise<unknown>) => void;
}

/** The leases of a revoked token have ended within this time, even if a platform fails meanwhile. */
const REVOKING_MS = 120_000;

interface Drain {
  readonly graceMs: number;
  /** When the drain ends, in working time. The value is infinite while the end is being written. */
  endsAtMs: number;
}

interface Revocations {
  readonly owners: ReadonlySet<string>;
  /** When the owners last changed, in working time. */
  readonly sinceMs: number;
  /** The same moment in monotonic time, in which the platforms compare their signs of life. */
  readonly monotonicMs?: number;
}

/**
 * Ends the leases that their holders do not end themselves. That happens in three cases: the process is lost, the grace of a drain is over,
 * or the token was revoked. A revoked token's lease that another token renews does not end, but passes to that token.
 */
class LeaseEndings {
  readonly #parts: EndingParts;
  /** The drains, keyed by lease id. Every platform times every drain, from the moment when it first sees the drain. */
  readonly #drains = new Map<string, Drain>();
  #revoked: Revocations;
  /**
   * The leases that may belong to a revoked token, each with the time since which it is suspected, oldest first. This platform has not seen
   * another token renew them.
   */
  readonly #suspects = new Map<string, number>();
  /** The leases whose renewer was noted after the last revocation, so that each record is read only once. */
  readonly #noted = new Set<string>();

  constructor(parts: EndingParts) {
    this.#parts = parts;
    this.#revoked = { owners: parts.owners.revoked, sinceMs: -1 };
  }

  /** Whether a token was revoked so recently that it may still have leases. */
  get isRevoking(): boolean {
    const { owners, sinceMs } = this.#revoked;
    // A platform that returns from an outage searches before its first tick has noted the revocation.
    if (this.#parts.owners.revoked !== owners) return true;
    return owners.size > 0 && this.#parts.presence.nowMs < sinceMs + REVOKING_MS;
  }

  /**
   * Ends the lease of a lost process. Of the three endings, only this one lets self-preservation keep the instance, because a lost process
   * may still be alive.
   */
  async endLost(leaseId: string): Promise<void> {
    const { listed, presence, records, writes } = this.#parts;
    if (!presence.isLost(leaseId)) return;
    const stored = await (listed.get(leaseId) === undefined ? records.repair(leaseId) : records.read(leaseId));
    // Events come before replies, so a renewal that was stored before this version has been seen.
    if (!presence.isLost(leaseId)) return;
    if (stored === undefined) return presence.forget(leaseId);
    const isRevoked = this.#isRevoked(leaseId, stored.record.owner);
    const outcome = await writes.end(leaseId, stored.record, stored.version, isRevoked, isRevoked);
    if (outcome === 'changed') presence.askAgain(leaseId);
    else presence.forget(leaseId);
  }

  /** Only the record says whether a drain ends the lease, so it is read for an instance that is not `UP`. */
  lookForDrain(leaseId: string): void {
    const { later, listed, presence, records } = this.#parts;
    if ((listed.get(leaseId)?.status ?? 'UP') === 'UP') return void this.#drains.delete(leaseId);
    later(leaseId, async () => {
      const graceMs = (await records.read(leaseId))?.record.drainGraceMs;
      if (graceMs === undefined) this.#drains.delete(leaseId);
      else if (graceMs !== this.#drains.get(leaseId)?.graceMs)
        this.#drains.set(leaseId, { graceMs, endsAtMs: presence.nowMs + graceMs });
    });
  }

  /** The lease of a revoked token ends early, unless a process whose token was rotated renews it with the new one. */
  suspect(leaseId: string): void {
    if (this.#revoked.owners.size === 0) return;
    this.#suspects.delete(leaseId);
    this.#suspects.set(leaseId, this.#parts.presence.nowMs);
  }

  /** The first renewal after a revocation saves the lease for good, by passing it on. */
  noteRenewer(leaseId: string, caller: string): void {
    if (this.#noted.has(leaseId) || this.#parts.owners.revoked.has(caller)) return;
    this.#noted.add(leaseId);
    this.#parts.later(leaseId, () => this.#passOn(leaseId, caller));
  }

  /**
   * Stores the caller as the owner of an orphaned lease. Without that write, only this platform would know of the rotation, and the
   * lease would be suspected again when the platform leaves or another token is revoked.
   */
  async #passOn(leaseId: string, caller: string): Promise<void> {
    const { owners, records, writes } = this.#parts;
    for (let tries = 1; tries <= TRIES_MAX; tries += 1) {
      const stored = await records.read(leaseId);
      if (stored === undefined || !owners.passesTo(caller, stored.record)) return;
      const passed = { ...stored.record, ...owners.ownershipOf(caller) };
      if ((await writes.touch(leaseId, passed, stored.version)) !== 'changed') return;
    }
  }

  tick(nowMs: number): void {
    const { later, presence, timers } = this.#parts;
    for (const [leaseId, drain] of this.#drains) {
      if (nowMs < drain.endsAtMs) continue;
      drain.endsAtMs = Infinity;
      later(leaseId, () => this.#endDrained(leaseId, drain));
    }
    const owners = this.#parts.owners.revoked;
    if (this.#noted.size > 0 && (owners !== this.#revoked.owners || !this.isRevoking)) this.#noted.clear();
    if (owners !== this.#revoked.owners) {
      this.#revoked = { owners, sinceMs: nowMs, monotonicMs: timers.nowMs() };
      this.#suspects.clear();
      for (const leaseId of presence.timed()) this.suspect(leaseId);
    }
    for (const [leaseId, sinceMs] of this.#suspects) {
      if (nowMs < sinceMs + REVOKED_GRACE_MS) break;
      this.#suspects.delete(leaseId);
      if (!this.#isRenewedSinceRevocation(leaseId)) later(leaseId, () => this.#cutShortIfRevoked(leaseId));
    }
  }

  async #endDrained(leaseId: string, drain: Drain): Promise<void> {
    const { records, writes } = this.#parts;
    const stored = await records.find(leaseId);
    if (this.#drains.get(leaseId) !== drain) return;
    const isOver = stored?.record.drainGraceMs === drain.graceMs;
    if (isOver && (await writes.end(leaseId, stored.record, stored.version, true)) === 'changed') drain.endsAtMs = 0;
    else this.#drains.delete(leaseId);
  }

  async #cutShortIfRevoked(leaseId: string): Promise<void> {
    const { presence, records } = this.#parts;
    // A lease that another platform has vouched for may keep its revoked owner, and would then be read again for as long as it lives.
    if (!presence.isTimed(leaseId)) return;
    if (!this.#isRevoked(leaseId, (await records.read(leaseId))?.record.owner)) return;
    presence.cutShort(leaseId, this.#revoked.monotonicMs);
    // The lease gets its time again if a platform leaves before the roll call is over.
    this.suspect(leaseId);
  }

  #isRevoked(leaseId: string, owner: string | undefined): boolean {
    return owner !== undefined && this.#revoked.owners.has(owner) && !this.#isRenewedSinceRevocation(leaseId);
  }

  #isRenewedSinceRevocation(leaseId: string): boolean {
    return (this.#parts.presence.heardAtMs(leaseId) ?? -Infinity) > this.#revoked.sinceMs;
  }
}
