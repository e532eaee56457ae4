import type { Fence } from '@corral/client';
import { decodeRecord, encodeRecord } from '@corral/primitives';

/** The records of leases are below this znode. */
export const LEASES_PATH = '/corral/leases';

/** A grant that does not end with a session, but when it is not renewed in time. */
export interface GrantLease extends LeaseRecord {
  /** Names the lease. It is random, and needed to renew and to release it. */
  readonly leaseId: string;
  /** How long the grant lasts at least, from the moment at which the call was made that has returned this. */
  readonly ttlMs: number;
}

/** There is no such lease: it has ended because it was not renewed in time, or it was released. Another process may hold the grant. */
export class LeaseEndedError extends Error {
  override readonly name = 'LeaseEndedError';

  constructor(
    readonly leaseId: string,
    options?: ErrorOptions,
  ) {
    super(`lease ${leaseId} has ended; acquire again`, options);
  }
}

/** There are as many leases as there may be: wait until some have ended. */
export class TooManyLeasesError extends Error {
  override readonly name = 'TooManyLeasesError';

  constructor(readonly leasesMax: number) {
    super(`there are ${leasesMax} leases, and that is the limit; release some, or let them end`);
  }
}

/** How a grant is held by a lease. */
export interface LeaseTerms {
  /** How other processes see the holder. */
  readonly id: string;
  readonly ttlMs: number;
  /** The caller that has acquired or renewed it last, where callers are known. */
  readonly owner?: string | undefined;
  /** The host of the holder, if it has named one. An evacuation of that host waits for the lease. */
  readonly host?: string | undefined;
}

/** What the ensemble keeps of a lease. */
export interface LeaseRecord extends LeaseTerms {
  readonly fence: Fence;
}

/** The data to store in the znode of a lease's holder. */
export interface HolderData {
  readonly data: Buffer;
  /** The last version of the znode that the caller knows of. */
  readonly version: number;
  /** Whether the caller has read that the znode already has this data. */
  readonly isStored?: boolean;
}

export function encodeLease({ fence, host, id, owner, ttlMs }: LeaseRecord): string {
  return encodeRecord({ id, ttlMs, fence, owner, host });
}

/** `undefined` if the data is damaged, or of a later release. */
export function decodeLease(data: Buffer): LeaseRecord | undefined {
  try {
    const record = decodeRecord<LeaseRecord>(data.toString());
    if (record === undefined) return undefined;
    const { fence, host, id, owner, ttlMs } = record;
    const isLease = typeof fence.path === 'string' && Number.isSafeInteger(fence.token) && ttlMs > 0;
    return isLease
      ? { id, ttlMs, fence, ...(typeof owner === 'string' && { owner }), ...(typeof host === 'string' && { host }) }
      : undefined;
  } catch {
    return undefined;
  }
}
