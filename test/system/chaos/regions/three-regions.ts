/** Three regions of real processes on loopback. Each has an observer and a platform, and every path between regions is a `LongLink`. */
import { Client, type ClientOptions } from '@corral/client';
import { silentLogger } from '@corral/primitives';
import { PlatformProcess } from '../../e2e/platform/platform-process.js';
import { ProcessEnsemble } from '../../../harness/process-ensemble.js';
import { returnPorts, takeFreePorts } from '../../../harness/free-ports.js';
import { DEFAULT_PORT_RANGE } from '../../../harness/server-options.js';
import { LongLink } from './long-link.js';

export const REGIONS = ['eu', 'us', 'ap'] as const;
export type Region = (typeof REGIONS)[number];

/** The round-trip time between any two regions. Each direction takes half of it. */
export const ROUND_TRIP_MS = 80;

/** The regions of the members 1 to 3. The members 4 to 6 are the observers, in the order of `REGIONS`. */
export const VOTERS = { spread: REGIONS, home: ['eu', 'eu', 'eu'] } as const;
export type VoterLayout = keyof typeof VOTERS;

/** The path by which a member reaches one port of another. */
interface Path {
  readonly from: number;
  readonly to: number;
  readonly link: LongLink;
}

export class ThreeRegions {
  ensemble!: ProcessEnsemble;
  readonly #regions: readonly Region[];
  readonly #paths: Path[] = [];
  readonly #platforms = new Map<Region, PlatformProcess>();
  readonly #clients: Client[] = [];
  #ports: number[] = [];

  constructor(layout: VoterLayout) {
    this.#regions = [...VOTERS[layout], ...REGIONS];
  }

  /** `stop` must be called, even if this fails. */
  async start(): Promise<void> {
    this.#ports = await takeFreePorts(DEFAULT_PORT_RANGE, REGIONS.length * 3);
    this.ensemble = await ProcessEnsemble.start({
      kinds: this.#regions.map(() => 'corral'),
      observers: REGIONS.map((region) => this.observerOf(region)),
      configLines: ['readonlymode.enabled=true'],
      pathTo: async (from, { id: to, quorumPort, electionPort }) => {
        if (this.regionOf(from) === this.regionOf(to)) return { quorumPort, electionPort };
        const links = await Promise.all([quorumPort, electionPort].map((port) => LongLink.to(port, ROUND_TRIP_MS)));
        this.#paths.push(...links.map((link) => ({ from, to, link })));
        return { quorumPort: links[0]!.port, electionPort: links[1]!.port };
      },
    });
    await Promise.all(REGIONS.map((region) => this.startPlatform(region)));
  }

  regionOf(member: number): Region {
    return this.#regions[member - 1]!;
  }

  observerOf(region: Region): number {
    return 4 + REGIONS.indexOf(region);
  }

  /** Returns the connect string for the processes of a region, which names the region's observer. */
  connect(region: Region): string {
    return `127.0.0.1:${this.ensemble.clientPort(this.observerOf(region))}`;
  }

  client(region: Region, options: Partial<ClientOptions> = {}): Client {
    const client = new Client({ connect: this.connect(region), logger: silentLogger, ...options }).start();
    this.#clients.push(client);
    return client;
  }

  platform(region: Region): PlatformProcess {
    return this.#platforms.get(region)!;
  }

  dnsPort(region: Region): number {
    return this.#ports[REGIONS.indexOf(region) * 3 + 2]!;
  }

  /** A region's platform has the same ports at each start. */
  async startPlatform(region: Region): Promise<void> {
    const [http, grpc, dns] = this.#ports.slice(REGIONS.indexOf(region) * 3).map(String);
    const environment = {
      CORRAL_PLATFORM_REGION: region,
      CORRAL_PLATFORM_HTTP_PORT: http!,
      CORRAL_PLATFORM_GRPC_PORT: grpc!,
      CORRAL_PLATFORM_DNS_PORT: dns!,
    };
    const commandLine = ['platform', '--server', this.connect(region)];
    this.#platforms.set(region, await PlatformProcess.start({ commandLine, environment }));
  }

  cut(region: Region): void {
    const touches = ({ from, to }: Path): boolean => [from, to].some((member) => this.regionOf(member) === region);
    for (const { link } of this.#paths.filter(touches)) link.cut();
  }

  mend(): void {
    for (const { link } of this.#paths) link.mend();
  }

  /** Returns the bytes that each member has received from other regions and sent to them so far, starting with member 1. */
  traffic(): { readonly received: number; readonly sent: number }[] {
    return this.ensemble.ids.map((member) => {
      let [received, sent] = [0, 0];
      for (const { from, link, to } of this.#paths) {
        if (member !== from && member !== to) continue;
        received += member === to ? link.bytesOut : link.bytesBack;
        sent += member === to ? link.bytesBack : link.bytesOut;
      }
      return { received, sent };
    });
  }

  /** The traffic while `work` runs. */
  async trafficOf(work: () => Promise<unknown>): Promise<ReturnType<ThreeRegions['traffic']>> {
    const before = this.traffic();
    await work();
    return this.traffic().map(({ received, sent }, at) => ({
      received: received - before[at]!.received,
      sent: sent - before[at]!.sent,
    }));
  }

  async stop(): Promise<void> {
    await Promise.all(this.#clients.map((client) => client.close()));
    await Promise.all([...this.#platforms.values()].map((platform) => platform.stop('SIGKILL')));
    await (this.ensemble as ProcessEnsemble | undefined)?.stop();
    await Promise.all(this.#paths.map(({ link }) => link.close()));
    returnPorts(this.#ports);
  }
}
