import {
  type Client,
  ConnectionLossError,
  type CreateMode,
  MultiError,
  type MultiOperation,
  type MultiResult,
  NodeExistsError,
  NoNodeError,
  ops,
  UnimplementedError,
} from '@corral/client';
import { childPath, parentPath } from '@corral/model';
import { GrantLostError } from '@corral/recipes';
import { type HeldGrant, leasedPath, leave, revokedPath } from '@corral/recipes/internal';
import { decodeLease, encodeLease, type LeaseRecord, type LeaseTerms } from '@corral/presence';

/**
 * While no process ends leases, the servers delete a lease this long after its time is over. An Apache ZooKeeper leader goes by its wall
 * clock alone, so the clocks of its servers must not differ by more than this.
 */
export const ORPHANED_MS = 600_000;

/** The versions of the znodes of a lease. That of the holder is known only if its znode was written. */
export interface RenewedVersions {
  readonly record: number;
  readonly holder: number | undefined;
}

/** Writes the two znodes of each lease: its record, and the holder's place in line. They are created and deleted together. */
export class LeaseWrites {
  readonly #client: Client;
  readonly #root: string;
  /** Whether the servers have TTL znodes. Apache ZooKeeper has them only if it is configured to. */
  #hasTtl = true;

  constructor(client: Client, root: string) {
    this.#client = client;
    this.#root = root;
  }

  recordPath(leaseId: string): string {
    return childPath(this.#root, leaseId);
  }

  /** Replaces the holder's znode with one that outlives this session. @throws GrantLostError */
  async take(leaseId: string, { fence }: HeldGrant, terms: LeaseTerms): Promise<LeaseRecord> {
    const record = { ...terms, fence: { path: leasedPath(fence), token: fence.token } };
    for (;;) {
      try {
        await this.#client.multi([
          ops.delete(fence.path),
          this.#create(record.fence.path, record.id, record),
          this.#create(this.recordPath(leaseId), encodeLease(record), record),
        ]);
        return record;
      } catch (error) {
        const missing = missingIn(error);
        // If the reply was lost, the next attempt finds out whether the write took effect.
        if (error instanceof ConnectionLossError || this.#mustDoWithoutTtl(error)) continue;
        if (missing === 2) {
          await this.#client.ensurePath(this.#root, { mode: 'persistent', parents: 'persistent' });
        } else {
          if (missing === 0 && (await this.read(leaseId)) !== undefined) return record;
          leave(this.#client, fence).catch(() => undefined);
          throw missing === 0 ? new GrantLostError(fence.path, 'session-ended') : error;
        }
      }
    }
  }

  /** Creates a znode together with the lease that keeps it. Resolves with `undefined` if the path is taken. */
  async create(leaseId: string, path: string, data: string, terms: LeaseTerms): Promise<LeaseRecord | undefined> {
    // No process waits in line for such a znode, so the lease needs no fencing token.
    const record = { ...terms, fence: { path, token: 0 } };
    for (;;) {
      try {
        await this.#client.multi([
          this.#create(path, data, record),
          this.#create(this.recordPath(leaseId), encodeLease(record), record),
        ]);
        return record;
      } catch (error) {
        if (error instanceof ConnectionLossError || this.#mustDoWithoutTtl(error)) continue;
        // The znode may be that of an attempt whose reply was lost.
        if (error instanceof MultiError && error.cause instanceof NodeExistsError)
          return (await this.read(leaseId))?.record;
        const missing = missingIn(error);
        if (missing === undefined) throw error instanceof MultiError ? error.cause : error;
        if (missing === 0) await this.#client.ensurePath(parentPath(path), { mode: 'container' });
        else await this.#client.ensurePath(this.#root, { mode: 'persistent', parents: 'persistent' });
      }
    }
  }

  #create(path: string, data: string, { ttlMs }: LeaseTerms): MultiOperation {
    return ops.create(path, data, this.#lasting(ttlMs));
  }

  #lasting(ttlMs: number): { mode: CreateMode; ttlMs?: number } {
    return this.#hasTtl ? { mode: 'ttl', ttlMs: ttlMs + ORPHANED_MS } : { mode: 'persistent' };
  }

  /** Whether this error is the first to show that the servers have no TTL znodes. Later writes then do without them. */
  #mustDoWithoutTtl(error: unknown): boolean {
    if (!this.#hasTtl || !(error instanceof MultiError && error.cause instanceof UnimplementedError)) return false;
    this.#hasTtl = false;
    return true;
  }

  /** The record as the ensemble has it now. */
  async read(leaseId: string): Promise<{ record: LeaseRecord; version: number } | undefined> {
    const path = this.recordPath(leaseId);
    await this.#client.sync(path);
    const znode = await this.#client.getOrUndefined(path);
    const record = znode && decodeLease(znode.data);
    return record && { record, version: znode.stat.version };
  }

  /**
   * Any write of the record renews the lease. `holder` checks or writes the holder's znode, which then lasts longer.
   * @returns the new versions; `undefined` if the lease has ended
   */
  async renew(leaseId: string, record: LeaseRecord, holder: MultiOperation): Promise<RenewedVersions | undefined> {
    try {
      const [touched, written] = await this.#client.multi([
        holder,
        ops.set(this.recordPath(leaseId), encodeLease(record)),
      ]);
      return { record: versionIn(written) ?? 0, holder: versionIn(touched) };
    } catch (error) {
      if (missingIn(error) === undefined) throw error instanceof MultiError ? error.cause : error;
      return undefined;
    }
  }

  /** Recreates a record that was deleted by hand. @throws FencedError if the grant has ended too */
  async restore(leaseId: string, record: LeaseRecord): Promise<void> {
    const { fence, ttlMs } = record;
    for (;;) {
      try {
        await this.#client.create(this.recordPath(leaseId), encodeLease(record), { ...this.#lasting(ttlMs), fence });
        return;
      } catch (error) {
        // Every process that has renewed the lease tries to restore it, so another may have been first.
        if (error instanceof NodeExistsError) return;
        if (!(error instanceof ConnectionLossError)) throw error;
      }
    }
  }

  /** Ends the grant if the record still has this version. A lease without an owner then keeps the holder's place in line for `ttlMs`. */
  async revoke(leaseId: string, { fence, id }: LeaseRecord, version: number, ttlMs: number): Promise<void> {
    const record = { id, ttlMs, fence: { path: revokedPath(fence.path), token: fence.token } };
    await this.#client.multi([
      ops.delete(this.recordPath(leaseId), version),
      ops.delete(fence.path),
      this.#create(record.fence.path, id, record),
      this.#create(this.recordPath(this.#client.lifetime.host.newId()), encodeLease(record), record),
    ]);
  }

  /** Ends the grant if the record still has this version. It is no error if the lease has ended already. @throws BadVersionError */
  async end(leaseId: string, { fence }: LeaseRecord, version = -1): Promise<void> {
    const record = ops.delete(this.recordPath(leaseId), version);
    for (let changes = [record, ops.delete(fence.path)]; ;) {
      try {
        await this.#client.multi(changes);
        return;
      } catch (error) {
        if (error instanceof ConnectionLossError) continue;
        const missing = missingIn(error);
        if (missing === 0) return;
        if (missing === undefined) throw error instanceof MultiError ? error.cause : error;
        // An operator has deleted the holder's znode.
        changes = [record];
      }
    }
  }
}

/** The index of the change that has failed because its znode, or its parent, does not exist. */
const missingIn = (error: unknown): number | undefined =>
  error instanceof MultiError && error.cause instanceof NoNodeError ? error.index : undefined;

const versionIn = (result: MultiResult | undefined): number | undefined =>
  result?.type === 'set' ? result.stat.version : undefined;
