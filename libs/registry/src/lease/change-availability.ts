import type { Client } from '@corral/client';
import { isOvertaken, type JournalAct } from '@corral/recipes/internal';
import { decodeInstance } from '../instance/curator-json.js';
import { applyOperatorChange, type OperatorChange } from '../instance/operator-change.js';
import { storeAvailability } from '../registration/stored-availability.js';
import type { Registry } from '../registry.js';
import { changedRecord, decodeLeaseRecord } from './lease-record.js';
import { LeaseWrites } from './lease-writes.js';

/** The instance, or the platform that keeps its lease, may write at the same time. */
const TRIES_MAX = 8;

/**
 * Changes an instance that another process has registered, with a session or with a lease, until that process sets its status or weight, or restarts.
 * `record` gets the entry for the journal.
 * @returns whether there is such an instance. @throws InvalidInstanceError, InstanceFormatError, NoAuthError
 */
export async function changeAvailability(
  client: Client,
  registry: Registry,
  instance: { readonly service: string; readonly id: string },
  { author, ...change }: OperatorChange & { readonly author?: string },
  record: (act: JournalAct) => void,
): Promise<boolean> {
  if (!(await write(client, registry, instance, change, author))) return false;
  const verb = change.status === 'DRAINING' ? 'drained' : 'changed status or weight of';
  record({ kind: 'service', name: instance.service, text: `${verb} instance ${instance.id}` });
  return true;
}

async function write(
  client: Client,
  registry: Registry,
  { id, service }: { readonly service: string; readonly id: string },
  change: OperatorChange,
  author: string | undefined,
): Promise<boolean> {
  const path = registry.layout.instance(service, id);
  const patch = Object.fromEntries(Object.entries(change).filter(([, value]) => value !== undefined));
  const writes = new LeaseWrites(client, registry.layout, registry.payload);
  for (let tries = 1; ; tries += 1) {
    await client.sync(path);
    const znode = await client.getOrUndefined(path);
    if (znode === undefined) return false;
    const instance = decodeInstance(service, id, znode.data);
    const leaseId = instance.lease?.leaseId;
    const lease = leaseId === undefined ? undefined : await client.getOrUndefined(writes.recordPath(leaseId));
    const record = lease && decodeLeaseRecord(lease.data);
    // First, so that a registration that ends before the change returns with it. A static instance never registers again.
    if (instance.serviceType !== 'PERMANENT')
      await storeAvailability(client, registry.layout, instance, change, author);
    if (leaseId !== undefined && lease !== undefined && record !== undefined) {
      // The keeper writes the instance from the record of its lease.
      if ((await writes.change(leaseId, changedRecord(record, patch), lease.stat.version)) === 'done') return true;
      if (tries < TRIES_MAX) continue;
    }
    try {
      await client.set(path, applyOperatorChange(znode.data, change), { version: znode.stat.version });
      return true;
    } catch (error) {
      if (!isOvertaken(error) || tries >= TRIES_MAX) throw error;
    }
  }
}
