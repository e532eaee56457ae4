import type { InstancePool } from '@corral/registry';
import { Resolver } from 'node:dns/promises';
import { Agent, type IncomingMessage, request } from 'node:http';
import { text } from 'node:stream/consumers';
import { Prng } from '../../../harness/prng.js';
import type { Machine } from './machine.js';

const CALL_MS_MAX = 4000;
const EVERY_MS = 200;

export const WAYS = ['pool', 'nginx', 'envoy-http', 'envoy-tcp', 'dns', 'envoy-reports'] as const;
type Way = (typeof WAYS)[number];

/** Starts five calls of up to four seconds per second in each way. They are POSTs, which nothing repeats once they were sent. */
export class SlowLoad {
  readonly failures: string[] = [];
  /** The way of each answer. */
  readonly answers: Way[] = [];
  readonly #random = new Prng(1);
  readonly #keepAlive = new Agent({ keepAlive: true });
  readonly #open = new Set<Promise<unknown>>();
  readonly #timer: NodeJS.Timeout;
  readonly #resolvers: readonly Resolver[];
  #cached = { addresses: Promise.resolve<readonly string[]>([]), untilMs: 0 };

  constructor(pool: InstancePool, edge: Machine, hosts: readonly Machine[]) {
    const { address, ports } = edge;
    const agent = this.#keepAlive;
    this.#resolvers = hosts.map((host) => {
      const resolver = new Resolver({ timeout: 2000, tries: 2 });
      resolver.setServers([`${host.address}:${ports.dns}`]);
      return resolver;
    });
    const calls: Record<Way, () => Promise<unknown>> = {
      pool: () => pool.call(({ url }) => this.#post(url, agent), { attemptsMax: 1 }),
      // nginx closes idle connections when it reloads, which fails a call that is just being sent, with or without Corral.
      nginx: () => this.#post(`http://${address}:${ports.nginx}`, false),
      'envoy-http': () => this.#post(`http://${address}:${ports.envoy}`, agent),
      'envoy-tcp': () => this.#post(`http://${address}:${ports.tcp}`, agent),
      dns: async () => this.#post(`http://${await this.#resolve()}:${ports.pricing}`, false),
      'envoy-reports': () => this.#post(`http://${address}:${ports.envoy}`, agent, 'reports'),
    };
    this.#timer = setInterval(() => WAYS.forEach((way) => this.#start(way, calls[way])), EVERY_MS);
  }

  /** Resolves when the calls that are open now have ended. */
  async settle(): Promise<void> {
    await Promise.all(this.#open);
  }

  async stop(): Promise<void> {
    clearInterval(this.#timer);
    await this.settle();
    this.#keepAlive.destroy();
  }

  #start(way: Way, call: () => Promise<unknown>): void {
    const done: Promise<unknown> = call()
      .then(
        () => this.answers.push(way),
        (error: unknown) => this.failures.push(`${new Date().toISOString()} ${way}: ${String(error)}`),
      )
      .finally(() => this.#open.delete(done));
    this.#open.add(done);
  }

  /** Keeps each answer for exactly its TTL. */
  async #resolve(): Promise<string | undefined> {
    if (performance.now() >= this.#cached.untilMs) {
      const asked = this.#resolvers.map((resolver) => resolver.resolve4('pricing.service.corral', { ttl: true }));
      const addresses = Promise.any(asked).then(
        (records) => {
          this.#cached.untilMs = performance.now() + records[0]!.ttl * 1000;
          return records.map(({ address }) => address);
        },
        (error: Error) => {
          this.#cached.untilMs = 0;
          throw error;
        },
      );
      this.#cached = { addresses, untilMs: Infinity };
    }
    const addresses = await this.#cached.addresses;
    return addresses[this.#random.below(addresses.length)];
  }

  async #post(origin: string, agent: Agent | false, host = 'pricing'): Promise<void> {
    const headers = { host, 'x-delay-ms': this.#random.below(CALL_MS_MAX + 1) };
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      const signal = AbortSignal.timeout(5 * CALL_MS_MAX);
      request(`${origin}/price`, { method: 'POST', agent, headers, signal }, resolve).on('error', reject).end();
    });
    const body = await text(response);
    if (response.statusCode !== 200) throw new Error(`${origin} answered ${response.statusCode}: ${body}`);
  }
}
