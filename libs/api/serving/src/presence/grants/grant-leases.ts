import { BadVersionError, type Client, FencedError, ops } from '@corral/client';
import { checkOptionNames, type OptionNames } from '@corral/client/internal';
import { nodeName } from '@corral/model';
import { newerRecordError, type Logger, silentLogger } from '@corral/primitives';
import { type Grant, TreeCache, type TreeChange } from '@corral/recipes';
import { HeldGrant } from '@corral/recipes/internal';
import { StoredLeases } from '../clock/stored-leases.js';
import {
  decodeLease,
  type GrantLease,
  type HolderData,
  LeaseEndedError,
  type LeaseRecord,
  LEASES_PATH,
  type LeaseTerms,
  TooManyLeasesError,
} from '@corral/presence';
import { LeaseWrites, ORPHANED_MS } from './lease-writes.js';

/** A lease is kept this much longer than its holder was told, to allow for the time that the reply takes to reach the holder. */
const REPLY_MS_MAX = 1_000;

const RETRY_MS = 1000;

/** The lease of a revoked token lasts this long, so that a holder whose token was rotated can renew it with the new one. */
export const REVOKED_GRACE_MS = 25_000;

/** The number of leases is limited, because every process keeps all of them in memory. */
const LEASES_MAX = 100_000;

export interface GrantLeasesOptions {
  /** The znode below which the records of leases are; `/corral/leases` by default. */
  readonly root?: string;
  readonly logger?: Logger;
  /** Whether renewals may be waiting for this process, unread. It then ends leases up to a minute later. */
  readonly isBehind?: () => boolean;
}

const OPTIONS: OptionNames<GrantLeasesOptions> = { root: true, logger: true, isBehind: true };

interface KnownLease {
  record: LeaseRecord;
  /** The version of the record's znode. Each renewal raises it. */
  version: number;
  /** Whether this process has granted or renewed the lease. */
  isOwn: boolean;
  /** When this process last wrote the holder's znode. */
  touchedAtMs: number;
  /** What this process wrote to the holder's znode, if that was more than the `id`. */
  holder?: HolderData | undefined;
}

/**
 * Holds grants for processes without a session, which renew a lease instead. Every process with a `GrantLeases` can renew and release every
 * lease, and ends those that were not renewed in time. So a grant survives the process that obtained it. While no such process runs, the
 * servers end a lease `ORPHANED_MS` after its time is over. On servers without TTL znodes, it ends when such a process runs again.
 *
 * A lease never ends early. Its time starts again whenever a process learns of a renewal, and it is deleted only on the condition that
 * there was no further one.
 */
export class GrantLeases {
  readonly #client: Client;
  readonly #root: string;
  readonly #logger: Logger;
  readonly #timed: StoredLeases;
  readonly #writes: LeaseWrites;
  readonly #known = new Map<string, KnownLease>();
  #expiredCount = 0;
  #cache: TreeCache | undefined;
  #revocationTimer: unknown;

  /** @throws InvalidOptionError */
  constructor(client: Client, options: GrantLeasesOptions = {}) {
    const { root = LEASES_PATH, logger = silentLogger, isBehind = () => false } = checkOptionNames(options, OPTIONS);
    this.#client = client;
    this.#root = root;
    this.#logger = logger;
    const isWorking = (): boolean => this.#cache?.state === 'current';
    const onLost = (leaseId: string): void => void this.#end(leaseId, this.#known.get(leaseId)!);
    this.#timed = new StoredLeases({ timers: this.#timers, isWorking, isBehind, onLost });
    this.#writes = new LeaseWrites(client, root);
  }

  /** How many leases there are, as far as is known. */
  get size(): number {
    return this.#known.size;
  }

  /** How many leases this process has ended because they were not renewed. */
  get expiredCount(): number {
    return this.#expiredCount;
  }

  /** Begins to end leases that are not renewed. */
  start(): void {
    if (this.#cache !== undefined) return;
    this.#cache = new TreeCache(this.#client, this.#root, { maxDepth: 1, keepsData: false, logger: this.#logger });
    for (const [leaseId, { record }] of this.#known) this.#time(leaseId, record);
    this.#cache.onChange((change) => {
      this.#changed(change);
    });
    this.#cache.onState(() => {
      this.#cacheChanged();
    });
  }

  /** Stops timing the leases, and leaves them to other processes. */
  stop(): void {
    this.#cache?.close();
    this.#cache = undefined;
    this.#timers.clearTimeout(this.#revocationTimer);
    for (const leaseId of this.#known.keys()) this.#forget(leaseId);
  }

  /**
   * Transfers what a grant holds to a new lease. The grant ends, whether or not that succeeds. @throws GrantLostError, TooManyLeasesError
   */
  async keep(grant: Grant, terms: LeaseTerms): Promise<GrantLease> {
    if (!(grant instanceof HeldGrant)) throw new TypeError('a lease takes a grant of its own, not one that is shared');
    if (this.#known.size >= LEASES_MAX) {
      await grant.release();
      throw new TooManyLeasesError(LEASES_MAX);
    }
    grant.handOver();
    const leaseId = this.#client.lifetime.host.newId();
    const record = await this.#writes.take(leaseId, grant, terms);
    this.#learn(leaseId, record, 0, true);
    return { leaseId, ...record };
  }

  /**
   * Creates a znode that lasts as long as its lease, as an ephemeral lasts as long as its session. Each renewal must pass the znode's data.
   * @returns `undefined` if the path is taken
   * @throws TooManyLeasesError
   */
  async create(path: string, data: string, terms: LeaseTerms): Promise<GrantLease | undefined> {
    if (this.#known.size >= LEASES_MAX) throw new TooManyLeasesError(LEASES_MAX);
    const leaseId = this.#client.lifetime.host.newId();
    const record = await this.#writes.create(leaseId, path, data, terms);
    if (record === undefined) return undefined;
    this.#learn(leaseId, record, 0, true);
    return { leaseId, ...record };
  }

  /** @throws LeaseEndedError */
  async find(leaseId: string): Promise<GrantLease> {
    const record = this.#known.get(leaseId)?.record ?? (await this.#writes.read(leaseId))?.record;
    if (record === undefined) throw new LeaseEndedError(leaseId);
    return { leaseId, ...record };
  }

  /**
   * Gives a lease its full time again.
   * @param holder the data for the znode of the holder; the `id` by default
   * @returns the version of that znode, if `holder` was given
   * @throws LeaseEndedError; BadVersionError if the znode of the holder has another version by now, and then nothing is renewed
   */
  async renew(lease: GrantLease, holder?: HolderData): Promise<number | undefined> {
    const { fence, id, leaseId } = lease;
    const nowMs = this.#timers.nowMs();
    const last = this.#known.get(leaseId);
    const isDue = !(nowMs - (last?.touchedAtMs ?? -Infinity) < ORPHANED_MS / 2);
    const touches = isDue || (holder?.isStored !== true && !isSame(holder, last?.holder));
    const version = holder?.version ?? -1;
    const change = touches ? ops.set(fence.path, holder?.data ?? id, version) : ops.check(fence.path, version);
    const versions = await this.#writes.renew(leaseId, lease, change);
    if (versions === undefined) {
      // An operator may have deleted only the holder's znode, so the record is deleted too.
      await this.#writes.end(leaseId, lease);
      throw new LeaseEndedError(leaseId);
    }
    const known = this.#learn(leaseId, lease, versions.record, true);
    if (!touches) return holder?.version;
    known.touchedAtMs = nowMs;
    known.holder = holder && { data: holder.data, version: versions.holder ?? version };
    return known.holder?.version;
  }

  /** Ends the grant, so that the next process in line gets it. The method is idempotent. */
  async release(lease: GrantLease): Promise<void> {
    // Clearing `isOwn` keeps `#removed` from restoring the record. The lease stays known until the write succeeds, so that it still expires
    // if the write fails.
    const known = this.#known.get(lease.leaseId);
    if (known !== undefined) known.isOwn = false;
    await this.#writes.end(lease.leaseId, lease);
    this.#forget(lease.leaseId);
  }

  /**
   * Ends the grants of these owners after a grace period. A later call replaces this one. A holder may go on until its lease's time is
   * over, so the next in line still waits that long.
   */
  revoke(owners: ReadonlySet<string>): void {
    this.#timers.clearTimeout(this.#revocationTimer);
    if (owners.size === 0 || this.#cache === undefined) return;
    const timer = this.#timers.setTimeout(() => {
      void this.#endRevoked(owners).then((isDone) => {
        if (!isDone && this.#revocationTimer === timer) this.revoke(owners);
      });
    }, REVOKED_GRACE_MS);
    this.#revocationTimer = timer;
  }

  /** @returns whether all have ended */
  async #endRevoked(owners: ReadonlySet<string>): Promise<boolean> {
    if (this.#cache?.state !== 'current') return false;
    const revoked = [...this.#known].filter(([, { record }]) => record.owner !== undefined && owners.has(record.owner));
    const outcomes = await Promise.allSettled(
      revoked.map(async ([leaseId, lease]) => {
        const leftMs = Math.max(REPLY_MS_MAX, this.#timed.leftMs(leaseId));
        await this.#writes.revoke(leaseId, lease.record, lease.version, Math.ceil(leftMs));
        this.#logger('info', 'ended lease of a revoked token', { path: lease.record.fence.path });
      }),
    );
    return outcomes.every(({ status }) => status === 'fulfilled');
  }

  get #timers(): Client['lifetime']['timers'] {
    return this.#client.lifetime.timers;
  }

  #changed(change: TreeChange): void {
    if (change.path === this.#root) return;
    const leaseId = nodeName(change.path);
    if (change.type === 'removed') {
      this.#removed(leaseId);
      return;
    }
    const { data, stat } = change.node;
    const record = decodeLease(data) ?? this.#known.get(leaseId)?.record;
    if (record !== undefined) this.#learn(leaseId, record, stat.version, false);
    else {
      const newer = newerRecordError(change.path, data.toString());
      this.#logger('warn', newer?.message ?? 'invalid lease record; delete it, and the znode of its holder', {
        path: change.path,
      });
    }
  }

  #learn(leaseId: string, record: LeaseRecord, version: number, isOwn: boolean): KnownLease {
    let known = this.#known.get(leaseId);
    if (known === undefined) {
      known = { record, version: -1, isOwn, touchedAtMs: -Infinity };
      this.#known.set(leaseId, known);
    }
    known.isOwn ||= isOwn;
    if (version > known.version) {
      known.version = version;
      known.record = record;
      this.#time(leaseId, record);
    }
    return known;
  }

  #time(leaseId: string, { ttlMs }: LeaseRecord): void {
    if (this.#cache !== undefined) this.#timed.renew(leaseId, ttlMs + REPLY_MS_MAX);
  }

  #forget(leaseId: string): KnownLease | undefined {
    const lease = this.#known.get(leaseId);
    this.#known.delete(leaseId);
    this.#timed.forget(leaseId);
    return lease;
  }

  /**
   * Handles the deletion of a record. Either another process has released the lease, or the record was deleted by hand, in which case it is
   * restored.
   */
  #removed(leaseId: string): void {
    const lease = this.#forget(leaseId);
    if (lease?.isOwn !== true) return;
    const { record } = lease;
    this.#writes.restore(leaseId, record).then(
      () => {
        this.#learn(leaseId, record, 0, true);
      },
      (error: unknown) => {
        if (error instanceof FencedError) return;
        this.#logger('warn', 'failed to restore lease record', { path: record.fence.path, cause: String(error) });
      },
    );
  }

  /** While the ensemble is unreachable, no lease can be renewed, and none ends. Afterwards each has the time that it had left. */
  #cacheChanged(): void {
    this.#timed.update();
    if (this.#cache?.state !== 'current') return;
    for (const leaseId of this.#known.keys()) {
      if (this.#cache.get(this.#writes.recordPath(leaseId)) === undefined) this.#forget(leaseId);
    }
  }

  async #end(leaseId: string, lease: KnownLease): Promise<void> {
    const { path } = lease.record.fence;
    try {
      await this.#writes.end(leaseId, lease.record, lease.version);
      this.#expiredCount += 1;
      this.#logger('info', 'ended lease that was not renewed', { path, ttlMs: lease.record.ttlMs });
    } catch (error) {
      // The lease was renewed meanwhile, which the cache will report.
      if (error instanceof BadVersionError) return;
      this.#logger('warn', 'failed to end lease, will retry', { path, cause: String(error) });
      // A retry is needed only if the lease is still lost, because a renewal may have given it its full time meanwhile.
      if (this.#timed.isLost(leaseId)) this.#timed.renew(leaseId, RETRY_MS);
    }
  }
}

const isSame = (a: HolderData | undefined, b: HolderData | undefined): boolean =>
  a === b || (a !== undefined && b?.version === a.version && b.data.equals(a.data));
