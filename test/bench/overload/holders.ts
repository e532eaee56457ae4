/** What must survive an overload: leased instances, a lock that is held through the platform, and one that a session holds. */
import { Client } from '@corral/client';
import { type Grant, Mutex } from '@corral/recipes';
import { HttpApi } from '../../e2e/platform/http-api.js';
import { requestText } from '../leases/http-pool.js';
import { percentile } from '../statistics.js';
import { atRate, Callers } from './callers.js';

const INSTANCES = 1_000;
const TTL_MS = 10_000;
const RENEWALS_PER_TTL = 3;
/** The shortest that the members grant. */
const SESSION_MS = 4_000;
const PATH = '/v1/registry/services/kept/instances';

export interface Survival {
  readonly heartbeatP99Ms: number;
  /** Heartbeats and lock renewals that failed, and session locks whose signal aborted. */
  readonly failures: number;
}

export class Holders {
  readonly #callers: Callers;
  readonly #client: Client;
  readonly #grant: Grant;
  readonly #stop: () => void;
  #latenciesMs: number[] = [];
  #failures = 0;

  private constructor(port: number, renewals: readonly string[], client: Client, grant: Grant) {
    this.#client = client;
    this.#grant = grant;
    this.#callers = new Callers(port, INSTANCES);
    this.#stop = atRate((renewals.length * RENEWALS_PER_TTL * 1000) / TTL_MS, (index) => {
      const isSent = this.#callers.send(renewals[index % renewals.length]!, ({ latencyMs, status }) => {
        this.#latenciesMs.push(latencyMs);
        if (status !== 200) this.#failures += 1;
      });
      if (!isSent) this.#failures += 1;
    });
  }

  static async start(url: string, connect: string): Promise<Holders> {
    const { host, port } = new URL(url);
    const api = new HttpApi(url);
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
    const paths = [...ids.map((id) => `${PATH}/${id}/heartbeat`), `/v1/locks/overload/leases/${leaseId}/heartbeat`];
    return new Holders(
      Number(port),
      paths.map((path) => requestText(host, { method: 'PUT', path })),
      client,
      grant,
    );
  }

  /** Since the last call. */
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
    await this.#client.close();
  }
}
