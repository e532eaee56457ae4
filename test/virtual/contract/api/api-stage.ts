import { type Api, directApi, ProblemError, remoteApi } from '@corral/api';
import type { Client } from '@corral/client';
import { FailoverGroup } from '@corral/failover';
import { KeyRing } from '@corral/live-config';
import { ShardWorker } from '@corral/sharding';
import { createHash } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { GrpcApi } from '../support/grpc-client.js';
import { type VirtualPlatform, VirtualStage } from '../support/virtual-stage.js';
import { overGrpc, overHttp, type Send } from './wire.js';

/** `remote` is the client of `@corral/api`. `http` sends requests unchecked, so that the platform's own validation answers. */
export const WAYS = ['direct', 'remote', 'http', 'grpc'] as const;
export type Way = (typeof WAYS)[number];

export type Outcome = { result: unknown } | { kind: string; fields: string[]; message: string };

const KEYS = `1:${Buffer.alloc(32, 7).toString('base64')}`;
const GRANT = {
  role: 'admin',
  namespace: 'shop',
  services: 'shop-',
  locks: 'shop-',
  failover: 'shop-',
  sharding: 'shop-',
};

/**
 * Three members and two platforms. The identities `team` and `colleague` own the namespace `shop`, and the names that begin with `shop-`.
 */
export class ApiStage extends VirtualStage {
  readonly #home = mkdtempSync(join(tmpdir(), 'corral-api-'));
  readonly #closers: (() => unknown)[] = [];
  platforms: VirtualPlatform[] = [];

  get tokenFile(): string {
    return join(this.#home, 'tokens.yaml');
  }

  async start(platformCount = 2): Promise<this> {
    const sha256 = (name: string) => createHash('sha256').update(name).digest('hex');
    const tokens = ['team', 'colleague'].map((name) => ({ name, sha256: sha256(name), grants: [GRANT] }));
    tokens.push({ name: 'viewer', sha256: sha256('viewer'), grants: [{ ...GRANT, role: 'viewer' }] });
    const { tokenFile } = this;
    const keyFile = join(this.#home, 'keys.txt');
    writeFileSync(tokenFile, JSON.stringify({ tokens }));
    writeFileSync(keyFile, KEYS);
    const environment = { CORRAL_PLATFORM_AUTH_TOKEN_FILE: tokenFile, CORRAL_PLATFORM_CONFIG_KEY_FILE: keyFile };
    while (this.platforms.length < platformCount) this.platforms.push(await this.startPlatform(environment));
    return this;
  }

  api(way: 'direct' | 'remote', author = 'team'): Api {
    if (way === 'direct') {
      const client = this.connectClient({ auth: [{ scheme: 'digest', data: `${author}:secret` }] });
      return directApi(client, { author, keys: KeyRing.fromEnvironment({ CORRAL_CONFIG_KEYS: KEYS }) });
    }
    const platform = this.platformClient({ urls: this.platforms.map(({ url }) => url), token: author });
    const { clock, random } = this.cluster.caller;
    this.#closers.push(() => platform.close());
    return remoteApi(platform, { author, clock, random });
  }

  /** A client of a gRPC service of the first platform, such as `Registry`. */
  grpcService(name: string, author: string): GrpcApi {
    const feature = name.toLowerCase();
    const file = `corral/${feature}/v1/${feature}.proto`;
    const client = this.grpc(this.platforms[0]!.grpcAddress, file, `corral.${feature}.v1.${name}`, author);
    this.#closers.push(() => client.close());
    return client;
  }

  /** Calls an operation by its name, such as `config.publish`. */
  sender(way: Way, author = 'team'): Send {
    const [{ grpcAddress, url }] = this.platforms as [VirtualPlatform];
    if (way === 'http') return overHttp(this.http(url, author));
    if (way === 'grpc') {
      return overGrpc(this.sender('http', author), (file, service) => {
        const client = this.grpc(grpcAddress, file, service, author);
        this.#closers.push(() => client.close());
        return client;
      });
    }
    const api = this.api(way, author) as unknown as Record<
      string,
      Record<string, (request: object) => Promise<unknown>>
    >;
    return (name, request) => {
      const [feature, method] = name.split('.') as [string, string];
      return this.wait(api[feature]![method]!(request));
    };
  }

  /** Two candidates of `shop-db`, of which `a` is active. */
  async startCandidates(): Promise<Client[]> {
    const clients = [];
    for (const id of ['a', 'b']) {
      clients.push(this.connectClient());
      new FailoverGroup(clients.at(-1)!, 'shop-db', { id, address: `${id}:5432` })
        .run(({ signal }) => new Promise<void>((end) => signal.addEventListener('abort', () => end())))
        .catch(() => undefined);
      await this.sleep(1000);
    }
    return clients;
  }

  async startWorkers(group: string): Promise<void> {
    for (const id of ['w1', 'w2']) {
      new ShardWorker(this.connectClient(), group, { id }).serve(() => undefined).catch(() => undefined);
    }
    await this.sleep(5000);
  }

  override async stop(): Promise<void> {
    for (const close of this.#closers) close();
    await super.stop();
    rmSync(this.#home, { recursive: true });
  }
}

export function outcomeOf(call: Promise<unknown>): Promise<Outcome> {
  return call.then(
    (result) => ({ result }),
    (error: unknown) => {
      if (!(error instanceof ProblemError)) throw error;
      return {
        kind: error.kind,
        fields: (error.extras.errors ?? []).map(({ field }) => field),
        message: error.message,
      };
    },
  );
}
