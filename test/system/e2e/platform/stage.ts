/** An ensemble with platforms on it: the same assertions run on Corral and on Apache ZooKeeper. */
import { Client, type ClientOptions } from '@corral/client';
import { HostClock } from '@corral/timing';
import { once } from 'node:events';
import type { AddressInfo, Server } from 'node:net';
import type { RunningServer } from '../../../harness/index.js';
import { until } from '../../../harness/until.js';
import { GrpcApi } from '../../../virtual/contract/support/grpc-client.js';
import { HttpApi, OVER_SOCKETS } from '../../../virtual/contract/support/http-api.js';
import { PlatformStage } from '../../../virtual/contract/support/platform-stage.js';
import { ANY_PORTS, PlatformProcess } from './platform-process.js';

/** One coordinator and the platforms that were started on it. */
export class Stage extends PlatformStage {
  #server: RunningServer;
  readonly #platforms: Promise<PlatformProcess>[] = [];
  readonly client: Client;

  constructor(server: RunningServer) {
    super();
    this.#server = server;
    this.client = new Client(this.connect);
  }

  get connect(): string {
    return `127.0.0.1:${this.#server.clientPort}`;
  }

  protected connectOfPlatform(_index: number): string {
    return this.connect;
  }

  /** Starts a platform, with a configuration file if one is given. The environment overrides the file. */
  startPlatform(environment: Readonly<Record<string, string>> = {}, file: string[] = []): Promise<PlatformProcess> {
    const platform = PlatformProcess.start({
      commandLine: ['platform', ...file, '--server', this.connectOfPlatform(this.#platforms.length)],
      environment: { ...ANY_PORTS, ...environment },
    });
    this.#platforms.push(platform);
    return platform;
  }

  async killEnsemble(): Promise<void> {
    await this.#server.kill();
  }

  async restartEnsemble(): Promise<void> {
    this.#server = await this.#server.restart();
  }

  pauseEnsemble(): void {
    this.#server.signal('SIGSTOP');
  }

  resumeEnsemble(): void {
    this.#server.signal('SIGCONT');
  }

  readonly clock = HostClock.system;
  readonly fetch = OVER_SOCKETS.fetch;
  readonly until = until;

  connectClient(options?: Partial<ClientOptions>): Client {
    return new Client({ connect: this.connect, ...options });
  }

  sleep(durationMs: number): Promise<void> {
    return this.clock.sleep(durationMs);
  }

  http(url: string, token?: string): HttpApi {
    return new HttpApi(url, token);
  }

  grpc(address: string, file: string, service: string, token?: string): GrpcApi {
    return new GrpcApi(address, file, service, token);
  }

  wait<T>(promise: Promise<T>): Promise<T> {
    return promise;
  }

  async serve(server: Server): Promise<number> {
    await once(server.listen(0, '127.0.0.1'), 'listening');
    return (server.address() as AddressInfo).port;
  }

  protected get platformCount(): number {
    return this.#platforms.length;
  }

  async stop(): Promise<void> {
    // This includes the platforms that a test began to start and did not wait for.
    const started = await Promise.allSettled(this.#platforms);
    const platforms = started.flatMap((one) => (one.status === 'fulfilled' ? [one.value] : []));
    await Promise.all(platforms.map((platform) => platform.stop('SIGKILL')));
    await this.client.close();
    await this.#server.stop('SIGKILL');
  }
}
