import { Client } from '@corral/client';
import { HostClock, pauseUnlessAborted } from '@corral/client/internal';
import { MEMBER_CERTIFICATE_NAME } from '@corral/coordinator';
import { describeError, type Logger } from '@corral/primitives';
import { changeMembers } from '../change-members.js';
import type { ClusterDirectory } from '../cluster-directory.js';
import { changeRecord, CLUSTER_PATH, loadCluster } from '../cluster-store.js';
import type { Cluster, ClusterHost } from '../cluster.js';
import { followOperatorToken } from '../operator-token.js';

const ROUND_MS = 2000;
const CONNECT_MS_MAX = 10_000;

export function certifyHost(
  directory: ClusterDirectory,
  { record }: Cluster,
  { host, id }: ClusterHost,
): Promise<void> {
  const names = new Set([host, ...record.names, 'localhost', '127.0.0.1', MEMBER_CERTIFICATE_NAME]);
  return directory.certify(record.authority, `host-${id}`, [...names]);
}

/**
 * Keeps a running host in line with its cluster: it joins if it is invited, renews its certificate, and saves what it needs for the next
 * start. Every round begins with the stored state, so an interruption at any point leaves nothing to repair.
 */
export class HostKeeper {
  readonly #stop = new AbortController();
  #client: Client | undefined;
  #cluster: Cluster;
  #lastReport = '';

  constructor(
    private readonly directory: ClusterDirectory,
    private readonly self: ClusterHost,
    private readonly logger: Logger,
  ) {
    this.#cluster = directory.readCluster();
  }

  /** Resolves when the tree is secured. Only the first start of a new cluster has to wait for a quorum for that. */
  async start(): Promise<void> {
    while (!this.#cluster.isFounded) {
      await this.#round();
      if (!this.#cluster.isFounded) await HostClock.system.sleep(ROUND_MS / 4);
    }
  }

  /** Runs until `close`, and never rejects. */
  async run(): Promise<void> {
    while (!this.#stop.signal.aborted) {
      await this.#round();
      await pauseUnlessAborted(HostClock.system, ROUND_MS, this.#stop.signal);
    }
  }

  async close(): Promise<void> {
    this.#stop.abort();
    await this.#client?.close();
  }

  async #round(): Promise<void> {
    // The host's own member answers only when it has copied the data, which is the condition for joining.
    if (this.#client === undefined || this.#client.state === 'closed') {
      this.#client = new Client({
        ...this.directory.clientOptions(this.#cluster, [this.self.host]),
        followMembers: false,
      });
    }
    try {
      await this.#client.connected({ timeoutMs: CONNECT_MS_MAX });
    } catch {
      // A certificate from a time when the clock was wrong keeps the host from connecting, so its renewal cannot wait for that.
      await certifyHost(this.directory, this.#cluster, this.self).catch(() => undefined);
      this.#report(
        'warn',
        `waiting for the cluster; a majority of its hosts must run, and this one must be reachable as ${this.self.host}`,
      );
      return;
    }
    await this.#reconcile(this.#client).catch((error: unknown) => {
      this.#report('warn', `failed to follow the cluster, and will try again: ${describeError(error)}`);
    });
  }

  async #reconcile(client: Client): Promise<void> {
    const { directory, self } = this;
    const stored = await loadCluster(client, this.#cluster);
    const { cluster } = stored;
    const isSelf = ({ host, id }: ClusterHost): boolean => id === self.id && host === self.host;
    const invitation = cluster.record.invitations.find(isSelf);
    const isMember = cluster.members.some(isSelf);
    this.#cluster = cluster;
    // A removed host follows the token too, because its platform still writes to the cluster.
    const known = directory.readCluster().record.operatorTokens ?? [];
    let problem: string | undefined;
    try {
      followOperatorToken(directory, cluster.record.operatorTokens, known);
    } catch (error) {
      problem = `this host may accept a revoked token of the operator: ${describeError(error)}`;
    }
    if (!isMember && invitation === undefined) {
      this.#report('warn', 'this host is no longer a member of the cluster; stop it, and delete its directory');
      const path = `${CLUSTER_PATH}/${self.host}`;
      if ((await client.exists(path)) === undefined)
        await client.create(path, '', { mode: 'ephemeral', acl: (await client.getAcl(CLUSTER_PATH)).acl });
      return;
    }
    directory.writeCluster(cluster);
    await certifyHost(directory, cluster, self);
    if (invitation !== undefined) {
      await changeMembers(client, stored, { joining: [self], leavingId: invitation.replaces }, directory.tls());
      await changeRecord(client, cluster, ({ record }) => record);
    }
    this.#report(problem === undefined ? 'info' : 'warn', problem ?? 'this host is a voting member of the cluster');
  }

  #report(level: 'info' | 'warn', sentence: string): void {
    if (sentence !== this.#lastReport && !this.#stop.signal.aborted) this.logger(level, sentence);
    this.#lastReport = sentence;
  }
}
