import { SERVER_ID_MAX } from '@corral/model';
import { CommandFailedError } from '../command.js';
import type { Cluster, ClusterHost, ClusterRecord } from './cluster.js';

export const findHost = <Host extends ClusterHost>(
  hosts: readonly Host[],
  name: string | undefined,
): Host | undefined => hosts.find(({ host }) => host === name);

/** Returns the record in which the host may join. Inviting it again keeps its id, so its directory stays valid. @throws CommandFailedError */
export function invite(cluster: Cluster, host: string, replaced?: string): ClusterRecord {
  const { members, record } = cluster;
  const leaving = findHost(members, replaced);
  if (findHost(members, host) !== undefined) {
    if (leaving === undefined || replaced === host) return record;
    throw new CommandFailedError(`${host} is a member already; "corral cluster delete" takes ${leaving.host} out`);
  }
  if (replaced !== undefined && leaving === undefined) {
    throw new CommandFailedError(
      `${replaced} is not a member; the members are ${members.map((each) => each.host).join(', ')}`,
    );
  }
  const others = record.invitations.filter((each) => each.host !== host);
  const rival = leaving && others.find(({ replaces }) => replaces === leaving.id);
  if (rival !== undefined) {
    throw new CommandFailedError(
      `${rival.host} is about to replace that host; start it, or withdraw it with "corral cluster delete"`,
    );
  }
  const earlier = findHost(record.invitations, host);
  const id = earlier?.id ?? nextId(cluster);
  return {
    ...record,
    lastId: earlier === undefined ? id : record.lastId,
    invitations: [...others, { id, host, replaces: leaving?.id }],
  };
}

/** Ids are reused as late as possible, because a removed host that is started again would be taken for the new owner of its id. */
export function nextId({ members, record }: Cluster): number {
  const taken = new Set([...members, ...record.invitations].map(({ id }) => id));
  for (let step = 0; step < SERVER_ID_MAX; step += 1) {
    const id = ((record.lastId + step) % SERVER_ID_MAX) + 1;
    if (!taken.has(id)) return id;
  }
  throw new CommandFailedError(
    'all member ids are taken; withdraw hosts that never joined with "corral cluster delete"',
  );
}

/** Names the direct clients whose files list a host that has left, or is about to. They run on, but may not find the cluster at their next start. */
export function outdatedClients({ members, record }: Cluster): string[] {
  const staying = remainingHosts({ members, record });
  return record.clients.filter(({ hosts }) => hosts.some((host) => !staying.includes(host))).map(({ name }) => name);
}

/** Returns the hosts that the cluster has once all invited ones have joined. */
function remainingHosts({ members, record: { invitations } }: Pick<Cluster, 'members' | 'record'>): string[] {
  return [...members.filter(({ id }) => !invitations.some(({ replaces }) => replaces === id)), ...invitations].map(
    ({ host }) => host,
  );
}
