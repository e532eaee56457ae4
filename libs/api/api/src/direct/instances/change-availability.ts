import type { Client } from '@corral/client';
import { isOvertaken } from '@corral/recipes/internal';
import type { Registry } from '@corral/registry';
import {
  applyOperatorChange,
  type AvailabilityRecord,
  changedAvailability,
  changeFor,
  decodeInstance,
  hasSingleStatus,
  isEvacuated,
  type OperatorChange,
  ownStatusOf,
  type RegisteredInstance,
  type Statuses,
  statusUnder,
  updateAvailability,
  withStatuses,
} from '@corral/registry/internal';
import type { JournalAct } from '../timeline/journal.js';
import { changedRecord, changeLease, decodeLeaseRecord } from './lease-record.js';

/** A write is tried this often, because the instance, or a platform that changes its lease, may write at the same time. */
const TRIES_MAX = 8;

type InstanceKey = Pick<RegisteredInstance, 'id' | 'service'>;

/** One change of the overrides of an instance. */
interface OverrideChange {
  /** Makes the new record of what operators have set. */
  readonly recordOf: (instance: RegisteredInstance, before?: AvailabilityRecord) => AvailabilityRecord | undefined;
  /** Whether the status is derived anew. A change of the weight leaves it alone. */
  readonly derivesStatus: boolean;
  /**
   * Whether the change also ends a status whose writer is unknown. The writer is unknown for static instances, other programs and earlier
   * releases, because they have no `ownStatus`.
   */
  readonly endsUnattributed: boolean;
  /** Whether an operator enables the instance, which also makes it ready if it has a single status. */
  readonly isEnable?: boolean;
  readonly weight?: number | undefined;
  /** Once this signal has aborted, no further attempt begins, because the operator may have made a newer change by then. */
  readonly signal?: AbortSignal | undefined;
}

const VERBS = { UP: 'enabled', DOWN: 'disabled', DRAINING: 'drained' };

/**
 * Overrides the status or weight of an instance that another process has registered, with a session or with a lease. The status UP ends the
 * override, after which the instance has the status that its process gives it, or is UP if it has a single status.
 * `record` gets the entry for the journal.
 * @returns whether there is such an instance. @throws InvalidInstanceError, InstanceFormatError, NoAuthError
 */
export async function changeAvailability(
  client: Client,
  registry: Registry,
  key: InstanceKey,
  { author, signal, ...change }: OperatorChange & Pick<OverrideChange, 'signal'> & { readonly author?: string },
  record: (act: JournalAct) => void,
): Promise<boolean> {
  const recordOf: OverrideChange['recordOf'] = (instance, before) => {
    const changed = changedAvailability(instance, before, change);
    return changed && { ...changed, by: author };
  };
  const { status, weight } = change;
  const isEnable = status === 'UP';
  const derivesStatus = status !== undefined;
  const override = { recordOf, weight, signal, derivesStatus, isEnable, endsUnattributed: isEnable };
  if (!(await write(client, registry, key, override))) return false;
  const verbs = [status && VERBS[status], weight !== undefined && `set the weight ${weight} for`].filter(Boolean);
  record({ kind: 'service', name: key.service, text: `${verbs.join(' and ')} instance ${key.id}` });
  return true;
}

/**
 * Derives the status of an instance anew after the evacuations have changed. An evacuation stores nothing for each instance, so its undo
 * also holds for an instance that is not registered at that moment. With `endsUnattributed`, a drain that names no writer counts as the
 * evacuation's.
 * @returns whether there is such an instance
 */
export function applyEvacuations(
  client: Client,
  registry: Registry,
  key: InstanceKey,
  { endsUnattributed = false }: { readonly endsUnattributed?: boolean } = {},
): Promise<boolean> {
  const recordOf: OverrideChange['recordOf'] = (instance, before) => {
    const isUnattributed = changeFor(instance, before)?.status === 'DRAINING' && before?.isOperators !== true;
    return endsUnattributed && isUnattributed ? changedAvailability(instance, before, { status: 'UP' }) : before;
  };
  return write(client, registry, key, { recordOf, derivesStatus: true, endsUnattributed });
}

async function write(
  client: Client,
  registry: Registry,
  { id, service }: InstanceKey,
  change: OverrideChange,
): Promise<boolean> {
  const path = registry.layout.instance(service, id);
  const { weight } = change;
  for (let tries = 1; ; tries += 1) {
    await client.sync(path);
    const znode = await client.getOrUndefined(path);
    if (znode === undefined) return false;
    const instance = decodeInstance(service, id, znode.data);
    const leaseId = instance.lease?.leaseId;
    const lease =
      leaseId === undefined ? undefined : await client.getOrUndefined(`${registry.layout.leases}/${leaseId}`);
    const record = lease && decodeLeaseRecord(lease.data);
    change.signal?.throwIfAborted();
    // The override is stored first, so that it also applies if the registration ends before the change and then returns.
    const isEnable = change.isEnable === true && record?.isStatusFromHolder !== true;
    const statuses = await storeOverride(client, registry, record?.instance ?? instance, { ...change, isEnable });
    if (leaseId !== undefined && lease !== undefined && record !== undefined) {
      // The lease's record must change too, because a platform writes the instance from that record.
      const weighted = changedRecord(record, weight === undefined ? {} : { weight });
      const changed = { ...weighted, instance: withStatuses(weighted.instance, statuses ?? record.instance) };
      const drainGraceMs = ownStatusOf(changed.instance) === 'UP' ? undefined : changed.drainGraceMs;
      const read = { leaseId, version: lease.stat.version };
      if ((await changeLease(client, registry, read, { ...changed, drainGraceMs })) === 'done') return true;
      if (tries < TRIES_MAX) continue;
    }
    try {
      await client.set(path, applyOperatorChange(znode.data, { ...statuses, weight }), { version: znode.stat.version });
      return true;
    } catch (error) {
      if (!isOvertaken(error) || tries >= TRIES_MAX) throw error;
    }
  }
}

/** Stores the record, and resolves with the statuses that follow from it, or with `undefined` if they do not change. */
async function storeOverride(
  client: Client,
  { layout }: Registry,
  instance: RegisteredInstance,
  { derivesStatus, endsUnattributed, isEnable = false, recordOf }: OverrideChange,
): Promise<Statuses | undefined> {
  // A static instance never registers again, so its znode is its only record.
  const isStatic = instance.serviceType === 'PERMANENT';
  const record = isStatic
    ? recordOf(instance)
    : await updateAvailability(client, layout, instance, (before) => recordOf(instance, before));
  if (!derivesStatus) return undefined;
  const reported = isEnable && hasSingleStatus(instance) ? 'UP' : instance.ownStatus;
  const ownStatus = reported ?? (instance.status === 'UP' || endsUnattributed ? 'UP' : undefined);
  const override = {
    status: changeFor(instance, record)?.status,
    isEvacuated: await isEvacuated(client, layout, instance),
  };
  const status = statusUnder(ownStatus ?? instance.status, override);
  return { status, ownStatus: isStatic || status === 'UP' ? undefined : ownStatus };
}
