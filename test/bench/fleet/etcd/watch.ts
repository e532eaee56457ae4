/** Reads keys once and then watches them, as etcd's own client does: a broken watch resumes after the last revision that it has seen. */
import { setTimeout as delay } from 'node:timers/promises';
import type { Consumer } from '../clients.js';
import type { Channel, Stream } from './channel.js';
import {
  type KeyChange,
  type Keys,
  PROGRESS_REQUEST,
  rangeRequest,
  readRange,
  readWatch,
  revisionOf,
  WATCH_PATH,
  watchMessage,
} from './messages.js';

/** The pause before a watch that a member has not accepted is opened again. */
const RETRY_MS = 100;

export class EtcdWatch implements Consumer {
  isCurrent = false;
  #stream: Stream | undefined;
  /** Every change up to this revision has been passed on. */
  #revision = 0;
  #isClosed = false;

  constructor(
    private readonly channel: Channel,
    private readonly keys: Keys,
    private readonly onChange: (change: KeyChange) => void,
  ) {
    void this.#watch();
  }

  get port(): number | undefined {
    return this.#stream?.port;
  }

  /** Asks for the present revision, so that the watch need not resume from that of its last event, which may be long ago. */
  requestProgress(): void {
    if (this.isCurrent) this.#stream?.send([PROGRESS_REQUEST]);
  }

  move(): void {
    this.channel.disconnect();
  }

  close(): void {
    this.#isClosed = true;
    this.channel.disconnect();
  }

  async #watch(): Promise<void> {
    const { message } = await this.channel.call(rangeRequest(this.keys));
    for (const change of readRange(message)) this.onChange(change);
    this.#revision = revisionOf(message);
    while (!this.#isClosed) {
      this.#stream = await this.channel.stream(WATCH_PATH, (response) => this.#received(response));
      this.#stream.send([watchMessage(this.keys, this.#revision + 1)]);
      await this.#stream.ended;
      const wasAccepted = this.isCurrent;
      [this.isCurrent, this.#stream] = [false, undefined];
      if (!wasAccepted) await delay(RETRY_MS);
    }
  }

  #received(response: Buffer): void {
    const { changes, isCanceled, isCreated, revision } = readWatch(response);
    // The benchmark never compacts, so etcd has no reason to cancel a watch. If it does, the fleet does not converge.
    if (isCanceled) this.channel.route.network.lastRejection = `etcd has canceled the watch of ${this.keys.key}`;
    if (isCreated || isCanceled) return void (this.isCurrent = !isCanceled);
    for (const change of changes) this.onChange(change);
    this.#revision = Math.max(this.#revision, changes.at(-1)?.revision ?? revision);
  }
}
