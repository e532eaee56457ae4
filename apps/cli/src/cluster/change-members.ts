import type { Client } from '@corral/client';
import { sendFourLetterWord } from '@corral/net';
import type { ConnectionOptions } from 'node:tls';
import { CommandFailedError } from '../command.js';
import { type MemberState, memberStateOf } from '../ensemble/member-state.js';
import type { StoredCluster } from './cluster-store.js';
import { type ClusterHost, peerAddressOf, PORTS } from './cluster.js';

/** Asks a host for its state, and for the problems that it knows of, such as a full disk. */
export async function askMember(host: string, tls: ConnectionOptions): Promise<MemberState> {
  return memberStateOf(await sendFourLetterWord(host, PORTS.clients, 'srvr', tls));
}

/** Asks a host whether it is the `leader`, a `follower` or `looking` for a leader. One that gives no answer is `silent`. */
export async function askState(host: string, tls: ConnectionOptions): Promise<string> {
  return (await askMember(host, tls)).state;
}

export async function askVersion(host: string, tls: ConnectionOptions): Promise<string | undefined> {
  const reply = await sendFourLetterWord(host, PORTS.clients, 'srvr', tls);
  return 'text' in reply ? /-corral-([\w.+-]+)/.exec(reply.text)?.[1] : undefined;
}

export const isServing = (state: string): boolean => state === 'leader' || state === 'follower';

/**
 * Adds a host, removes one, or does both in one step, unless the members have changed since they were read. The hosts are asked first,
 * because the leader still counts a follower that went silent a moment ago.
 * @throws CommandFailedError if no majority of the new members serves
 */
export async function changeMembers(
  client: Client,
  { cluster, membersVersion }: StoredCluster,
  { joining = [], leavingId }: { readonly joining?: readonly ClusterHost[]; readonly leavingId: number | undefined },
  tls: ConnectionOptions,
): Promise<void> {
  const after = [...cluster.members.filter(({ id }) => id !== leavingId), ...joining];
  if (after.length === 0) throw new CommandFailedError('the last host cannot be removed; add another one first');
  const states = await Promise.all(after.map(({ host }) => askState(host, tls)));
  const absent = after.filter((_, at) => !isServing(states[at]!));
  if (absent.length * 2 >= after.length || joining.some((each) => absent.includes(each))) {
    const names = absent.map(({ host }) => host).join(', ');
    throw new CommandFailedError(
      `nothing was changed, because the quorum would depend on ${names}, which does not serve; start or replace that first`,
    );
  }
  await client.reconfig({
    joining: joining.map(({ host, id }) => `server.${id}=${peerAddressOf(host)}:participant`),
    leaving: leavingId === undefined ? [] : [String(leavingId)],
    fromVersion: BigInt(membersVersion),
  });
}
