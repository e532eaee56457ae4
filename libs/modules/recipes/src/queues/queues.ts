import type { CallOptions, Client } from '@corral/client';
import { CALL_OPTIONS, checkFunction, checkNumber, checkOptionNames, checkWhole } from '@corral/client/internal';
import type { OptionNames } from '@corral/primitives';
import { MessageQueue, QUEUE_OPTIONS, type QueueOptions } from './message-queue.js';

const PRIORITY = 100;
const PRIORITY_MAX = 999;
const PRIORITY_DIGITS = 3;
const DUE_DIGITS = 15;
/** A hundred years. */
const DELAY_MS_MAX = 3_155_760_000_000;

/** A name of kazoo's: `entry-<priority>-<sequence number>`. */
const PRIORITY_NAME = /^entry-\d{3}-\d{10}$/;
/** `entry-<due time in milliseconds since 1970>-<sequence number>`. */
const DUE_NAME = /^entry-(\d{15})-\d{10}$/;

export interface PriorityOptions extends CallOptions {
  /** The priority of the message, from 0 to 999. Lower numbers are delivered first. Default: 100. */
  readonly priority?: number;
}

const PRIORITY_OPTIONS: OptionNames<PriorityOptions> = { ...CALL_OPTIONS, priority: true };

/** Delivers the message with the lowest `priority` first. Among messages with the same priority, the oldest comes first. */
export class PriorityQueue extends MessageQueue<PriorityOptions> {
  protected override get putOptionNames(): OptionNames<PriorityOptions> {
    return PRIORITY_OPTIONS;
  }

  protected prefixOf({ priority = PRIORITY }: PriorityOptions): string {
    checkWhole('priority', priority, 0, PRIORITY_MAX);
    return `entry-${String(priority).padStart(PRIORITY_DIGITS, '0')}-`;
  }

  protected delayMsOf(name: string): number | undefined {
    return PRIORITY_NAME.test(name) ? 0 : undefined;
  }
}

/**
 * Delivers the oldest message first.
 *
 * Delivery is at least once, to one consumer at a time. A `put` whose reply is lost may add a duplicate. After `deliveriesMax` attempts, a
 * message moves to `<path>/dead`. `PriorityQueue` and `DelayQueue` take `priority` and `delayMs`.
 *
 * Each waiting consumer lists the queue on every change, so stay below about 10,000 messages and a few dozen consumers. Concurrent
 * producers can overshoot `sizeMax` slightly.
 *
 * @example
 * ```ts
 * import { Client } from '@corral/client';
 * import { Queue } from '@corral/recipes';
 *
 * const client = await Client.connect('127.0.0.1:2181');
 * const mails = new Queue(client, '/queues/mails', { sizeMax: 10_000 });
 * await mails.put('welcome');
 *
 * const message = await mails.take();
 * console.log(message.data.toString());
 * await message.acknowledge(); // or release(), to redeliver it
 * await client.close();
 * ```
 */
export class Queue extends MessageQueue {
  protected prefixOf(): string {
    return `entry-${PRIORITY}-`;
  }

  protected delayMsOf(name: string): number | undefined {
    return PRIORITY_NAME.test(name) ? 0 : undefined;
  }
}

export interface DelayOptions extends CallOptions {
  /** How long to hold the message back; 0 by default. */
  readonly delayMs?: number;
}

const DELAY_OPTIONS: OptionNames<DelayOptions> = { ...CALL_OPTIONS, delayMs: true };

export interface DelayQueueOptions extends QueueOptions {
  /** The wall clock, in milliseconds since 1970; `Date.now` by default. */
  readonly clock?: () => number;
}

const DELAY_QUEUE_OPTIONS: OptionNames<DelayQueueOptions> = { ...QUEUE_OPTIONS, clock: true };

/**
 * Delivers a message when its delay has passed, by the clocks of producer and consumer. Only Corral understands the names of its znodes,
 * because the layout of Curator's `DistributedDelayQueue` does not support acknowledgements.
 */
export class DelayQueue extends MessageQueue<DelayOptions> {
  readonly #clock: () => number;

  /** @throws InvalidPathError, InvalidOptionError */
  constructor(client: Client, path: string, options: DelayQueueOptions = {}) {
    const { clock = Date.now, ...others } = checkOptionNames(options, DELAY_QUEUE_OPTIONS);
    super(client, path, others);
    this.#clock = checkFunction('clock', clock);
  }

  protected override get putOptionNames(): OptionNames<DelayOptions> {
    return DELAY_OPTIONS;
  }

  protected prefixOf({ delayMs = 0 }: DelayOptions): string {
    checkNumber('delayMs', delayMs, 0, DELAY_MS_MAX);
    return `entry-${String(Math.ceil(this.#clock() + delayMs)).padStart(DUE_DIGITS, '0')}-`;
  }

  protected delayMsOf(name: string): number | undefined {
    const dueMs = DUE_NAME.exec(name)?.[1];
    return dueMs === undefined ? undefined : Math.max(0, Number(dueMs) - this.#clock());
  }
}
