/** Three members and the platforms of one build of Corral. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { DEFAULT_PORT_RANGE, fourLetterWord, returnPorts, takeFreePorts } from '../../../harness/index.js';
import { type Cluster, killAll, Server, START_MS_MAX, startAll } from '../server.js';

const MEMBER_IDS = [1, 2, 3];

export interface CorralClusterOptions {
  /** The directory for the servers' data and logs. */
  readonly directory: string;
  readonly sessionTimeoutMs: number;
  /** The Node.js that runs the servers, its arguments, and the `corral` command. */
  readonly node: string;
  readonly nodeArguments: readonly string[];
  readonly program: string;
  /** Further lines for each member's zoo.cfg. */
  readonly memberSettings?: readonly string[];
  /** Default: 2. */
  readonly platformCount?: number;
}

export class CorralCluster implements Cluster {
  readonly members: readonly Server[];
  readonly platforms: readonly Server[];
  /** The connect string of the ensemble. */
  readonly connect: string;
  readonly #ports: readonly number[];

  private constructor(options: CorralClusterOptions, ports: readonly number[]) {
    const { directory, memberSettings = [], node, nodeArguments, program, sessionTimeoutMs } = options;
    const peers = MEMBER_IDS.map((id) => `server.${id}=127.0.0.1:${ports[2 + id]}:${ports[5 + id]}`);
    this.#ports = ports;
    this.members = MEMBER_IDS.map((id) => {
      const port = ports[id - 1]!;
      const member = new Server({
        name: `member ${id}`,
        port,
        directory: join(directory, `member${id}`),
        program: node,
        programArguments: [...nodeArguments, program, 'serve', 'zoo.cfg'],
        isReady: async () => (await fourLetterWord(port, 'srvr')).includes('Mode: '),
      });
      configureMember(member, id, [...peers, ...memberSettings]);
      return member;
    });
    this.connect = this.members.map(({ port }) => `127.0.0.1:${port}`).join();
    this.platforms = ports.slice(9).map(
      (port, index) =>
        new Server({
          name: `platform ${index + 1}`,
          port,
          directory: join(directory, `platform${index + 1}`),
          program: node,
          programArguments: [...nodeArguments, program, 'platform', '--server', this.connect],
          environment: platformSettings(port, sessionTimeoutMs),
          isReady: async () => (await fetch(`http://127.0.0.1:${port}/v1/locks`)).ok,
        }),
    );
  }

  static async start(options: CorralClusterOptions): Promise<CorralCluster> {
    const cluster = new CorralCluster(
      options,
      await takeFreePorts(DEFAULT_PORT_RANGE, 9 + (options.platformCount ?? 2)),
    );
    try {
      await startAll(cluster.servers);
      return cluster;
    } catch (error) {
      await cluster.stop();
      throw error;
    }
  }

  get servers(): readonly Server[] {
    return [...this.members, ...this.platforms];
  }

  async leader(): Promise<Server> {
    const reports = await Promise.all(this.members.map(({ port }) => fourLetterWord(port, 'srvr', START_MS_MAX)));
    const leader = this.members[reports.findIndex((report) => report.includes('Mode: leader'))];
    if (leader === undefined) throw new Error('the ensemble has no leader');
    return leader;
  }

  async znodeCount(member: Server = this.members[0]!): Promise<number> {
    return Number(/Node count: (\d+)/.exec(await fourLetterWord(member.port, 'srvr', START_MS_MAX))?.[1]);
  }

  /** The number of transactions since the last election, which is the lower half of the leader's zxid. */
  async writesInEpoch(): Promise<number> {
    const report = await fourLetterWord((await this.leader()).port, 'srvr', START_MS_MAX);
    return Number(BigInt(/Zxid: (0x[\da-f]+)/.exec(report)![1]!) & 0xffff_ffffn);
  }

  async stop(): Promise<void> {
    await killAll(this.servers);
    returnPorts(this.#ports);
  }
}

function configureMember({ directory, port }: Server, id: number, settings: readonly string[]): void {
  const dataDir = join(directory, 'data');
  mkdirSync(dataDir);
  writeFileSync(join(dataDir, 'myid'), String(id));
  const clients = [`clientPort=${port}`, 'clientPortAddress=127.0.0.1', 'admin.enableServer=false'];
  const lines = ['tickTime=2000', 'initLimit=10', 'syncLimit=5', `dataDir=${dataDir}`, ...clients, ...settings];
  writeFileSync(join(directory, 'zoo.cfg'), `${lines.join('\n')}\n`);
}

/** One platform must hold all streams while the other is down. Hundreds of clients share an address, so the limits per caller are lifted. */
function platformSettings(port: number, sessionTimeoutMs: number): Record<string, string> {
  return {
    CORRAL_PLATFORM_HTTP_PORT: String(port),
    CORRAL_PLATFORM_GRPC_PORT: '0',
    CORRAL_PLATFORM_DNS_PORT: '0',
    CORRAL_PLATFORM_SESSION_TIMEOUT_MS: String(sessionTimeoutMs),
    CORRAL_PLATFORM_LIMITS_CONNECTIONS_MAX: '19500',
    CORRAL_PLATFORM_LIMITS_STREAMS_MAX: '15000',
    CORRAL_PLATFORM_LIMITS_STREAMS_PER_CALLER_MAX: '15000',
    CORRAL_PLATFORM_LIMITS_READS_PER_SECOND_MAX: '0',
    CORRAL_PLATFORM_LIMITS_WRITES_PER_SECOND_MAX: '0',
  };
}
