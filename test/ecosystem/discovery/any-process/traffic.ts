import { once } from 'node:events';
import { get, type IncomingMessage } from 'node:http';
import { text } from 'node:stream/consumers';
import { setTimeout as delay } from 'node:timers/promises';

/** What every program answers. */
export interface Served {
  readonly id: string;
  readonly pid?: number;
  readonly greeting: string;
}

/** One caller for each, so that slow calls are open at all times. */
const DURATIONS_MS = [3000, 3000, 1000, 100];

/** One request on a new connection, without a retry. */
export async function ask(port: number, path: string): Promise<Served> {
  const request = get({ host: '127.0.0.1', port, path, agent: false, signal: AbortSignal.timeout(60_000) });
  const [response] = (await once(request, 'response')) as [IncomingMessage];
  const body = await text(response);
  if (response.statusCode !== 200) throw new Error(`status ${response.statusCode}`);
  return JSON.parse(body) as Served;
}

/** Calls every backend through every proxy until it is stopped. */
export class Traffic {
  readonly failures: string[] = [];
  readonly greetings = new Set<string>();
  count = 0;
  /** As `PROXY_PORT/INSTANCE`. */
  readonly #routes = new Set<string>();
  readonly #callers: Promise<void>[];
  #isStopped = false;

  constructor(proxyPorts: readonly number[], backends: readonly string[]) {
    this.#callers = proxyPorts.flatMap((port) =>
      backends.flatMap((name) => DURATIONS_MS.map((ms) => this.#call(port, `/${name}/work?ms=${ms}`))),
    );
  }

  hasReached(proxyPort: number, id: string): boolean {
    return this.#routes.has(`${proxyPort}/${id}`);
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await Promise.all(this.#callers);
  }

  async #call(port: number, path: string): Promise<void> {
    while (!this.#isStopped) {
      try {
        const { greeting, id } = await ask(port, path);
        this.#routes.add(`${port}/${id}`);
        this.greetings.add(greeting);
        this.count += 1;
      } catch (error) {
        this.failures.push(`${new Date().toISOString()} :${port}${path}: ${String(error)}`);
        await delay(100);
      }
    }
  }
}
