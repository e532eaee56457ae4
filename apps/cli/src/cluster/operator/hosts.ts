import { ConnectionLossError } from '@corral/client';
import { readBackupRecord } from '@corral/platform/internal';
import { get, type RequestOptions } from 'node:https';
import type { SecureContextOptions } from 'node:tls';
import { CommandFailedError } from '../../command.js';
import { askState, changeMembers, isServing } from '../change-members.js';
import { changeRecord, loadCluster } from '../cluster-store.js';
import { hostsOf, PORTS } from '../cluster.js';
import { findHost, invite } from '../invitations.js';
import { hasOtherToken } from '../operator-token.js';
import type { OperatorDirectory } from './operator-directory.js';

const ANSWER_MS_MAX = 5000;

/** Invites a host, and returns the directory to copy to it. A host that is a member already gets one with which it copies the data again. */
export function addHost(directory: OperatorDirectory, host: string, replaced: string | undefined): Promise<string> {
  return directory.connected(async (client, known) => {
    if (hasOtherToken(directory))
      throw new CommandFailedError(
        `the new host would accept an operator's token that is not the one in operator.token; correct ${directory.pathOf('tokens.yaml')}, or run "corral cluster rotate-token"`,
      );
    const cluster = await changeRecord(client, known, (current) => invite(current, host, replaced));
    await directory.update(cluster);
    return directory.writeHost(cluster, findHost([...cluster.members, ...cluster.record.invitations], host)!);
  });
}

/** Removes a member or withdraws an invitation. Returns whether the cluster had the host. */
export function removeHost(directory: OperatorDirectory, host: string): Promise<boolean> {
  return directory.connected(async (client, known) => {
    await changeRecord(client, known, ({ record }) => ({
      ...record,
      invitations: record.invitations.filter((each) => each.host !== host),
    }));
    for (;;) {
      const stored = await loadCluster(client, known);
      const leavingId = findHost(stored.cluster.members, host)?.id;
      if (leavingId === undefined) {
        await directory.update(stored.cluster);
        return hostsOf(known).includes(host);
      }
      await changeMembers(client, stored, { leavingId }, directory.tls()).catch((error: unknown) => {
        if (!(error instanceof ConnectionLossError)) throw error;
      });
    }
  });
}

export interface ClusterStatus {
  /** Whether every member serves, and no host is still joining. */
  readonly isHealthy: boolean;
  readonly hosts: readonly {
    readonly host: string;
    readonly id: number;
    readonly state: string;
    readonly replaces?: string | undefined;
  }[];
  readonly clients: readonly string[];
  readonly caGeneration: number;
  readonly isRotatingCa: boolean;
  readonly lastBackup: string | null;
}

/** Asks the hosts that the directory knows. It resolves with the first that serves, or else with all. */
export async function askKnownHosts(directory: OperatorDirectory): Promise<{ host: string; state: string }[]> {
  const known = directory.readCluster();
  await directory.update(known);
  const answers = hostsOf(known).map(async (host) => ({ host, state: await askState(host, directory.tls()) }));
  const all = Promise.all(answers);
  return Promise.race([all, ...answers.map((answer) => answer.then((one) => (isServing(one.state) ? [one] : all)))]);
}

export function readStatus(directory: OperatorDirectory): Promise<ClusterStatus> {
  return directory.connected(async (client, { members, record }) => {
    const voters = await Promise.all(
      members.map(async (member) => ({ ...member, state: await askHost(member.host, directory.tls()) })),
    );
    const joining = record.invitations.map(({ host, id, replaces }) => ({
      id,
      host,
      state: 'joining',
      replaces: members.find((member) => member.id === replaces)?.host,
    }));
    const checkedAtMs = (await readBackupRecord(client))?.checkedAtMs;
    return {
      isHealthy: joining.length === 0 && voters.every(({ state }) => isServing(state)),
      hosts: [...voters, ...joining],
      clients: record.clients.map(({ name }) => name),
      caGeneration: record.authority.generation,
      isRotatingCa: record.authority.earlierCerts.length > 0,
      lastBackup: checkedAtMs === undefined ? null : new Date(checkedAtMs).toISOString(),
    };
  });
}

/** A host's API opens some seconds after its member serves, and a rolling restart has to wait for both. */
async function askHost(host: string, tls: SecureContextOptions): Promise<string> {
  const state = await askState(host, tls);
  if (!isServing(state)) return state;
  // The port may have a company's certificate. The request has no secret, and the member's port has just proved which host this is.
  const isReady = await answersOk(host, '/health/ready', { ...tls, rejectUnauthorized: false });
  return isReady ? state : `${state}, but port ${PORTS.http} is not ready`;
}

export function answersOk(host: string, path: string, options: RequestOptions): Promise<boolean> {
  const request = {
    ...options,
    host,
    port: PORTS.http,
    path,
    agent: false,
    signal: AbortSignal.timeout(ANSWER_MS_MAX),
  };
  return new Promise((resolve) => {
    get(request, (answer) => resolve(answer.resume().statusCode === 200)).on('error', () => resolve(false));
  });
}
