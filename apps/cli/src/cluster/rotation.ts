/** The two steps by which a cluster's record moves to a new CA. Each can be repeated. */
import { CommandFailedError } from '../command.js';
import { nextAuthority } from './authority.js';
import type { ClusterRecord } from './cluster.js';

/** Begins a rotation, unless one is under way. */
export async function withNewAuthority(record: ClusterRecord): Promise<ClusterRecord> {
  if (record.authority.earlierCerts.length > 0) return record;
  return { ...record, authority: await nextAuthority(record.authority) };
}

/** Ends a rotation. @throws CommandFailedError if none has begun, or if that would cut off a direct client, such as the agent of a primary database */
export function withoutEarlierAuthority(record: ClusterRecord): ClusterRecord {
  const { authority, clients } = record;
  if (authority.generation === 1)
    throw new CommandFailedError('the cluster still has its first CA; begin the rotation without --finish');
  const late = clients.filter(({ caGeneration }) => caGeneration !== authority.generation).map(({ name }) => name);
  if (late.length > 0 && authority.earlierCerts.length > 0) {
    throw new CommandFailedError(
      `nothing was changed, because ${late.join(', ')} would be cut off; renew each with "corral cluster client" and copy its directory, or withdraw it with --delete`,
    );
  }
  return { ...record, authority: { ...authority, earlierCerts: [] } };
}
