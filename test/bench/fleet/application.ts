/** An application's configuration, and the subscribers that follow and acknowledge it. */
import { type Caller, requestOf } from './caller.js';
import { EventStream } from './event-stream.js';
import type { Network } from './route.js';

const KEYS = 20;

export class Application {
  readonly path: string;
  /** The newest release that was acknowledged to its publisher. */
  release = 0;

  constructor(namespace: string, name: string) {
    this.path = `/v1/config/namespaces/${namespace}/applications/${name}`;
  }

  /** Publishes a document of about 500 bytes, which depends on the application and on `variant`. */
  async publish(caller: Caller, variant: number): Promise<void> {
    const values = Array.from({ length: KEYS }, (_, key) => [`setting${key}`, `value-${key}`] as const);
    const content = JSON.stringify({ ...Object.fromEntries(values), path: this.path, variant });
    const changes = [{ name: 'settings', format: 'json', content }];
    const { body } = await caller.send(requestOf('POST', `${this.path}/releases`, { changes }));
    this.release = Math.max(this.release, Number(/"release":(\d+)/.exec(body)![1]));
  }
}

export class Subscriber {
  readonly stream: EventStream;
  #unacknowledged = 0;

  /** Subscribers share the connections for their acknowledgements: one each would double the generator's descriptors. */
  constructor(
    readonly application: Application,
    id: string,
    network: Network,
    send: (request: string, ...allowed: number[]) => Promise<unknown>,
  ) {
    const { path } = application;
    this.stream = new EventStream(network.route(), `${path}/watch?instance=${id}&acknowledge=true`, () => {
      const request = requestOf('POST', `${path}/subscribers/${id}/acknowledgement`, {
        revision: this.stream.revision,
      });
      this.#unacknowledged += 1;
      // 404: its stream has broken, and the next one brings the release again.
      void send(request, 404).then(() => (this.#unacknowledged -= 1));
    });
  }

  /** Whether it is connected, and has acknowledged the newest release. */
  get isConverged(): boolean {
    const { openedAtMs, revision = '0' } = this.stream;
    const isNewest = Number.parseInt(revision) >= this.application.release;
    return openedAtMs !== undefined && isNewest && this.#unacknowledged === 0;
  }
}
