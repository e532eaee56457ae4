/** What must survive an overload: leased instances that renew over both protocols, a lock that is held through the platform, and one that a session holds. */
import { Client } from '@corral/client';
import { type Grant, Mutex } from '@corral/recipes';
import { HttpApi } from '../../virtual/contract/support/http-api.js';
import type { PlatformProcess } from '../../system/e2e/platform/platform-process.js';
import { field, type GrpcRequest } from '../leases/grpc-connection.js';
import { requestText } from '../leases/http-pool.js';
import { percentile } from '../statistics.js';
import { atRate, Callers, type Done } from './callers.js';
import { GrpcChannel } from './grpc-channel.js';
import { REGISTRY } from './loads.js';

const INSTANCES = 1_000;
/** How many of the instances renew over gRPC. */
const GRPC_INSTANCES = 200;
const TTL_MS = 10_000;
const RENEWALS_PER_TTL = 3;
/** The shortest session timeout that the members grant. */
const SESSION_MS = 4_000;
const PATH = '/v1/registry/services/kept/instances';

/** The text of an HTTP request, or a gRPC call. */
type Renewal = string | GrpcRequest;

export interface Survival {
  readonly heartbeatP99Ms: number;
  /** Heartbeats and lock renewals that failed, and session locks whose signal aborted. */
  readonly failures: number;
}

export class Holders {
  readonly #callers: Callers;
  readonly #channel: GrpcChannel;
  readonly #client: Client;
  readonly #grant: Grant;
  readonly #stop: () => void;
  #latenciesMs: number[] = [];
  #failures = 0;

  private constructor(
    callers: { http: Callers; grpc: GrpcChannel },
    renewals: readonly Renewal[],
    client: Client,
    grant: Grant,
  ) {
    this.#client = client;
    this.#grant = grant;
    this.#callers = callers.http;
    this.#channel = callers.grpc;
    const done: Done = ({ latencyMs, status }) => {
      this.#latenciesMs.push(latencyMs);
      if (status !== 200) this.#failures += 1;
    };
    this.#stop = atRate((renewals.length * RENEWALS_PER_TTL * 1000) / TTL_MS, (index) => {
      const renewal = renewals[index % renewals.length]!;
      if (typeof renewal !== 'string') this.#channel.send(renewal, done);
      else if (!this.#callers.send(renewal, done)) this.#failures += 1;
    });
  }

  static async start(platform: PlatformProcess, connect: string): Promise<Holders> {
    const { host, port } = new URL(platform.url);
    const api = new HttpApi(platform.url);
    const client = await Client.connect({ connect, sessionTimeoutMs: SESSION_MS });
    const grant = await new Mutex(client, '/overload-lock').acquire();
    const ids = Array.from({ length: INSTANCES }, (_, index) => `kept-${index}`);
    await api.get('/v1/locks');
    for (let at = 0; at < INSTANCES; at += 50) {
      await Promise.all(
        ids.slice(at, at + 50).map((id) => api.send('POST', PATH, { id, address: '127.0.0.7', ttlMs: TTL_MS })),
      );
    }
    const { leaseId } = (await api.send('POST', '/v1/locks/overload/leases', { ttlMs: TTL_MS })).body as {
      leaseId: string;
    };
    const put = (path: string): Renewal => requestText(host, { method: 'PUT', path });
    const renewals = ids.map((id, index): Renewal => {
      if (index % (INSTANCES / GRPC_INSTANCES) !== 0) return put(`${PATH}/${id}/heartbeat`);
      return { path: `${REGISTRY}/Heartbeat`, message: Buffer.concat([field(1, 'kept'), field(2, id)]) };
    });
    const callers = { http: new Callers(Number(port), INSTANCES), grpc: await GrpcChannel.open(platform.grpcAddress) };
    return new Holders(callers, [...renewals, put(`/v1/locks/overload/leases/${leaseId}/heartbeat`)], client, grant);
  }

  /** Returns the figures since the last call, and resets them. */
  take(): Survival {
    const survival = {
      heartbeatP99Ms: percentile(this.#latenciesMs, 99),
      failures: this.#failures + Number(this.#grant.signal.aborted),
    };
    this.#latenciesMs = [];
    this.#failures = 0;
    return survival;
  }

  async close(): Promise<void> {
    this.#stop();
    this.#callers.close();
    this.#channel.close();
    await this.#client.close();
  }
}
