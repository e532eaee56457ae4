import {
  type Client,
  ConnectionLossError,
  MultiError,
  type MultiOperation,
  type MultiResult,
  NoNodeError,
  ops,
} from '@corral/client';
import { decodeRecord, encodeRecord } from '@corral/primitives';
import { isOvertaken } from '@corral/recipes/internal';
import type { InstancePatch, Lease, PayloadStyle } from '@corral/registry';
import {
  encodeInstance,
  instanceFrom,
  type Layout,
  limits,
  newInstance,
  type Override,
  type RegisteredInstance,
  specOf,
  whole,
  withHealth,
  withOverride,
  withStatuses,
} from '@corral/registry/internal';
import { isDeepStrictEqual } from 'node:util';

/** What the ensemble keeps of a lease, so that any platform can go on with it. */
export interface LeaseRecord {
  readonly instance: RegisteredInstance;
  readonly ttlMs: number;
  /** The platform that has granted or renewed the lease. A record without it is invalid. */
  readonly keeper: string;
  /** The grace of a drain in progress. The lease ends this long after a platform first sees the field. */
  readonly drainGraceMs?: number | undefined;
  /** The caller that registered the instance, if callers are identified. */
  readonly owner?: string | undefined;
  /** Set if the token file listed the owner. The subjects of an OpenID provider are in no file, so their absence from it means nothing. */
  readonly isOwnerListed?: true | undefined;
  /** The address of the instance whose registration this one replaced. */
  readonly replaced?: string | undefined;
  /** The address or the name of the host from which an instance that names no host has registered. */
  readonly source?: string | undefined;
  /** Set if a request that named the lease has set the single status. An enable then leaves it alone, because the process has spoken. */
  readonly isStatusFromHolder?: true | undefined;
}

const LEASE_ID = /^(?:lane\.)?[\w-]{1,64}$/u;
/** A platform of 0.7.0 ignores a lease whose id has a dot. It would otherwise restore the instance of a lane among the ordinary services. */
export const LANE_LEASE_PREFIX = 'lane.';

/** Whether the text can name the znode of a record. */
export function isLeaseId(text: string): boolean {
  return LEASE_ID.test(text);
}

/**
 * Applies the holder's patch to a lease. A status in the patch is the holder's own status, and `override` applies on top of it. `graceMs`
 * starts a drain, which continues until the holder sets another status.
 * @throws InvalidInstanceError
 */
export function changedRecord(
  record: LeaseRecord,
  patch: InstancePatch,
  graceMs = record.drainGraceMs,
  override: Override = {},
): LeaseRecord {
  const { instance } = record;
  const own = patched(instance, patch);
  const derived = withOverride(own, override);
  return {
    ...record,
    instance: patch.status === undefined ? withStatuses(derived, instance) : derived,
    drainGraceMs: own.status === 'DRAINING' ? graceMs : undefined,
  };
}

/** Returns the names of the fields to which the patch gives another value. @throws InvalidInstanceError */
export function changedFields({ instance }: LeaseRecord, patch: InstancePatch): string[] {
  const before: Record<string, unknown> = { ...specOf(patched(instance, {})) };
  const after: Record<string, unknown> = { ...specOf(patched(instance, patch)) };
  return Object.keys({ ...before, ...after }).filter((field) => !isDeepStrictEqual(before[field], after[field]));
}

function patched(instance: RegisteredInstance, patch: InstancePatch): RegisteredInstance {
  const spec = { ...specOf(instance), ...patch, service: instance.service, id: instance.id };
  return newInstance(spec, () => instance.id, instance.registeredAtMs, instance.lease);
}

/** `instanceJson` is the result of `encodeInstance`. A caller that already has it can pass it in. */
export function encodeLeaseRecord(record: LeaseRecord, instanceJson = encodeInstance(record.instance)): string {
  const { instance, ttlMs, keeper, drainGraceMs, owner, isOwnerListed, replaced, isStatusFromHolder } = record;
  const { service, id } = instance;
  const lease = encodeRecord({
    service,
    id,
    ttlMs,
    keeper,
    drainGraceMs,
    owner,
    isOwnerListed,
    replaced,
    source: record.source,
    isStatusFromHolder,
  });
  return `${lease.slice(0, -1)},"instance":${instanceJson}}`;
}

/** Parses a record, and returns `undefined` if it is invalid. */
export function decodeLeaseRecord(data: Buffer): LeaseRecord | undefined {
  try {
    const record = decodeRecord(data.toString('utf8')) ?? {};
    const { service, id, ttlMs, keeper, drainGraceMs, owner, replaced, source } = record;
    if (typeof service !== 'string' || typeof id !== 'string') return undefined;
    if (typeof ttlMs !== 'number' || typeof keeper !== 'string') return undefined;
    const instance = instanceFrom(service, id, record['instance']);
    return {
      instance,
      ttlMs,
      keeper,
      drainGraceMs: typeof drainGraceMs === 'number' ? drainGraceMs : undefined,
      owner: typeof owner === 'string' ? owner : undefined,
      isOwnerListed: record['isOwnerListed'] === true || undefined,
      replaced: typeof replaced === 'string' ? replaced : undefined,
      source: typeof source === 'string' ? source : undefined,
      isStatusFromHolder: record['isStatusFromHolder'] === true || undefined,
    };
  } catch {
    return undefined;
  }
}

/** The lease as its holder sees it. */
export function leaseOf(leaseId: string, { instance, ttlMs }: LeaseRecord): Lease {
  return { leaseId, ttlMs, instance: withHealth(instance, 'unknown') };
}

/** Checks that a TTL is within the limits for leases. @throws InvalidInstanceError */
export function checkTtl(ttlMs: number): void {
  whole('ttlMs', ttlMs, limits.leaseTtlMsMin, limits.leaseTtlMsMax);
}

/**
 * How a write ended. `changed` means that another write was faster or the answer was lost, so the caller must read again. `gone` means that
 * the lease has ended.
 */
export type WriteOutcome = 'done' | 'changed' | 'gone';

export type WriteError = MultiError | ConnectionLossError;

/** Returns the index of the change that failed. */
export function indexOf(error: WriteError | undefined): number | undefined {
  return error instanceof MultiError ? error.index : undefined;
}

export function outcomeOf(error: WriteError | undefined): WriteOutcome {
  if (error === undefined) return 'done';
  if (error instanceof ConnectionLossError) return 'changed';
  if (error.index === 0 && error.cause instanceof NoNodeError) return 'gone';
  if (isOvertaken(error)) return 'changed';
  throw error;
}

/** Writes all changes or none. @returns the error that names the failed change, or a lost connection */
export async function tryMulti(
  client: Client,
  changes: readonly MultiOperation[],
  onDone?: (results: readonly MultiResult[]) => void,
): Promise<WriteError | undefined> {
  try {
    const results = await client.multi(changes);
    onDone?.(results);
    return undefined;
  } catch (error) {
    if (error instanceof ConnectionLossError || error instanceof MultiError) return error;
    throw error;
  }
}

/** Writes a changed instance together with its record. An operator's change does this too, with or without a platform. */
export async function changeLease(
  client: Client,
  { layout, payload }: { readonly layout: Layout; readonly payload: PayloadStyle },
  { leaseId, version }: { readonly leaseId: string; readonly version: number },
  record: LeaseRecord,
): Promise<WriteOutcome> {
  const { instance } = record;
  const recordWrite = ops.set(`${layout.leases}/${leaseId}`, encodeLeaseRecord(record), version);
  const instanceWrite = ops.set(layout.instance(instance.service, instance.id), encodeInstance(instance, payload));
  const error = await tryMulti(client, [recordWrite, instanceWrite]);
  // The instance is missing at the moment, and will be restored from the changed record.
  return outcomeOf(indexOf(error) === 1 ? await tryMulti(client, [recordWrite]) : error);
}
