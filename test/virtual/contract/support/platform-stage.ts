import type { Client, ClientOptions } from '@corral/client';
import type { HostClock } from '@corral/timing';
import type { Server } from 'node:net';
import type { until } from '../../../harness/until.js';
import type { GrpcApi } from './grpc-client.js';
import type { HttpApi } from './http-api.js';

const PLATFORMS = '/corral/registry/platforms';

/** A platform, simulated or in a process. */
export interface StagedPlatform {
  readonly url: string;
  readonly grpcAddress: string;
  readonly output: string;
  untilOutput(pattern: RegExp): Promise<unknown>;
  stop(signal?: 'SIGKILL' | 'SIGTERM'): Promise<unknown>;
}

/** An ensemble with platforms. A suite on it runs in virtual time (`VirtualStage`), and with processes on Apache ZooKeeper (`Stage`). */
export abstract class PlatformStage {
  abstract readonly client: Client;
  /** The clock of the test. */
  abstract readonly clock: HostClock;
  abstract readonly fetch: typeof fetch;
  abstract readonly until: typeof until;
  protected abstract readonly platformCount: number;

  /** Starts a platform. `file` is empty, or has the path of a `platform.yaml`, which the environment overrides. */
  abstract startPlatform(environment?: Readonly<Record<string, string>>, file?: string[]): Promise<StagedPlatform>;
  /** Another program's client. */
  abstract connectClient(options?: Partial<ClientOptions>): Client;
  abstract http(url: string, token?: string): HttpApi;
  abstract grpc(address: string, file: string, service: string, token?: string): GrpcApi;
  /** Awaits a promise that needs time to pass. Requests and `until` need no such call. */
  abstract wait<T>(promise: Promise<T>): Promise<T>;
  abstract sleep(durationMs: number): Promise<void>;
  /** All members end at once, and keep what they have acknowledged. */
  abstract killEnsemble(): Promise<void>;
  abstract restartEnsemble(): Promise<void>;
  /** The ensemble answers nothing, and closes no connection. */
  abstract pauseEnsemble(): void;
  abstract resumeEnsemble(): void;
  /** Makes a server reachable for platforms at 127.0.0.1, and resolves with its port. */
  abstract serve(server: Server): Promise<number>;
  abstract stop(): Promise<void>;

  /** Returns the data version of every znode below a path. If it is equal before and after a request, nothing was stored. */
  async everything(path: string): Promise<Record<string, number>> {
    const stat = await this.client.exists(path);
    if (stat === undefined) return {};
    const found: Record<string, number> = { [path]: stat.version };
    for (const child of await this.client.children(path))
      Object.assign(found, await this.everything(path === '/' ? `/${child}` : `${path}/${child}`));
    return found;
  }

  /** Returns `everything` once the workers of all platforms have written their znodes. From then on, only requests change something. */
  everythingAtRest(): Promise<Record<string, number>> {
    return this.until(
      'all platforms have joined',
      () => this.everything('/'),
      (found) =>
        Object.keys(found).filter((path) => path.startsWith('/corral/config/_controllers/')).length >=
          this.platformCount &&
        Object.keys(found).filter((path) => path.startsWith(`${PLATFORMS}/`)).length >= this.platformCount,
    );
  }
}
