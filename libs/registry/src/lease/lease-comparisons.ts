import type { Client, Timers } from '@corral/client';
import { noneIfMissing } from '@corral/client/internal';
import type { Logger } from '@corral/primitives';
import type { Registry } from '../registry.js';
import type { ServiceView } from '../watch/service-view.js';
import { largeFleet } from './large-fleet.js';
import type { LeaseTable } from './lease-table.js';
import type { LeaseWrites } from './lease-writes.js';
import { adoptOrphans } from './orphans.js';
import type { WorkQueue } from './work-queue.js';

const TAKEOVER_DELAY_MS_MAX = 30_000;
const TAKEOVER_RETRY_MS = 5000;

/** How long a takeover waits, with so many leases at all platforms. */
export function takeoverDelayMs(leaseCount: number): number {
  return Math.min(
    TAKEOVER_DELAY_MS_MAX,
    Math.max(0, leaseCount - largeFleet.promptTakeoverMax) * largeFleet.takeoverDelayMsPerLease,
  );
}

export interface ComparisonDependencies {
  readonly client: Client;
  readonly registry: Registry;
  readonly writes: LeaseWrites;
  readonly timers: Timers;
  readonly logger: Logger;
  readonly leases: LeaseTable;
  readonly work: WorkQueue;
  /** Reads a record, and holds the lease if it falls to this platform. @returns whether the record is readable */
  adopt(leaseId: string): Promise<boolean>;
  /** A known lease has no record. */
  onMissing(leaseId: string): void;
  /** `recordCount` has been updated. */
  onCounted(): void;
  /** Whether heartbeats are still moving many leases after a failure. */
  areMoving(): boolean;
}

/** Compares what a platform knows with all lease records. That costs time in proportion to the fleet, so no single change causes it. */
export class LeaseComparisons {
  /** The leases of all platforms, at the last comparison. */
  recordCount = 0;
  readonly #in: ComparisonDependencies;
  /** Leases without a readable record, as the last comparisons found them. */
  readonly #unreadable = new Set<string>();
  /** Whether any service may have instances without a record. */
  #mayHaveOrphans = true;
  /** Services that have appeared since the last look for such instances. */
  readonly #newViews = new Set<ServiceView>();
  /** The comparison that has not begun yet. Those that are asked for meanwhile join it. */
  #next: { all: boolean } | undefined;
  /** One comparison after the other. */
  #last: Promise<void> = Promise.resolve();
  #takeoverTimer: unknown;
  #isStopped = false;

  constructor(dependencies: ComparisonDependencies) {
    this.#in = dependencies;
  }

  stop(): void {
    this.#isStopped = true;
    this.#in.timers.clearTimeout(this.#takeoverTimer);
  }

  /** Reads the leases that may have lost their keeper, and if `all`, those that are known here. */
  compare(all: boolean): void {
    // Without the list of platforms no lease can be taken over; its arrival brings the next comparison.
    if (!all && !this.#in.registry.membership.isCurrent) return;
    if (this.#next !== undefined) {
      this.#next.all ||= all;
      return;
    }
    const comparison = (this.#next = { all });
    this.#enqueue(() => {
      this.#next = undefined;
      return this.#compareNow(comparison.all);
    });
  }

  serviceAppeared(view: ServiceView): void {
    if (!this.#mayHaveOrphans) this.#newViews.add(view);
  }

  /** A new service costs reads of its own leases only; all records are listed only after a comparison. */
  lookForOrphans(allViews: () => readonly ServiceView[]): void {
    const { leases, logger, registry, writes } = this.#in;
    const { membership } = registry;
    if (!membership.isCurrent || (!this.#mayHaveOrphans && this.#newViews.size === 0)) return;
    const newViews = this.#mayHaveOrphans ? undefined : [...this.#newViews];
    this.#mayHaveOrphans = false;
    this.#newViews.clear();
    const dependencies = { membership, leases, writes, logger, adopt: this.#adopt };
    this.#enqueue(async () => {
      if (newViews !== undefined) return adoptOrphans(newViews, new Set(), dependencies);
      const recorded = new Set(await this.#listRecords());
      for (const leaseId of this.#unreadable) recorded.delete(leaseId);
      await adoptOrphans(allViews(), recorded, dependencies);
      this.#unreadable.clear();
    });
  }

  #enqueue(comparison: () => Promise<void>): void {
    this.#last = this.#last.then(comparison).catch(this.#failed);
  }

  /** After a lost connection the next one brings the next comparison. */
  readonly #failed = (error: unknown): void => {
    this.#in.logger('debug', 'failed to compare leases', { cause: String(error) });
  };

  async #compareNow(all: boolean): Promise<void> {
    const { leases } = this.#in;
    const listed = await this.#listRecords();
    this.recordCount = listed.length;
    if (all) {
      const present = new Set(listed);
      for (const [leaseId] of leases) if (!present.has(leaseId)) this.#in.onMissing(leaseId);
      const known = listed.filter((leaseId) => leases.get(leaseId) !== undefined);
      await inBatches(known, this.#adopt);
    }
    const delayMs = takeoverDelayMs(listed.length);
    if (delayMs === 0) return this.#takeOver(listed);
    if (this.#isStopped) return;
    this.#in.onCounted();
    this.#takeOverAfter(delayMs);
  }

  #takeOverAfter(delayMs: number): void {
    this.#takeoverTimer ??= this.#in.timers.setTimeout(() => {
      this.#takeoverTimer = undefined;
      if (this.#in.areMoving()) return this.#takeOverAfter(TAKEOVER_RETRY_MS);
      // Not in line with the comparisons: it yields to renewals, and must not hold up the comparison after a reconnect.
      this.#listRecords()
        .then((current) => this.#takeOver(current))
        .catch(this.#failed);
    }, delayMs);
  }

  /** Reads the leases that are unknown here and fall to this platform. */
  async #takeOver(listed: readonly string[]): Promise<void> {
    const { leases, registry, work } = this.#in;
    const { membership } = registry;
    const isWanted = (leaseId: string): boolean =>
      leases.get(leaseId) === undefined && membership.isCurrent && membership.ownerOf(leaseId) === membership.id;
    await inBatches(listed.filter(isWanted), (leaseId) =>
      work.background(async () => (isWanted(leaseId) ? this.#adopt(leaseId) : undefined)),
    );
    this.#mayHaveOrphans = true;
  }

  readonly #adopt = async (leaseId: string): Promise<void> => {
    if (!this.#isStopped && !(await this.#in.adopt(leaseId))) this.#unreadable.add(leaseId);
  };

  #listRecords(): Promise<string[]> {
    const { client, registry } = this.#in;
    return client.children(registry.layout.leases).catch(noneIfMissing);
  }
}

async function inBatches(leaseIds: readonly string[], work: (leaseId: string) => Promise<void>): Promise<void> {
  for (let start = 0; start < leaseIds.length; start += largeFleet.readsAtOnce) {
    await Promise.all(leaseIds.slice(start, start + largeFleet.readsAtOnce).map(work));
  }
}
