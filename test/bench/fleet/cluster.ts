/** Three members and two platforms as processes, each of which can be killed and started again at the same address. */
import { closeSync, mkdirSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { DEFAULT_PORT_RANGE, fourLetterWord, returnPorts, takeFreePorts } from '../../harness/index.js';
import { TestProcess } from '../../harness/test-process.js';
import { corralProgram } from '../corral-program.js';

const START_MS_MAX = 120_000;
const MEMBER_IDS = [1, 2, 3];

export interface ClusterOptions {
  /** For the data and the logs. */
  readonly directory: string;
  readonly sessionTimeoutMs: number;
  readonly nodeArguments: readonly string[];
}

/** One server process. `port` is that of ZooKeeper clients, or of HTTP. */
export class Server {
  #process: TestProcess | undefined;

  constructor(
    readonly name: string,
    readonly port: number,
    readonly directory: string,
    private readonly commandLine: readonly string[],
    private readonly environment: Readonly<Record<string, string>> = {},
  ) {
    mkdirSync(directory, { recursive: true });
  }

  get pid(): number {
    return this.#process?.pid ?? 0;
  }

  start(): void {
    const log = openSync(join(this.directory, 'server.log'), 'a');
    const { directory: cwd, environment } = this;
    this.#process = new TestProcess(process.execPath, this.commandLine, {
      cwd,
      environment,
      stdio: ['ignore', log, log],
    });
    closeSync(log);
  }

  async kill(): Promise<void> {
    await this.#process?.kill();
  }

  /** Waits until `isReady` says so. @throws Error with the end of the log if the process ends first */
  async until(isReady: () => Promise<boolean>): Promise<void> {
    const deadlineMs = performance.now() + START_MS_MAX;
    while (!(await isReady().catch(() => false))) {
      if (!this.#isRunning || performance.now() > deadlineMs) {
        const tail = readFileSync(join(this.directory, 'server.log'), 'utf8').slice(-2000);
        throw new Error(`${this.name} is not ready; the end of its log:\n${tail}`);
      }
      await delay(200);
    }
  }

  get #isRunning(): boolean {
    return this.#process !== undefined && this.#process.end === undefined;
  }
}

export class Cluster {
  readonly members: readonly Server[];
  readonly platforms: readonly Server[];
  /** The connect string of the ensemble. */
  readonly connect: string;
  readonly #ports: readonly number[];

  private constructor({ directory, nodeArguments, sessionTimeoutMs }: ClusterOptions, ports: readonly number[]) {
    const corral = [...nodeArguments, corralProgram()];
    const peers = MEMBER_IDS.map((id) => `server.${id}=127.0.0.1:${ports[2 + id]}:${ports[5 + id]}`);
    this.#ports = ports;
    this.members = MEMBER_IDS.map((id) => {
      const member = new Server(`member ${id}`, ports[id - 1]!, join(directory, `member${id}`), [
        ...corral,
        'serve',
        'zoo.cfg',
      ]);
      configureMember(member, id, peers);
      return member;
    });
    this.connect = this.members.map(({ port }) => `127.0.0.1:${port}`).join();
    this.platforms = ports.slice(9).map((port, index) => {
      const commandLine = [...corral, 'platform', '--connect', this.connect];
      const environment = platformSettings(port, sessionTimeoutMs);
      return new Server(
        `platform ${index + 1}`,
        port,
        join(directory, `platform${index + 1}`),
        commandLine,
        environment,
      );
    });
  }

  static async start(options: ClusterOptions): Promise<Cluster> {
    const cluster = new Cluster(options, await takeFreePorts(DEFAULT_PORT_RANGE, 11));
    try {
      await cluster.startAgain(cluster.servers);
      return cluster;
    } catch (error) {
      await cluster.stop();
      throw error;
    }
  }

  get servers(): readonly Server[] {
    return [...this.members, ...this.platforms];
  }

  /** Starts servers that do not run, and waits until they serve. */
  async startAgain(servers: readonly Server[]): Promise<void> {
    for (const server of servers) server.start();
    const isReady = async (server: Server): Promise<boolean> =>
      this.members.includes(server)
        ? (await fourLetterWord(server.port, 'srvr')).includes('Mode: ')
        : (await fetch(`http://127.0.0.1:${server.port}/v1/locks`)).ok;
    await Promise.all(servers.map((server) => server.until(() => isReady(server))));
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

  async stop(): Promise<void> {
    await Promise.all(this.servers.map((server) => server.kill()));
    returnPorts(this.#ports);
  }
}

function configureMember({ directory, port }: Server, id: number, peers: readonly string[]): void {
  const dataDir = join(directory, 'data');
  mkdirSync(dataDir);
  writeFileSync(join(dataDir, 'myid'), String(id));
  const clients = [`clientPort=${port}`, 'clientPortAddress=127.0.0.1', 'admin.enableServer=false'];
  const lines = ['tickTime=2000', 'initLimit=10', 'syncLimit=5', `dataDir=${dataDir}`, ...clients, ...peers];
  writeFileSync(join(directory, 'zoo.cfg'), `${lines.join('\n')}\n`);
}

/** One platform must hold all streams while the other is down. Hundreds of clients share an address, so the limits per caller are lifted. */
function platformSettings(port: number, sessionTimeoutMs: number): Record<string, string> {
  return {
    CORRAL_PLATFORM_HTTP_PORT: String(port),
    CORRAL_PLATFORM_GRPC_PORT: '0',
    CORRAL_PLATFORM_DNS_PORT: '0',
    CORRAL_PLATFORM_SESSION_TIMEOUT_MS: String(sessionTimeoutMs),
    CORRAL_PLATFORM_LIMITS_STREAMS_MAX: '15000',
    CORRAL_PLATFORM_LIMITS_STREAMS_PER_CALLER_MAX: '15000',
    CORRAL_PLATFORM_LIMITS_READS_PER_SECOND_MAX: '0',
    CORRAL_PLATFORM_LIMITS_WRITES_PER_SECOND_MAX: '0',
  };
}
