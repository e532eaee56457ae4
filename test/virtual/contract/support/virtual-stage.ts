import type { Client, ClientOptions } from '@corral/client';
import type { TestHost } from '@corral/client/testing';
import { PlatformClient, type PlatformClientOptions } from '@corral/platform-client';
import {
  TestCluster,
  type TestClusterOptions,
  type TestPlatform,
  type TestPlatformOptions,
} from '@corral/platform/testing';
import type { HostClock } from '@corral/timing';
import type { Server } from 'node:net';
import type { until } from '../../../harness/until.js';
import { GrpcApi } from './grpc-client.js';
import { HttpApi } from './http-api.js';
import { MemoryChannel } from './memory-channel.js';
import { PlatformStage, type StagedPlatform } from './platform-stage.js';

/** A simulated platform, with the same interface as one that runs in a process. */
export interface VirtualPlatform extends StagedPlatform {
  readonly simulated: TestPlatform;
}

/** A `TestCluster` with the clients of the contract tests. */
export class VirtualStage extends PlatformStage {
  readonly cluster: TestCluster;
  readonly client: Client;
  readonly fetch: typeof fetch;
  readonly until: typeof until = (...args) => this.cluster.until(...args);
  readonly #hosts: TestHost[] = [];
  #nextPort = 20_000;

  constructor(options?: TestClusterOptions) {
    super();
    this.cluster = new TestCluster(options);
    this.client = this.connectClient();
    this.fetch = this.cluster.fetch;
  }

  get clock(): HostClock {
    return this.cluster.clock;
  }

  protected get platformCount(): number {
    return this.cluster.platforms.length;
  }

  async startPlatform(
    environment: Readonly<Record<string, string>> = {},
    [file]: string[] = [],
    options: TestPlatformOptions = {},
  ): Promise<VirtualPlatform> {
    const simulated = await this.cluster.startPlatform({
      environment,
      ...(file !== undefined && { file }),
      ...options,
    });
    return {
      simulated,
      url: simulated.url,
      grpcAddress: simulated.grpcAddress,
      get output() {
        return simulated.output;
      },
      untilOutput: (pattern) =>
        this.cluster.until(
          `the platform logs ${pattern}`,
          () => simulated.output,
          (output) => pattern.test(output),
        ),
      stop: async (signal) => (signal === 'SIGKILL' ? simulated.crash() : simulated.stop()),
    };
  }

  connectClient(options?: Partial<ClientOptions>): Client {
    const host = this.cluster.host();
    this.#hosts.push(host);
    return this.cluster.client(options, host);
  }

  http(url: string, token?: string): HttpApi {
    const { cluster, fetch } = this;
    return new HttpApi(url, token, {
      fetch,
      timeout: (delayMs) => cluster.clock.timeout(delayMs),
      hold: (work) => cluster.hold(work),
    });
  }

  /** `from` is the caller's host, for a test that makes that host fail. */
  grpc(address: string, file: string, service: string, token?: string, from?: TestHost): GrpcApi {
    const channel = new MemoryChannel(address, () => this.cluster.connect(`http://${address}`, from));
    return new GrpcApi(address, file, service, token, { channel, wait: (answer) => this.wait(answer) });
  }

  platformClient(options: PlatformClientOptions, caller = this.cluster.caller): PlatformClient {
    const { network } = this.cluster;
    return new PlatformClient({
      createConnection: ({ host: address, port }) => network.connect(caller, { address, port }),
      ...options,
      timers: caller.clock,
      random: caller.random,
    });
  }

  wait<T>(promise: Promise<T>): Promise<T> {
    return this.cluster.wait(promise);
  }

  sleep(durationMs: number): Promise<void> {
    return this.cluster.sleep(durationMs);
  }

  async killEnsemble(): Promise<void> {
    this.cluster.ensemble.stop();
  }

  async restartEnsemble(): Promise<void> {
    this.cluster.ensemble.restart();
  }

  pauseEnsemble(): void {
    for (const host of this.#connected()) this.cluster.cutOff(host, 'ensemble');
  }

  resumeEnsemble(): void {
    for (const host of this.#connected()) this.cluster.heal(host);
  }

  #connected(): TestHost[] {
    return [...this.#hosts, ...this.cluster.platforms.map(({ host }) => host)];
  }

  async serve(server: Server): Promise<number> {
    const port = this.#nextPort++;
    this.cluster.serve(server, { address: '127.0.0.1', port });
    return port;
  }

  stop(): Promise<void> {
    return this.cluster.close();
  }
}
