import { BadVersionError, type CallOptions, type Client } from '@corral/client';
import { type Grant, Mutex } from '@corral/recipes';
import { type GrantLease, type HolderData, LeaseEndedError, type LeaseTerms } from '@corral/presence';
import { UnknownGroupError } from '../group/errors.js';
import type { Worker } from '../model/worker.js';
import type { Holdings } from '../protocol/group-state.js';
import { decodeOrder, encodeReport } from '../znodes/data.js';
import { Layout } from '../znodes/layout.js';

/** How a process becomes a worker. */
export interface JoinOptions extends Pick<CallOptions, 'signal'> {
  /** How long its shards are kept after its last report. */
  readonly ttlMs: number;
  /** How long to wait for the end of another process with the same id; 0 by default. */
  readonly waitMs?: number | undefined;
}

/** What a worker is now. Complete: what is left out is so no longer. */
export interface WorkerReport {
  /** The version that the last answer had. */
  readonly version: number;
  readonly worker: Worker;
  /** Shards that have not ended yet included. */
  readonly holdings: Holdings;
  /** Error messages by shard. */
  readonly problems?: Readonly<Record<string, string>> | undefined;
}

/** What has become of a report. */
export interface ReportOutcome {
  /** Goes with the next report. */
  readonly version: number;
  /** Not if the worker has said something later, or another version was expected: then it has to report again. */
  readonly isAccepted: boolean;
}

/** A worker that holds its place by a lease. */
export interface LeasedWorker {
  readonly lease: GrantLease;
  /** Goes with the next report. */
  readonly version: number;
  /** How much of the lease's time may be over. */
  readonly ageMs: number;
}

/** The platform's leases, on which a worker holds its place. */
interface Leases {
  keep(grant: Grant, terms: LeaseTerms): Promise<GrantLease>;
  find(leaseId: string): Promise<GrantLease>;
  renew(lease: GrantLease, holder: HolderData): Promise<number | undefined>;
  release(lease: GrantLease): Promise<void>;
}

const NONE: Holdings = new Map();

/**
 * Workers without a session: they renew a lease with every report. Controllers see them like any other worker, and so the guarantees are the same: a worker ends its
 * shards when it has not renewed the lease for `ttlMs`, counted from the moment of its last successful report, and no other worker gets them earlier.
 *
 * Reports may be late, lost or repeated. One that was overtaken by a later one changes nothing: it could say that a shard has ended which the worker has since acquired.
 */
export class LeasedWorkers {
  readonly #client: Client;
  readonly #leases: Leases;

  constructor(client: Client, leases: Leases) {
    this.#client = client;
    this.#leases = leases;
  }

  /** `undefined` if another process is this worker. @throws UnknownGroupError, CallTimeoutError, InvalidOptionError, TooManyLeasesError */
  async join(group: string, worker: Worker, options: JoinOptions): Promise<LeasedWorker | undefined> {
    const { signal, ttlMs, waitMs = 0 } = options;
    const layout = new Layout(group);
    const path = layout.worker(worker.id);
    // Another process may have just created the group.
    await this.#client.sync(layout.root, { signal });
    if ((await this.#client.exists(layout.definition, { signal })) === undefined) throw new UnknownGroupError(group);
    const seat = new Mutex(this.#client, path);
    const grant = waitMs === 0 ? await seat.tryAcquire({ signal }) : await seat.acquire({ signal, timeoutMs: waitMs });
    if (grant === undefined) return undefined;
    const { timers } = this.#client.lifetime;
    const beganAtMs = timers.nowMs();
    const lease = await this.#leases.keep(grant, { id: worker.id, ttlMs });
    try {
      const { version } = await this.report(lease, { version: 0, worker, holdings: NONE });
      return { lease, version, ageMs: timers.nowMs() - beganAtMs };
    } catch (error) {
      // The process will not hear of it.
      this.#leases.release(lease).catch(() => undefined);
      throw error;
    }
  }

  /** The lease of a worker of the group. @throws LeaseEndedError */
  async find(group: string, leaseId: string): Promise<GrantLease> {
    const lease = await this.#leases.find(leaseId);
    if (lease.fence.path.startsWith(`${new Layout(group).workers}/`)) return lease;
    throw new LeaseEndedError(leaseId);
  }

  /**
   * Renews the lease, and takes over what the worker says, unless it has said something later.
   * @throws LeaseEndedError: the worker has no shards any more
   */
  async report(lease: GrantLease, { version, ...report }: WorkerReport): Promise<ReportOutcome> {
    const data = encodeReport({ ...report, problems: report.problems ?? {} });
    for (let holder: HolderData = { data, version }; ;) {
      try {
        const next = (await this.#leases.renew(lease, holder))!;
        return { version: next, isAccepted: holder.data.equals(data) };
      } catch (error) {
        if (!(error instanceof BadVersionError)) throw error;
        const { path } = lease.fence;
        await this.#client.sync(path);
        const znode = await this.#client.getOrUndefined(path);
        if (znode === undefined) throw new LeaseEndedError(lease.leaseId, { cause: error });
        holder = { data: znode.data, version: znode.stat.version, isStored: true };
      }
    }
  }

  /** What the worker is to serve now; `undefined` if that cannot be read, and then it goes on. @throws LeaseEndedError */
  async ordered(lease: GrantLease, call?: CallOptions): Promise<Holdings | undefined> {
    const { fence, leaseId } = lease;
    const znode = await this.#client.getOrUndefined(orderPathOf(lease), call);
    const order = znode && decodeOrder(znode.data);
    if (order?.session === fence.token) return order.holdings;
    if ((await this.#client.exists(fence.path, call)) === undefined) throw new LeaseEndedError(leaseId);
    return undefined;
  }

  /** Yields whenever what the worker is to serve may have changed. */
  orderChanges(lease: GrantLease, call: Pick<CallOptions, 'signal'>): AsyncIterable<unknown> {
    return this.#client.watchData(orderPathOf(lease), call);
  }

  /** The worker gives up its shards, which must have ended. Leaving again does nothing. */
  leave(lease: GrantLease): Promise<void> {
    return this.#leases.release(lease);
  }
}

const orderPathOf = ({ fence, id }: GrantLease): string =>
  `${fence.path.split('/').slice(0, -3).join('/')}/orders/${id}`;
