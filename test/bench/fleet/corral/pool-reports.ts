/** Sends what `CallerReports` sends for a pool (libs/api/src/remote/caller-reports.ts). */
import { randomUUID } from 'node:crypto';
import { type Caller, isSuccess } from './caller.js';
import type { EventStream } from './event-stream.js';
import { requestOf } from './http.js';

const REVISION_DELAY_MS = 1000;
const SPREAD_MS = 5000;

export class PoolReports {
  readonly #id = randomUUID();
  #sequence = 0;
  #revision: string | undefined;
  #timer: NodeJS.Timeout | undefined;

  constructor(
    private readonly caller: Caller,
    stream: EventStream,
    private readonly servicePath: string,
  ) {
    const { network } = caller.route;
    stream.headers = `Corral-Caller: name=caller&host=host&kind=stream&id=${this.#id}&pool=%7B%7D\r\n`;
    stream.onOpen = () => {
      if (this.#sequence > 0 && network.rules.sparesPlatforms) this.#sendIn(network.jitteredMs(SPREAD_MS, 0.5, 1.5));
      else void this.#send();
    };
  }

  applied(revision: string | undefined): void {
    if (revision !== this.#revision) this.#sendIn(REVISION_DELAY_MS);
    this.#revision = revision;
  }

  #sendIn(delayMs: number): void {
    this.#timer ??= setTimeout(() => void this.#send(), delayMs).unref();
  }

  async #send(): Promise<void> {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    const body = { revision: this.#revision, released: [], confirms: true, sequence: ++this.#sequence };
    const response = await this.caller.attempt(requestOf('PUT', `${this.servicePath}/callers/${this.#id}`, body));
    if (response?.problem === 'invalid-input') throw new Error(response.body);
    if (!isSuccess(response)) this.#sendIn(this.caller.route.pauseMs(REVISION_DELAY_MS));
  }
}
