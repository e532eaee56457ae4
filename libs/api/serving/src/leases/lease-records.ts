import { decodeLeaseRecord, isLeaseId, type LeaseRecord } from '@corral/api/internal';
import type { Client, Timers } from '@corral/client';
import { type Logger, NO_SESSION } from '@corral/primitives';
import type { Registry } from '@corral/registry';
import { leaseIdIn } from '@corral/registry/internal';
import type { InstanceWrites } from './instance-writes.js';
import type { ListedLeases, RegistrationRef } from './listed-leases.js';

/** Each further try requires another platform to have written the record in between. */
export const TRIES_MAX = 8;

/** The dependencies that the classes for leases share. */
export interface LeaseParts {
  readonly client: Client;
  readonly registry: Registry;
  readonly writes: InstanceWrites;
  readonly timers: Timers;
  readonly logger: Logger;
}

/** A record with the version that the next write expects. */
export interface StoredLease {
  readonly record: LeaseRecord;
  readonly version: number;
}

/**
 * Reads the records of leases. A lease consists of a record and an instance. If one of the two is missing, it is restored from the other.
 */
export class LeaseRecords {
  constructor(
    private readonly parts: LeaseParts,
    private readonly listed: ListedLeases,
  ) {}

  /** The lease as the ensemble has it now; `undefined` if it has ended. */
  async find(leaseId: string): Promise<StoredLease | undefined> {
    if (!isLeaseId(leaseId)) return undefined;
    const stored = await this.read(leaseId);
    if (stored !== undefined && this.listed.get(leaseId) !== undefined) return stored;
    // This platform's member may not have seen the grant yet.
    if (stored === undefined) await this.parts.client.sync(this.parts.registry.layout.leases);
    return this.repair(leaseId);
  }

  /** The record, which is rebuilt if it was deleted or damaged while its instance is there. */
  async read(leaseId: string, instance?: RegistrationRef): Promise<StoredLease | undefined> {
    const { logger, registry, writes } = this.parts;
    const stored = await this.#read(leaseId);
    const { id, service } = instance ?? this.listed.get(leaseId) ?? {};
    if (stored !== undefined || id === undefined || service === undefined) return stored;
    if (await writes.rebuild(leaseId, service, id, registry.membership.id))
      logger('warn', 'rebuilt missing or invalid lease record from its instance', { leaseId, service, id });
    return this.#read(leaseId);
  }

  /**
   * Restores the instance of a lease that has a record. If a process with a session of its own has taken the id, the lease ends instead.
   * @returns the lease, if it is still running
   */
  async repair(leaseId: string): Promise<StoredLease | undefined> {
    const { client, registry, writes } = this.parts;
    for (let tries = 1; ; tries += 1) {
      const stored = await this.read(leaseId);
      if (stored === undefined || tries > TRIES_MAX) return stored;
      const { record, version } = stored;
      const znode = await client.getOrUndefined(writes.instancePath(record));
      const isThere = znode !== undefined && leaseIdIn(record, znode.data) === leaseId;
      // Early releases wrote the instance as an ephemeral, which stays as long as the platform that keeps it.
      if (isThere && znode.stat.ephemeralOwner === NO_SESSION) return stored;
      const held = { ...record, keeper: registry.membership.id };
      const outcome = await writes.hold(leaseId, held, version);
      if (outcome === 'gone') return undefined;
      if (outcome === 'done') return { record: held, version: version + 1 };
    }
  }

  async #read(leaseId: string): Promise<StoredLease | undefined> {
    if (!isLeaseId(leaseId)) return undefined;
    const { client, logger, writes } = this.parts;
    const znode = await client.getOrUndefined(writes.recordPath(leaseId));
    if (znode === undefined) return undefined;
    const record = decodeLeaseRecord(znode.data);
    if (record === undefined) logger('warn', 'invalid lease record', { leaseId });
    return record && { record, version: znode.stat.version };
  }
}
