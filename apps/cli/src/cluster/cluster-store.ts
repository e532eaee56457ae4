import { BadVersionError, type Client, NodeExistsError } from '@corral/client';
import { KeyRing } from '@corral/live-config';
import { decryptText, encryptText } from '@corral/live-config/internal';
import { parseEnsemble } from '@corral/model';
import { decodeRecord, encodeRecord, newerRecordError } from '@corral/primitives';
import { type AccessRoles, parseAccessRoles } from '../acls/access-file.js';
import { closeTree } from '../acls/change-acls.js';
import { CommandFailedError } from '../command.js';
import { type Cluster, type ClusterRecord, deriveSecret, identityOf } from './cluster.js';

/** This znode holds the record. Each removed host that still runs has an ephemeral child with its name. */
export const CLUSTER_PATH = '/corral/cluster';

/** The cluster as it is stored, with the versions that a change must name. */
export interface StoredCluster {
  readonly cluster: Cluster;
  readonly recordVersion: number;
  readonly membersVersion: number;
}

const keysOf = (cluster: Cluster): KeyRing => KeyRing.parse(`1:${deriveSecret(cluster, 'record')}`);

/** The record is encrypted, because it holds the CA's key, and backups hold the record. */
export const sealRecord = (cluster: Cluster): string =>
  encryptText(encodeRecord(cluster.record), CLUSTER_PATH, keysOf(cluster));

/** @throws CommandFailedError, NewerRecordError */
export function openRecord(cluster: Cluster, sealed: string): ClusterRecord {
  let text: string;
  try {
    text = decryptText(sealed, CLUSTER_PATH, keysOf(cluster));
  } catch (cause) {
    throw new CommandFailedError(`${CLUSTER_PATH} is damaged, or belongs to another cluster than this directory`, {
      cause,
    });
  }
  const newer = newerRecordError(CLUSTER_PATH, text);
  if (newer !== undefined) throw newer;
  return decodeRecord<ClusterRecord>(text)!;
}

/** Reads the present state. A tree without a record first gets its ACLs, and then the record of `known`. */
export async function loadCluster(client: Client, known: Cluster): Promise<StoredCluster> {
  await client.sync();
  // The members are read first. A removal withdraws the invitation before it changes them, so no host sees itself removed and invited.
  const ensemble = parseEnsemble((await client.getConfig()).data.toString())!;
  if ((await client.exists(CLUSTER_PATH)) === undefined) {
    await closeTree(client, rolesOf(known));
    await client.create(CLUSTER_PATH, sealRecord(known)).catch((error: unknown) => {
      if (!(error instanceof NodeExistsError)) throw error;
    });
  }
  const { data, stat } = await client.get(CLUSTER_PATH);
  const members = ensemble.members
    .filter(({ role }) => role === 'participant')
    .map(({ addresses, id }) => ({ id, host: addresses[0]!.host }));
  const record = openRecord(known, data.toString());
  // An invitation ends when its host has joined. The next change of the record stores that.
  const invitations = record.invitations.filter(({ id }) => !members.some((member) => member.id === id));
  return {
    cluster: { secret: known.secret, record: { ...record, invitations }, members, isFounded: true },
    recordVersion: stat.version,
    membersVersion: ensemble.version,
  };
}

/** Changes the record. `change` runs again if another operator was faster. */
export async function changeRecord(
  client: Client,
  known: Cluster,
  change: (cluster: Cluster) => ClusterRecord | Promise<ClusterRecord>,
): Promise<Cluster> {
  for (;;) {
    const { cluster, recordVersion } = await loadCluster(client, known);
    const changed = { ...cluster, record: await change(cluster) };
    try {
      await client.set(CLUSTER_PATH, sealRecord(changed), { version: recordVersion });
      return changed;
    } catch (error) {
      if (!(error instanceof BadVersionError)) throw error;
    }
  }
}

/** Returns the roles from which the ACLs follow. @throws ConfigurationError if a client names something invalid */
export function rolesOf(cluster: Cluster): AccessRoles {
  const { clients } = cluster.record;
  const usersOf = (part: 'config' | 'failover' | 'paths' | 'sharding'): Record<string, string[]> =>
    Object.fromEntries(
      clients
        .flatMap((client) => client[part])
        .map((used) => [used, clients.filter((client) => client[part].includes(used)).map(({ name }) => name)]),
    );
  return parseAccessRoles('the options', {
    admins: [identityOf(cluster, 'platform').entry, identityOf(cluster, 'operator').entry],
    services: Object.fromEntries(clients.map(({ identity, name }) => [name, identity.entry])),
    config: usersOf('config'),
    failover: usersOf('failover'),
    sharding: usersOf('sharding'),
    paths: usersOf('paths'),
  });
}
