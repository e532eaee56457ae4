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
  LeaseEndedError,
  type LeaseRecord,
  type LeaseTerms,
  TooManyLeasesError,
} from './lease.js';
import { LeaseWrites, ORPHANED_MS } from './lease-writes.js';

/** A lease is kept so much longer than its holder was told, for the time that the reply takes to the holder. */
const REPLY_MS_MAX = 1_000;

const RETRY_MS = 1000;

/** A revoked owner's lease lasts so long, in which a holder whose token was rotated renews it with the new one. */
export const REVOKED_GRACE_MS = 25_000;

/** Every process keeps all leases in memory. */
const LEASES_MAX = 100_000;

/** Options of `GrantLeases`. */
export interface GrantLeasesOptions {
  /** The znode below which the records of leases are; `/corral/leases` by default. */
  readonly root?: string;
  readonly logger?: Logger;
  /** Whether renewals may be waiting for this process, unread. It then ends leases up to a minute later. */
  readonly isBehind?: () => boolean;
}

const OPTIONS: OptionNames<GrantLeasesOptions> = { root: true, logger: true, isBehind: true };

/** What the znode of a holder is to have. */
export interface HolderData {
  readonly data: Buffer;
  /** The last one that the caller knows of. */
  readonly version: number;
  /** Whether it has the data already, as the caller has read. */
  readonly isStored?: boolean;
}

interface KnownLease {
  record: LeaseRecord;
  /** Of the znode of the record. Each renewal raises it. */
  version: number;
  /** Whether it was granted or renewed here. */
  isOwn: boolean;
  /** When this process has written the znode of the holder last. */
  touchedAtMs: number;
  /** What it has written there, if that was more than the `id`. */
  holder?: HolderData | undefined;
}

/**
 * Holds grants for processes without a session, which renew a lease instead. Every process with a `GrantLeases` can renew and release every
 * lease, and ends those that were not renewed in time. So a grant survives the process that has obtained it. While none of them runs, the
 * servers end leases, `ORPHANED_MS` after their time; without TTL znodes, they end when one runs again.
 *
 * A lease never ends early: its time begins anew when a process learns of a renewal, and it is deleted on the condition that there was no other.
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
    const {
      root = '/corral/leases',
      logger = silentLogger,
      isBehind = () => false,
    } = checkOptionNames(options, OPTIONS);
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

  /** Leaves the leases to other processes. */
  stop(): void {
    this.#cache?.close();
    this.#cache = undefined;
    this.#timers.clearTimeout(this.#revocationTimer);
    for (const leaseId of this.#known.keys()) this.#forget(leaseId);
  }

  /** Has a lease hold what the grant holds. The grant ends in any case. @throws GrantLostError, TooManyLeasesError */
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
   * The lease has its full time again.
   * @param holder what the znode of the holder is to have; the `id` by default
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
      // An operator may have deleted the znode of the holder alone.
      await this.#writes.end(leaseId, lease);
      throw new LeaseEndedError(leaseId);
    }
    const known = this.#learn(leaseId, lease, versions.record, true);
    if (!touches) return holder?.version;
    known.touchedAtMs = nowMs;
    known.holder = holder && { data: holder.data, version: versions.holder ?? version };
    return known.holder?.version;
  }

  /** Ends the grant: the next process in line gets it. Ending it again does nothing. */
  async release(lease: GrantLease): Promise<void> {
    // Its deletion must not be undone. It stays known until then, so that it still expires if the write fails.
    const known = this.#known.get(lease.leaseId);
    if (known !== undefined) known.isOwn = false;
    await this.#writes.end(lease.leaseId, lease);
    this.#forget(lease.leaseId);
  }

  /**
   * Ends the grants of these owners after a grace; a later call replaces this one. A holder may go on until its time is over, so the next
   * in line still waits for that.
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

  /** The lease was released at another process, or its record was deleted by hand. */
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
      // It was renewed: the cache will tell.
      if (error instanceof BadVersionError) return;
      this.#logger('warn', 'failed to end lease, will retry', { path, cause: String(error) });
      // A renewal that has arrived meanwhile has given it its full time.
      if (this.#timed.isLost(leaseId)) this.#timed.renew(leaseId, RETRY_MS);
    }
  }
}

const isSame = (a: HolderData | undefined, b: HolderData | undefined): boolean =>
  a === b || (a !== undefined && b?.version === a.version && b.data.equals(a.data));
