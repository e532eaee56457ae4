/** The load on the shop. It judges by the answers alone, and retries nothing. */
import { Agent, get } from 'node:http';
import { text } from 'node:stream/consumers';

const EVERY_MS = 50;
const ANSWER_MS_MAX = 15_000;

/** The calls take turns. Each has the answer that it must get. */
const CALLS = [
  ['http://pricing/', 'Hello World!'],
  ['http://pricing/price', '€90.00'],
  ['http://billing/', '4'],
  ['http://pricing/price', '€90.00'],
  ['http://pricing/slow', 'done'],
] as const;

export interface Failure {
  readonly url: string;
  readonly at: string;
  readonly answer: string;
}

export class Customers {
  callCount = 0;
  readonly #storefront: string;
  /** Like a browser or an Ingress, it keeps connections, and gives up an idle one before Node's server does. */
  readonly #agent = new Agent({ keepAlive: true, timeout: 3000 });
  readonly #failures: Failure[] = [];
  readonly #open = new Set<Promise<void>>();
  readonly #timer: NodeJS.Timeout;

  constructor(storefront: string) {
    this.#storefront = storefront;
    this.#timer = setInterval(() => {
      const [url, expected] = CALLS[(this.callCount += 1) % CALLS.length]!;
      const call = this.#call(url, expected).finally(() => this.#open.delete(call));
      this.#open.add(call);
    }, EVERY_MS);
  }

  /** Waits for the calls that are under way, and returns the failures since it was last called. */
  async takeFailures(): Promise<Failure[]> {
    await Promise.all(this.#open);
    return this.#failures.splice(0);
  }

  stop(): void {
    clearInterval(this.#timer);
    this.#agent.destroy();
  }

  async #call(url: string, expected: string): Promise<void> {
    const options = { agent: this.#agent, signal: AbortSignal.timeout(ANSWER_MS_MAX) };
    const answer = await new Promise<string>((resolve, reject) => {
      const call = get(`${this.#storefront}/call?url=${encodeURIComponent(url)}`, options, (response) => {
        text(response).then((body) => resolve(`${response.statusCode} ${body}`), reject);
      });
      call.on('error', reject);
    }).catch(String);
    if (answer !== `200 ${expected}`) this.#failures.push({ url, at: new Date().toISOString(), answer });
  }
}
