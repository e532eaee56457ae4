import { randomUUID } from 'node:crypto';

interface ConsumeOptions {
  readonly consumerTag?: string | undefined;
}

/** The part of amqplib's channel that is used here. */
export interface AmqpChannel {
  consume(queue: string, onMessage: unknown, options?: ConsumeOptions): Promise<{ readonly consumerTag: string }>;
  cancel(consumerTag: string): Promise<unknown>;
  once(event: 'close', listener: () => void): unknown;
}

/** Whether each channel has closed. Many consumers share a channel, and a listener for each would make Node.js warn of a leak. */
const hasClosed = new WeakMap<AmqpChannel, boolean>();

function watchClosing(channel: AmqpChannel): void {
  if (hasClosed.has(channel)) return;
  hasClosed.set(channel, false);
  channel.once('close', () => hasClosed.set(channel, true));
}

/** A queue without a name, or one that ends with its consumer, exists for this process alone. */
export function isOwnQueue(name: unknown, options?: { autoDelete?: boolean; exclusive?: boolean }): boolean {
  return name === '' || options?.autoDelete === true || options?.exclusive === true;
}

/**
 * The consumers that a library has asked for. The library declares and binds its queues as usual, so that no message is dropped, but the
 * broker learns of a consumer only between `begin` and `stop`. That also holds after a reconnect, when the library asks again.
 */
export class AmqpConsumers {
  readonly #wanted = new Map<string, { readonly channel: AmqpChannel; consume(): Promise<unknown> }>();
  #isTaking = false;

  /** Returns the channel to give to the library. `isOwn` tells a consumer of the library from one that a handler adds to the channel. */
  standIn(channel: AmqpChannel, isOwn: () => boolean = () => true): AmqpChannel {
    watchClosing(channel);
    this.#forgetClosed();
    const consume: AmqpChannel['consume'] = async (queue, onMessage, options) => {
      if (!isOwn()) return channel.consume(queue, onMessage, options);
      // The library needs the tag before the broker could choose one.
      const consumerTag = options?.consumerTag ?? `corral-${randomUUID()}`;
      const wanted = { channel, consume: () => channel.consume(queue, onMessage, { ...options, consumerTag }) };
      this.#wanted.set(consumerTag, wanted);
      if (this.#isTaking) await wanted.consume();
      return { consumerTag };
    };
    const cancel: AmqpChannel['cancel'] = (tag) => {
      this.#wanted.delete(tag);
      return channel.cancel(tag);
    };
    return new Proxy(channel, {
      get: (target, key): unknown => {
        if (key === 'consume') return consume;
        return key === 'cancel' ? cancel : Reflect.get(target, key);
      },
    });
  }

  async begin(): Promise<void> {
    this.#isTaking = true;
    this.#forgetClosed();
    await Promise.all([...this.#wanted.values()].map((each) => each.consume()));
  }

  async stop(): Promise<void> {
    this.#isTaking = false;
    this.#forgetClosed();
    await Promise.all([...this.#wanted].map(([tag, { channel }]) => channel.cancel(tag)));
  }

  #forgetClosed(): void {
    for (const [tag, { channel }] of this.#wanted) if (hasClosed.get(channel) === true) this.#wanted.delete(tag);
  }
}
