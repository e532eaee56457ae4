/**
 * A backup shows which instances were alive at its time, and a deployment may have replaced all of them since. So a restored instance gets
 * no call without a new sign of life: leases end as sessions do, and checks must pass again. The services that this leaves without
 * instances are listed in the registry's state root, from where platforms learn that their empty lists are not yet the truth.
 */
import { parentPath } from '@corral/model';
import { encodeRecord } from '@corral/primitives';
import {
  decodeInstance,
  hasWatchedHost,
  healthRecordIn,
  isLeasedInstance,
  isSignOfLife,
  type RegisteredInstance,
  storedResults,
} from '@corral/registry/internal';
import type { BackupZnode, NewHistory, ZnodeRewrite } from '@corral/storage';

type Znode = Pick<BackupZnode, 'data' | 'ownership' | 'path' | 'version'>;

/** The patterns allow a chroot in front. */
const STATE_ROOT = /\/corral\/registry$/;
const LEASE_OR_VANISHED = /\/corral\/registry\/(?:leases|records\/[^/]+\/vanished)\/[^/]+$/;
const HEALTH_RECORD = /\/corral\/registry\/records\/([^/]+)\/health\/([^/]+)$/;
const UNCONFIRMED = { health: 'failing', reason: 'it has not passed since the restore' } as const;

/** Returns the changes that take the instances of a backup out of service. `znodes` has parents first. */
export function withdrawInstances(znodes: Iterable<Znode>): Required<Pick<NewHistory, 'removals' | 'rewrites'>> {
  const removals = new Set<string>();
  const services = new Set<string>();
  const statics = new Map<string, RegisteredInstance>();
  const records: Znode[] = [];
  const roots: Znode[] = [];
  for (const znode of znodes) {
    const { data, ownership, path } = znode;
    const instance = instanceIn(znode);
    const isLeased = isLeasedInstance(path, data);
    const isEphemeral = ownership.kind === 'ephemeral';
    // A znode that someone has given a child cannot be deleted.
    removals.delete(parentPath(path));
    if (instance !== undefined && (isLeased || isEphemeral)) services.add(instance.service);
    if (isEphemeral) continue;
    if (isLeased || LEASE_OR_VANISHED.test(path)) removals.add(path);
    else if (instance?.serviceType === 'PERMANENT') statics.set(`${instance.service}/${instance.id}`, instance);
    else if (HEALTH_RECORD.test(path)) records.push(znode);
    else if (STATE_ROOT.test(path)) roots.push(znode);
  }
  const rewrites: ZnodeRewrite[] = [];
  for (const { data, path, version } of records) {
    const [, service, id] = HEALTH_RECORD.exec(path)!;
    const instance = statics.get(`${service}/${id}`);
    const record = instance && data && unconfirmedRecord(instance, data);
    if (!record) continue;
    rewrites.push({ path, version, data: record });
    services.add(service!);
  }
  const awaited = Buffer.from(encodeRecord({ awaitedServices: [...services] }));
  if (services.size > 0) rewrites.push(...roots.map(({ path, version }) => ({ path, version, data: awaited })));
  return { removals: [...removals], rewrites };
}

/** The root of the services is configurable, so an instance is recognized by its data. */
function instanceIn({ data, path }: Znode): RegisteredInstance | undefined {
  if (data?.includes('"registrationTimeUTC"') !== true) return undefined;
  const [service = '', id = ''] = path.split('/').slice(-2);
  try {
    return decodeInstance(service, id, data);
  } catch {
    return undefined;
  }
}

/** Returns a health record in which each check that has shown life fails until its next success, or `undefined` if there is no such check. */
function unconfirmedRecord(instance: RegisteredInstance, data: Buffer): Buffer | undefined {
  const record = healthRecordIn(data);
  const results = storedResults(instance, record);
  if (!results.some(isSignOfLife)) return undefined;
  // A new check is probed at once, and passes with one success. For Consul's rules, though, a new instance cannot be dead.
  const failing = { ...UNCONFIRMED, isNew: hasWatchedHost(instance) ? undefined : true };
  const checks = results.map((result) => (isSignOfLife(result) ? { name: result.name, ...failing } : result));
  const changed = record.checks === undefined ? failing : { ...UNCONFIRMED, checks };
  return Buffer.from(JSON.stringify({ ...record, ...changed }));
}
