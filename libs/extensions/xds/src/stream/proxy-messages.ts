import type { ServerDuplexStream } from '@grpc/grpc-js';
import type { DiscoveryMessage } from './proxy-request.js';

/** Takes a message; returns a promise when the next one has to wait. */
export type MessageHandler = (message: DiscoveryMessage) => Promise<void> | undefined;

type Call = ServerDuplexStream<DiscoveryMessage, object>;

/**
 * The messages of a proxy by events: a thousand proxies answer at once, and an async iterator would cost more than what they say. Leaving one would also
 * destroy the call, and with it the status that tells why.
 */
export class ProxyMessages implements AsyncIterator<DiscoveryMessage> {
  readonly #call: Call;

  constructor(call: Call) {
    this.#call = call;
  }

  /** The next message, after which the call is paused. */
  next(): Promise<IteratorResult<DiscoveryMessage>> {
    const call = this.#call;
    return new Promise((resolve) => {
      const ended = (): void => resolve({ done: true, value: undefined });
      if (call.readableEnded) ended();
      call.once('end', ended);
      call.once('data', (value: DiscoveryMessage) => {
        call.off('end', ended).pause();
        resolve({ done: false, value });
      });
      call.resume();
    });
  }

  /** Hands over all further messages, one after the other. Resolves when the proxy ends its side; rejects with what the handler throws. */
  handle(handler: MessageHandler): Promise<void> {
    const call = this.#call;
    return new Promise((resolve, reject) => {
      const fail: (error: unknown) => void = reject;
      if (call.readableEnded) resolve();
      call.on('end', resolve);
      call.on('data', (message: DiscoveryMessage) => {
        try {
          const waiting = handler(message);
          if (waiting === undefined) return;
          call.pause();
          waiting.then(() => call.resume(), fail);
        } catch (error) {
          fail(error);
        }
      });
      call.resume();
    });
  }
}
