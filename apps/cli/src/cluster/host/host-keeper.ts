import { Client } from '@corral/client';
import { isCurrent } from '@corral/client/internal';
import { MEMBER_CERTIFICATE_NAME } from '@corral/coordinator';
import { describeError, type Logger } from '@corral/primitives';
import { endsWithin, HostClock, pauseUnlessAborted } from '@corral/timing';
import { changeMembers } from '../change-members.js';
import type { ClusterDirectory } from '../cluster-directory.js';
import { changeRecord, CLUSTER_PATH, loadCluster } from '../cluster-store.js';
import type { Cluster, ClusterHost } from '../cluster.js';
import { followOperatorToken } from '../operator-token.js';
import { PeerPorts } from '../peer-ports.js';

const ROUND_MS = 2000;
const CONNECT_MS_MAX = 10_000;
/** A host that finds no quorum within this time starts with the token that its file has. */
const TOKEN_MS_MAX = 5000;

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
  readonly #peers: PeerPorts;
  #client: Client | undefined;
  #cluster: Cluster;
  #lastReport = '';

  constructor(
    private readonly directory: ClusterDirectory,
    private readonly self: ClusterHost,
    private readonly logger: Logger,
  ) {
    this.#cluster = directory.readCluster();
    this.#peers = new PeerPorts(self);
  }

  /**
   * Resolves when the platform may start: the tree is secured, and the token file has no revoked token of the operator. Only the first start
   * of a new cluster waits for a quorum without a limit.
   */
  async start(): Promise<void> {
    if (this.#cluster.isFounded) {
      const following = this.#connect().then(async (client) =>
        this.#followToken((await loadCluster(client, this.#cluster)).cluster),
      );
      // The rounds repeat this, and report a failure.
      await endsWithin(HostClock.system, TOKEN_MS_MAX, following).catch(() => undefined);
    }
    while (!this.#cluster.isFounded) {
      await this.#round();
      if (!this.#cluster.isFounded) await HostClock.system.sleep(ROUND_MS / 4);
    }
  }

  /** Runs until `close`, and never rejects. */
  async run(): Promise<void> {
    while (!this.#stop.signal.aborted) {
      await this.#round();
      // The round has reported why the cluster does not answer.
      if (this.#client !== undefined && isCurrent(this.#client.state))
        await this.#peers.check(this.#client, this.#cluster, this.directory.tls()).catch(() => undefined);
      await pauseUnlessAborted(HostClock.system, ROUND_MS, this.#stop.signal);
    }
  }

  async close(): Promise<void> {
    this.#stop.abort();
    await this.#client?.close();
  }

  async #connect(): Promise<Client> {
    // The host's own member answers only when it has copied the data, which is the condition for joining.
    if (this.#client === undefined || this.#client.state === 'closed') {
      this.#client = new Client({
        ...this.directory.clientOptions(this.#cluster, [this.self.host]),
        followMembers: false,
      });
    }
    await this.#client.connected({ timeoutMs: CONNECT_MS_MAX });
    return this.#client;
  }

  async #round(): Promise<void> {
    const client = await this.#connect().catch(() => undefined);
    if (client === undefined) {
      // A certificate from a time when the clock was wrong keeps the host from connecting, so its renewal cannot wait for that.
      await certifyHost(this.directory, this.#cluster, this.self).catch(() => undefined);
      this.#report(
        'warn',
        `waiting for the cluster; a majority of its hosts must run, and this one must be reachable as ${this.self.host}`,
      );
      return;
    }
    await this.#reconcile(client).catch((error: unknown) => {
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
    let problem: string | undefined;
    try {
      this.#followToken(cluster);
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

  #followToken({ record }: Cluster): void {
    const known = this.directory.readCluster().record.operatorTokens ?? [];
    followOperatorToken(this.directory, record.operatorTokens, known);
  }

  #report(level: 'info' | 'warn', sentence: string): void {
    if (sentence !== this.#lastReport && !this.#stop.signal.aborted) this.logger(level, sentence);
    this.#lastReport = sentence;
  }
}
