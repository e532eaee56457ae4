import type { InstancePool, Registry } from '@corral/registry';
import { get, type IncomingMessage } from 'node:http';
import { text } from 'node:stream/consumers';
import { setTimeout as delay } from 'node:timers/promises';

export const SERVICES = ['pricing', 'nginx', 'envoy'] as const;
const CALLERS_EACH = 3;

/** Calls `pricing` through Nest, nginx and Envoy, without retries. */
export class Load {
  readonly failures: string[] = [];
  /** `SERVICE ADDRESS` of each answer: the way in, and the instance that answered. */
  readonly answers: string[] = [];
  readonly #loops: Promise<void>[];
  #isStopped = false;

  constructor(registry: Registry) {
    this.#loops = SERVICES.flatMap((service) =>
      Array.from({ length: CALLERS_EACH }, () => this.#call(registry.pool(service, { ejection: false }))),
    );
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await Promise.all(this.#loops);
  }

  async #call(pool: InstancePool): Promise<void> {
    const path = pool.service === 'pricing' ? '/total' : '/price';
    while (!this.#isStopped) {
      try {
        this.answers.push(`${pool.service} ${await pool.call(({ url }) => ask(url + path), { attemptsMax: 1 })}`);
      } catch (error) {
        this.failures.push(`${new Date().toISOString()} ${String(error)}`);
        await delay(100);
      }
    }
    pool.close();
  }
}

/** On a new connection, because nginx closes idle ones when it reloads. */
async function ask(url: string): Promise<string> {
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    get(url, { agent: false, headers: { host: 'pricing' } }, resolve).on('error', reject);
  });
  const body = await text(response);
  if (response.statusCode !== 200) throw new Error(`${url} answered ${response.statusCode}: ${body}`);
  return body;
}
