import { makeToken } from '@corral/platform/internal';
import { HostClock } from '@corral/timing';
import { rmSync } from 'node:fs';
import { closeTree } from '../../acls/change-acls.js';
import { makeIdentity } from '../../acls/make-identity.js';
import { CommandFailedError } from '../../command.js';
import { askState, isServing } from '../change-members.js';
import { ClusterDirectory } from '../cluster-directory.js';
import { changeRecord, CLUSTER_PATH, rolesOf } from '../cluster-store.js';
import { type Cluster, type DirectClient, hostsOf } from '../cluster.js';
import { directVariables, environmentFile } from '../environment.js';
import { hexHashOf, listedHashIn } from '../operator-token.js';
import { withNewAuthority, withoutEarlierAuthority } from '../rotation.js';
import { acceptsToken } from './hosts.js';
import type { OperatorDirectory } from './operator-directory.js';

/** A host notices a new CA within 2 s, and its ports load the new certificate within 5 s more. */
const RENEWAL_MS_MAX = 30_000;
const POLL_MS = 1000;
/** A host notices a new token within 2 s, and its platform reads the changed file within 1 s more. */
const TOKEN_MS_MAX = 15_000;

/** Begins a rotation unless one is under way, and waits until every host has a certificate of the new CA. */
export function beginRotation(directory: OperatorDirectory): Promise<void> {
  return directory.connected(async (client, known) => {
    const cluster = await changeRecord(client, known, ({ record }) => withNewAuthority(record));
    await directory.update(cluster);
    await awaitRenewals(directory, cluster);
  });
}

/** Ends the trust in the earlier CA, once no host or direct client depends on it. */
export function finishRotation(directory: OperatorDirectory): Promise<void> {
  return directory.connected(async (client, known) => {
    const finished = await changeRecord(client, known, async (cluster) => {
      const record = withoutEarlierAuthority(cluster.record);
      await awaitRenewals(directory, cluster);
      return record;
    });
    await directory.update(finished);
  });
}

/** Asks the hosts while trusting only the new CA, so that an answer proves the renewal. */
async function awaitRenewals(directory: OperatorDirectory, cluster: Cluster): Promise<void> {
  const clock = HostClock.system;
  const tls = { ...directory.tls(), ca: cluster.record.authority.cert };
  const hosts = hostsOf(cluster);
  for (const deadlineMs = clock.nowMs() + RENEWAL_MS_MAX; ; await clock.sleep(POLL_MS)) {
    const states = await Promise.all(hosts.map((host) => askState(host, tls)));
    const late = hosts.filter((_, at) => !isServing(states[at]!));
    if (late.length === 0) return;
    if (clock.nowMs() > deadlineMs) {
      throw new CommandFailedError(
        `${late.join(', ')} does not serve with the new CA; start, replace or remove that host, and repeat this command`,
      );
    }
  }
}

/** Gives the operator a new token, and returns the hosts that have not shown in time that they accept it. */
export function replaceOperatorToken(directory: OperatorDirectory): Promise<string[]> {
  return directory.connected(async (client, known) => {
    const clock = HostClock.system;
    const [previous, token] = [directory.read('operator.token'), makeToken()];
    const outgoing = [listedHashIn(directory), previous && hexHashOf(previous)].flatMap((each) => each || []);
    const cluster = await changeRecord(client, known, ({ record }) => ({
      ...record,
      operatorTokens: [...new Set([...(record.operatorTokens ?? []), ...outgoing, hexHashOf(token)])],
    }));
    if (previous !== undefined) directory.write('previous.token', previous);
    directory.write('operator.token', `${token}\n`);
    await directory.update(cluster);
    // The children are the removed hosts that still run.
    let late = [...new Set([...hostsOf(cluster), ...(await client.children(CLUSTER_PATH))])];
    for (const deadlineMs = clock.nowMs() + TOKEN_MS_MAX; late.length > 0 && clock.nowMs() < deadlineMs;) {
      await clock.sleep(POLL_MS);
      const accepts = await Promise.all(late.map((host) => acceptsToken(directory, host, token)));
      late = late.filter((_, at) => !accepts[at]);
    }
    if (late.length === 0) rmSync(directory.pathOf('previous.token'), { force: true });
    return late;
  });
}

/** Changes the names that lead to any host. The hosts renew their certificates by themselves. @throws CommandFailedError */
export function setNames(directory: OperatorDirectory, names: readonly string[]): Promise<void> {
  return directory.connected(async (client, known) => {
    const changed = await changeRecord(client, known, ({ record }) => {
      const dropped = record.names.filter((name) => !names.includes(name));
      if (dropped.length === 0 || names.every((name) => record.names.includes(name))) return { ...record, names };
      throw new CommandFailedError(
        `callers of ${dropped.join(', ')} would fail at once; give the old and the new names, restart the hosts in turn, move the callers, and then give only the new ones`,
      );
    });
    await directory.update(changed);
  });
}

/** The parts of a client's access that a command sets. The others stay as they are. */
export type ClientAccess = {
  readonly [Part in 'config' | 'failover' | 'paths' | 'sharding']?: readonly string[] | undefined;
};

/** Creates or renews a direct client, and returns the directory to copy to `installedAt` on its machines. */
export function writeClient(
  directory: OperatorDirectory,
  name: string,
  access: ClientAccess,
  installedAt: string | undefined,
): Promise<string> {
  return changeClient(directory, name, (before, cluster) => ({
    name,
    hosts: hostsOf(cluster),
    caGeneration: cluster.record.authority.generation,
    installedAt: installedAt ?? before?.installedAt,
    identity: before?.identity ?? makeIdentity(name),
    config: access.config ?? before?.config ?? [],
    failover: access.failover ?? before?.failover ?? [],
    sharding: access.sharding ?? before?.sharding ?? [],
    paths: access.paths ?? before?.paths ?? [],
  })).then(async (cluster) => {
    const target = new ClusterDirectory(directory.pathOf(`clients/${name}`));
    const { authority, clients, names } = cluster.record;
    const { hosts, identity, installedAt: path = target.path } = clients.find((each) => each.name === name)!;
    await target.certify(authority, name);
    // The cluster's name still leads to it when the program restarts after all of these hosts were replaced.
    target.write('env', environmentFile(directVariables(path, [...hosts, ...names.slice(0, 1)], identity)));
    return target.path;
  });
}

export async function deleteClient(directory: OperatorDirectory, name: string): Promise<void> {
  await changeClient(directory, name, (before) => {
    if (before === undefined)
      throw new CommandFailedError(`there is no client ${name}; "corral cluster status" lists them`);
    return undefined;
  });
}

function changeClient(
  directory: OperatorDirectory,
  name: string,
  change: (before: DirectClient | undefined, cluster: Cluster) => DirectClient | undefined,
): Promise<Cluster> {
  return directory.connected((client, known) =>
    changeRecord(client, known, async (cluster) => {
      const { clients } = cluster.record;
      const before = clients.find((each) => each.name === name);
      const after = change(before, cluster);
      const record = {
        ...cluster.record,
        clients: [...clients.filter((each) => each !== before), ...(after ? [after] : [])],
      };
      const roles = rolesOf({ ...cluster, record });
      // A path that no rule names would keep its ACL, and with it the client's access.
      const paths = new Map([...(before?.paths ?? []).map((path) => [path, []] as const), ...roles.paths]);
      // The ACLs change before the record does, so that a command that is repeated after an interruption completes them.
      await closeTree(client, { ...roles, paths });
      return record;
    }),
  );
}
