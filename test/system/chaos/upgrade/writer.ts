import { type Client, ConnectionLossError } from '@corral/client';

/** Creates znodes until it is stopped, whichever members serve. */
export class Writer {
  readonly acknowledged: string[] = [];
  #isOver = false;
  readonly #ended: Promise<void>;

  constructor(client: Client) {
    this.#ended = this.#write(client);
  }

  async #write(client: Client): Promise<void> {
    while (!this.#isOver) {
      try {
        this.acknowledged.push(await client.create('/n-', 'x', { mode: 'persistent-sequential' }));
      } catch (error) {
        if (!(error instanceof ConnectionLossError)) throw error;
      }
    }
  }

  async stop(): Promise<void> {
    this.#isOver = true;
    await this.#ended;
  }
}
