import { ConnectionLossError } from '@corral/client';
import { readBackupRecord } from '@corral/platform/internal';
import { Registry } from '@corral/registry';
import { listPlatforms } from '@corral/serving';
import { existsSync } from 'node:fs';
import { get, type RequestOptions } from 'node:https';
import { json } from 'node:stream/consumers';
import { checkServerIdentity, rootCertificates, type SecureContextOptions } from 'node:tls';
import type { MemberState } from '../../ensemble/member-state.js';
import { lookUpFirst } from '../../host/look-up.js';
import { readTextFile } from '../../read-text-file.js';
import { askMember, askVersion, changeMembers, isServing } from '../change-members.js';
import { changeRecord, CLUSTER_PATH, loadCluster } from '../cluster-store.js';
import { hostsOf, PORTS } from '../cluster.js';
import { findHost, invite } from '../invitations.js';
import { followOperatorToken, hasOtherToken, hexHashOf } from '../operator-token.js';
import { readUnreached } from '../peer-ports.js';
import type { OperatorDirectory } from './operator-directory.js';

const ANSWER_MS_MAX = 5000;

/** Invites a host, and returns the directory to copy to it. A host that is a member already gets one with which it copies the data again. */
export function addHost(
  directory: OperatorDirectory,
  host: string,
  replaced: string | undefined,
  warn: (text: string) => void,
): Promise<string> {
  return directory.connected(async (client, known) => {
    if (hasOtherToken(directory)) {
      // The token was replaced by hand. Either file may be the outdated one, so the running hosts decide.
      const token = directory.readRequired('operator.token').trim();
      const accepts = await Promise.all(known.members.map((member) => acceptsToken(directory, member.host, token)));
      if (accepts.filter(Boolean).length * 2 > accepts.length) followOperatorToken(directory, [hexHashOf(token)], []);
      else
        warn(
          `the new host accepts the operator's token of ${directory.pathOf('tokens.yaml')}, which is not the one in operator.token; if that one is revoked, run "corral cluster rotate-token"`,
        );
    }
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
    /** What the host says that an operator must repair, such as a full disk. */
    readonly problems?: MemberState['problems'];
    readonly replaces?: string | undefined;
    /** The release that the host runs, if it answers. */
    readonly version?: string | undefined;
  }[];
  /** The hosts that were removed and still run. They do not affect `isHealthy`, because a replaced host is stopped only after that is true. */
  readonly removedHosts: readonly string[];
  /** The hosts that cannot reach instances which another host reaches. They do not affect `isHealthy`, because those keep their calls. */
  readonly unreachedInstances: readonly { readonly platform: string; readonly instances: readonly string[] }[];
  readonly clients: readonly string[];
  readonly caGeneration: number;
  readonly isRotatingCa: boolean;
  readonly lastBackup: string | null;
}

/** Asks the hosts that the directory knows. It resolves with the first that serves, or else with all. */
export async function askKnownHosts(directory: OperatorDirectory): Promise<(MemberState & { host: string })[]> {
  const known = directory.readCluster();
  await directory.update(known);
  const answers = hostsOf(known).map(async (host) => ({ host, ...(await askMember(host, directory.tls())) }));
  const all = Promise.all(answers);
  return Promise.race([all, ...answers.map((answer) => answer.then((one) => (isServing(one.state) ? [one] : all)))]);
}

export function readStatus(directory: OperatorDirectory): Promise<ClusterStatus> {
  return directory.connected(async (client, { members, record }) => {
    const unreached = await Promise.all(members.map((member) => readUnreached(client, member)));
    const voters = await Promise.all(
      members.map(async (member) => {
        const tls = directory.tls();
        const [{ problems, state }, version] = await Promise.all([
          askHost(member.host, tls),
          askVersion(member.host, tls),
        ]);
        const callers = members.filter((_, at) => unreached[at]!.includes(member.host)).map(({ host }) => host);
        const problem = `, but ${callers.join(', ')} cannot reach its ports ${PORTS.quorum} and ${PORTS.election}`;
        return {
          ...member,
          version,
          problems,
          state: isServing(state) && callers.length > 0 ? state + problem : state,
        };
      }),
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
      removedHosts: (await client.children(CLUSTER_PATH)).filter((host) => !findHost([...voters, ...joining], host)),
      unreachedInstances: (await listPlatforms(client, new Registry(client).layout)).flatMap(
        ({ id, name = id, unreachedInstances: instances }) =>
          instances === undefined ? [] : { platform: name, instances },
      ),
      clients: record.clients.map(({ name }) => name),
      caGeneration: record.authority.generation,
      isRotatingCa: record.authority.earlierCerts.length > 0,
      lastBackup: checkedAtMs === undefined ? null : new Date(checkedAtMs).toISOString(),
    };
  });
}

/** A host's API opens some seconds after its member serves, and a rolling restart has to wait for both. */
async function askHost(host: string, tls: SecureContextOptions): Promise<MemberState> {
  const member = await askMember(host, tls);
  if (!isServing(member.state)) return member;
  // The port may have a company's certificate. The request has no secret, and the member's port has just proved which host this is.
  const answer = await askPlatform(host, '/health/ready', { ...tls, rejectUnauthorized: false });
  return answer !== undefined ? member : { ...member, state: `${member.state}, but port ${PORTS.http} is not ready` };
}

/** Whether the host takes the token for the operator's. Its port may have a company's certificate, whose CA is named as for any command. */
export async function acceptsToken(directory: OperatorDirectory, host: string, token: string): Promise<boolean> {
  const caFile = process.env['CORRAL_CA_FILE'];
  const ca = [directory.tls().ca, ...rootCertificates, ...(caFile && existsSync(caFile) ? [readTextFile(caFile)] : [])];
  const { names } = directory.readCluster().record;
  const me = await askPlatform(host, '/v1/me', {
    ca,
    // A company's certificate may have only the cluster's name.
    checkServerIdentity: (_host, certificate) =>
      names.some((name) => checkServerIdentity(name, certificate) === undefined)
        ? undefined
        : checkServerIdentity(host, certificate),
    headers: { authorization: `Bearer ${token}` },
  });
  return (me as { readonly name?: string } | undefined)?.name === 'operator';
}

/** Resolves with the body of a successful answer, and otherwise with `undefined`. */
async function askPlatform(host: string, path: string, options: RequestOptions): Promise<unknown> {
  const lookup = await lookUpFirst(host);
  const request = {
    ...options,
    host,
    port: PORTS.http,
    path,
    agent: false,
    lookup,
    signal: AbortSignal.timeout(ANSWER_MS_MAX),
  };
  return new Promise((resolve, reject) => {
    get(request, (answer) => resolve(answer.statusCode === 200 ? json(answer) : void answer.resume())).on(
      'error',
      reject,
    );
  }).catch(() => undefined);
}
