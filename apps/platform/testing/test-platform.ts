import type { TestHost, TestHostOptions } from '@corral/client/testing';
import type { PlatformConfig, RunningPlatform } from '@corral/platform';
import { loadPlatformConfiguration, loadPlatformStart } from '@corral/platform/internal';
import { formatLogLine, type LogFields, type LogLevel } from '@corral/primitives';
import { offLoop } from '@corral/timing';
import { type Logger, pino } from 'pino';
import type { MemoryNetwork } from './memory-network.js';
import { type DnsResponder, simulatedHost, simulatedListeners } from './simulated-host.js';

const HTTP_PORT = 8181;
const GRPC_PORT = 8182;

/** The settings of a platform, and the clocks of its host. */
export interface TestPlatformOptions extends TestHostOptions {
  /** Environment variables, such as `CORRAL_PLATFORM_AUTH_TOKEN_FILE`. The environment of the test process is not read. */
  readonly environment?: Readonly<Record<string, string>>;
  /** The path of a `platform.yaml`. */
  readonly file?: string;
  /** Replaces loaded values, or adds those that only code can set, such as `audit`. */
  readonly config?: Partial<PlatformConfig>;
}

/** The hosts, the network and the virtual time that `TestCluster` provides to a platform. */
interface PlatformSurroundings {
  readonly network: MemoryNetwork;
  readonly ensemble: { readonly timers: { readonly serverClock: { wallClockMs(): number } } };
  host(options: TestHostOptions): TestHost;
  crash(host: TestHost): void;
  cutOff(host: TestHost, from?: 'ensemble' | 'everything'): void;
  heal(host: TestHost): void;
  wait<T>(promise: Promise<T>): Promise<T>;
  sleep(durationMs: number): Promise<void>;
}

/** The real Nest application of a platform on a simulated host. `TestCluster.startPlatform` creates one. */
export class TestPlatform {
  readonly address: string;
  readonly #cluster: PlatformSurroundings;
  readonly #options: TestPlatformOptions;
  #host!: TestHost;
  #running: RunningPlatform | undefined;
  #dns: DnsResponder | undefined;
  #output = '';

  constructor(cluster: PlatformSurroundings, address: string, options: TestPlatformOptions) {
    this.address = address;
    this.#cluster = cluster;
    this.#options = options;
  }

  get url(): string {
    return `http://${this.address}:${HTTP_PORT}`;
  }

  get grpcAddress(): string {
    return `${this.address}:${GRPC_PORT}`;
  }

  /** The host of the current run. Each start creates a new one. */
  get host(): TestHost {
    return this.#host;
  }

  /** The log of all its runs, as text. */
  get output(): string {
    return this.#output;
  }

  /** Starts a new run with nothing in memory, at the same address. Time passes only while it waits for the ensemble. */
  async start(config?: Partial<PlatformConfig>): Promise<void> {
    if (this.#running !== undefined)
      throw new Error(`the platform at ${this.address} is running; stop or crash it first`);
    this.#host = this.#cluster.host(this.#options);
    this.#running = await this.#cluster.wait(this.#open(this.#host, { ...this.#options.config, ...config }));
    await this.#cluster.sleep(0);
  }

  /** Shuts down gracefully, as after SIGTERM. */
  async stop(): Promise<void> {
    await this.#cluster.wait(this.#running?.close() ?? Promise.resolve());
    // The last answers leave before the process ends.
    await this.#cluster.sleep(0);
    this.crash();
  }

  /** Ends at once, as after SIGKILL. Its session lasts until it expires. */
  crash(): void {
    this.#running = this.#dns = undefined;
    this.#cluster.crash(this.#host);
  }

  /** Crashes the platform if it is running, and starts it again. */
  restart(): Promise<void> {
    this.crash();
    return this.start();
  }

  /** Suspends the platform until `resume`, as SIGSTOP does. Its connections stay open. */
  freeze(): void {
    this.#host.freeze();
  }

  resume(): void {
    this.#host.resume();
  }

  /** Drops every packet to and from the ensemble until `heal`. With `everything`, it also drops those of callers and probes. */
  cutOff(from: 'ensemble' | 'everything' = 'ensemble'): void {
    this.#cluster.cutOff(this.#host, from);
  }

  heal(): void {
    this.#cluster.heal(this.#host);
  }

  /** Sends a DNS query as a datagram. Resolves with `undefined` if there is no answer. */
  askDns(query: Buffer): Promise<Buffer | undefined> {
    const respond = this.#dns;
    if (respond === undefined) return Promise.resolve(undefined);
    return this.#cluster.wait(new Promise((resolve) => this.#host.deliver(() => resolve(respond(query)))));
  }

  async #open(host: TestHost, config: Partial<PlatformConfig>): Promise<RunningPlatform> {
    const { environment = {}, file } = this.#options;
    const { address } = this;
    const { network } = this.#cluster;
    // Loading modules and reading files take real time.
    const [startPlatformOn, loaded] = await offLoop(
      Promise.all([loadPlatformStart(), loadPlatformConfiguration({ file, environment })]),
    );
    const settings: PlatformConfig = {
      ...loaded,
      httpAddress: address,
      httpPort: HTTP_PORT,
      grpcAddress: address,
      grpcPort: GRPC_PORT,
      ...config,
    };
    const listeners = simulatedListeners(host, network, { address, port: GRPC_PORT }, (dns) => (this.#dns = dns));
    const machine = simulatedHost(host, network, () => this.#cluster.ensemble.timers.serverClock.wallClockMs());
    return startPlatformOn(machine, listeners, settings, this.#openLog(host, settings.logLevel));
  }

  #openLog(host: TestHost, level: string): Logger {
    const write = (json: string): void => {
      const { level, component = 'platform', msg = '', ...fields } = JSON.parse(json) as PinoLine;
      const time = new Date(host.clock.wallClockMs()).toISOString();
      this.#output += formatLogLine({ time, level, component, message: msg, fields });
    };
    return pino(
      { level, base: null, timestamp: false, formatters: { level: (label) => ({ level: label }) } },
      { write },
    );
  }
}

interface PinoLine extends LogFields {
  readonly level: LogLevel;
  readonly component?: string;
  readonly msg?: string;
}
