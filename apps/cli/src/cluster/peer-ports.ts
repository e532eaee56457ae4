/**
 * A host that the others cannot reach still serves, because it connects to the leader itself. It wins the next election, though, and then
 * nobody can follow it. So each host tries the ports of each other host until it has reached them once, and lists those that it has not.
 */
import type { Client } from '@corral/client';
import { lastKnownLookup } from '@corral/client/internal';
import { HostClock } from '@corral/timing';
import { connect, type ConnectionOptions } from 'node:tls';
import { CLUSTER_PATH } from './cluster-store.js';
import { type Cluster, type ClusterHost, PORTS } from './cluster.js';

const CONNECT_MS_MAX = 2000;
const lookup = lastKnownLookup();

/** This ephemeral znode has the names, separated by spaces. It is no child of the cluster's, because those are the removed hosts. */
const pathOf = ({ id }: ClusterHost): string => `${CLUSTER_PATH}-unreached-${id}`;

/** Returns the hosts that this one has not reached yet. */
export async function readUnreached(client: Client, host: ClusterHost): Promise<string[]> {
  return (await client.getOrUndefined(pathOf(host)))?.data.toString().split(' ') ?? [];
}

export class PeerPorts {
  readonly #reached = new Set<number>();

  constructor(private readonly self: ClusterHost) {}

  /** Invited hosts are listed from the start, so that the status is not healthy between a join and its first check. */
  async check(client: Client, { members, record }: Cluster, tls: ConnectionOptions): Promise<void> {
    const isOpen = ({ id }: ClusterHost): boolean => id !== this.self.id && !this.#reached.has(id);
    const others = [...members, ...record.invitations].filter(isOpen);
    await Promise.all(others.map(async ({ host, id }) => (await isReachable(host, tls)) && this.#reached.add(id)));
    const unreached = others.filter(isOpen).map(({ host }) => host);
    const stored = await readUnreached(client, this.self);
    if (stored.join() === unreached.join()) return;
    if (stored.length > 0) await client.delete(pathOf(this.self));
    if (unreached.length === 0) return;
    const { acl } = await client.getAcl(CLUSTER_PATH);
    await client.create(pathOf(this.self), unreached.join(' '), { mode: 'ephemeral', acl });
  }
}

/** The handshake is completed, because the other host would otherwise warn of a rejected connection. */
async function isReachable(host: string, tls: ConnectionOptions): Promise<boolean> {
  const attempts = [PORTS.quorum, PORTS.election].map(
    (port) =>
      new Promise<boolean>((resolve) => {
        const socket = connect({ ...tls, host, port, lookup }, () => {
          resolve(true);
          socket.resume().end();
        });
        const cancel = HostClock.system.after(CONNECT_MS_MAX, () => socket.destroy());
        socket.on('error', () => undefined);
        socket.once('close', () => {
          cancel();
          resolve(false);
        });
      }),
  );
  return (await Promise.all(attempts)).every(Boolean);
}
