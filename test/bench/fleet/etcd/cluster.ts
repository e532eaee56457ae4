/** Three members of etcd, with its default settings. */
import { join } from 'node:path';
import { DEFAULT_PORT_RANGE, returnPorts, takeFreePorts } from '../../../harness/index.js';
import { type Cluster, killAll, Server, startAll } from '../server.js';

const MEMBER_COUNT = 3;

const urlOf = (port: number): string => `http://127.0.0.1:${port}`;

export class EtcdCluster implements Cluster {
  readonly members: readonly Server[];
  readonly platforms: readonly Server[] = [];
  readonly #ports: readonly number[];

  private constructor(program: string, directory: string, ports: readonly number[]) {
    const peers = ports.slice(MEMBER_COUNT).map(urlOf);
    this.#ports = ports;
    this.members = peers.map((peer, index) => {
      const port = ports[index]!;
      const programArguments = [
        `--name=member${index + 1}`,
        '--data-dir=data',
        `--listen-client-urls=${urlOf(port)}`,
        `--advertise-client-urls=${urlOf(port)}`,
        `--listen-peer-urls=${peer}`,
        `--initial-advertise-peer-urls=${peer}`,
        `--initial-cluster=${peers.map((url, at) => `member${at + 1}=${url}`).join()}`,
        // This is the default since etcd 3.5. It keeps a member that comes back from causing an election.
        '--pre-vote',
      ];
      return new Server({
        name: `etcd member ${index + 1}`,
        port,
        directory: join(directory, `member${index + 1}`),
        program,
        programArguments,
        isReady: async () => (await fetch(`${urlOf(port)}/health`, { signal: AbortSignal.timeout(5000) })).ok,
      });
    });
  }

  static async start(program: string, directory: string): Promise<EtcdCluster> {
    const cluster = new EtcdCluster(program, directory, await takeFreePorts(DEFAULT_PORT_RANGE, 2 * MEMBER_COUNT));
    try {
      await startAll(cluster.servers);
      return cluster;
    } catch (error) {
      await cluster.stop();
      throw error;
    }
  }

  get servers(): readonly Server[] {
    return this.members;
  }

  async leader(): Promise<Server> {
    for (const member of this.members) {
      const response = await fetch(`${urlOf(member.port)}/v3/maintenance/status`, { method: 'POST', body: '{}' });
      const { header, leader } = (await response.json()) as { header?: { member_id: string }; leader?: string };
      if (leader !== undefined && leader === header?.member_id) return member;
    }
    throw new Error('etcd has no leader');
  }

  async stop(): Promise<void> {
    await killAll(this.servers);
    returnPorts(this.#ports);
  }
}
