import {
  BadVersionError,
  type CallOptions,
  type Client,
  MultiError,
  type MultiOperation,
  NoNodeError,
  ops,
  type ZnodeData,
} from '@corral/client';
import { CALL_OPTIONS, checkOptionNames, checkPositive, SIGNAL_OPTION, withinTimeout } from '@corral/client/internal';
import { childPath } from '@corral/model';
import type { OptionNames } from '@corral/primitives';
import { unlessAborted } from '@corral/timing';
import { randomUUID } from 'node:crypto';
import { checkPlace } from '../check-path.js';
import { isOvertaken } from '../compare-and-set.js';
import { foreignAncestor, ForeignZnodeError } from '../contenders/contender.js';
import { Wakeup } from '../contenders/wakeup.js';
import { GrantLostError } from '../grant/grant.js';
import { HeldGrant } from '../grant/held-grant.js';
import { SessionGuard } from '../grant/session-guard.js';
import { isSessionTrouble } from '../session-trouble.js';
import { readLatest } from '../update-znode.js';

const DELIVERIES_MAX = 10;
/** Timers take no more than 2^31 ms. */
const TIMER_MS_MAX = 3_600_000;

export interface QueueOptions {
  /**
   * `put` fails with `QueueFullError` when there are this many messages; unlimited by default. Producers that put at the same moment can exceed it by one each.
   */
  readonly sizeMax?: number;
  /** After this many deliveries without an acknowledgement a message goes to the dead letters, below `<path>/dead`; 10 by default. */
  readonly deliveriesMax?: number;
}

export const QUEUE_OPTIONS: OptionNames<QueueOptions> = { sizeMax: true, deliveriesMax: true };

/** The queue has as many messages as `sizeMax` allows. */
export class QueueFullError extends Error {
  override readonly name = 'QueueFullError';

  constructor(
    readonly path: string,
    readonly sizeMax: number,
  ) {
    super(`${path} is full: it has ${sizeMax} messages, as many as sizeMax allows`);
  }
}

export interface ConsumeOptions extends Pick<CallOptions, 'signal'> {
  /** Called with the reason why a message was not acknowledged. It is delivered again, and eventually goes to the dead letters. */
  readonly onError?: (error: unknown, message: Message) => void;
}

const CONSUME_OPTIONS: OptionNames<ConsumeOptions> = { ...SIGNAL_OPTION, onError: true };

/**
 * The base class of queues. A message is delivered at least once: again when its consumer dies, or gives it back. The znodes are those of kazoo's
 * `LockingQueue`: messages below `entries`, and below `locks` an ephemeral for each that has a consumer.
 */
export abstract class MessageQueue<PutOptions extends CallOptions = CallOptions> {
  readonly path: string;
  readonly #client: Client;
  readonly #sizeMax: number | undefined;
  readonly #deliveriesMax: number;
  readonly #entriesPath: string;
  readonly #locksPath: string;

  /** @throws InvalidPathError, InvalidOptionError */
  constructor(client: Client, path: string, options: QueueOptions = {}) {
    const { deliveriesMax = DELIVERIES_MAX, sizeMax } = checkOptionNames(options, QUEUE_OPTIONS);
    this.path = checkPlace(client, path);
    this.#client = client;
    this.#sizeMax = sizeMax === undefined ? undefined : checkPositive('sizeMax', sizeMax);
    this.#deliveriesMax = checkPositive('deliveriesMax', deliveriesMax);
    this.#entriesPath = childPath(path, 'entries');
    this.#locksPath = childPath(path, 'locks');
  }

  /** What the name of a message begins with. Messages are delivered in the order of their names. @throws InvalidOptionError */
  protected abstract prefixOf(options: PutOptions): string;

  /** The names of the options of `put`. */
  protected get putOptionNames(): OptionNames<PutOptions> {
    return CALL_OPTIONS as OptionNames<PutOptions>;
  }

  /** In how many milliseconds the message may be delivered; `undefined` if this is no name of a message. */
  protected abstract delayMsOf(name: string): number | undefined;

  /**
   * Adds a message, and resolves once it is stored. If a reply is lost, the message is added again, so it may be in the queue twice.
   * @throws QueueFullError, InvalidOptionError, CallTimeoutError, the signal's reason
   */
  async put(data: ZnodeData, options?: PutOptions): Promise<void> {
    const call = options ?? ({} as PutOptions);
    const path = childPath(this.#entriesPath, this.prefixOf(call));
    const run = async ({ signal }: PutOptions): Promise<void> => {
      for (;;) {
        if (this.#sizeMax !== undefined && (await this.size({ signal })) >= this.#sizeMax) {
          throw new QueueFullError(this.path, this.#sizeMax);
        }
        try {
          await this.#client.create(path, data, { mode: 'persistent-sequential', createParents: true, signal });
          return;
        } catch (error) {
          if (!isSessionTrouble(error)) throw foreignAncestor(error);
        }
      }
    };
    await withinTimeout(this.#client.lifetime, `put into ${this.path}`, call, run, this.putOptionNames);
  }

  /** Returns the number of messages, including those that consumers hold, and excluding dead letters. */
  async size(call?: CallOptions): Promise<number> {
    return (await readLatest(this.#client, this.#entriesPath, call))?.stat.numChildren ?? 0;
  }

  /** Waits for a message that no other consumer has. @throws CallTimeoutError, the signal's reason, ForeignZnodeError, ClientClosedError */
  take(call: CallOptions = {}): Promise<Message> {
    return withinTimeout(this.#client.lifetime, `take from ${this.path}`, call, async ({ signal }) => {
      const wakeup = new Wakeup(this.#client);
      try {
        for (;;) {
          signal?.throwIfAborted();
          const message = await this.#takeFirst(wakeup, signal);
          if (message !== undefined) return message;
        }
      } finally {
        wakeup.close();
      }
    });
  }

  /**
   * Hands each message to the handler, one after the other, and acknowledges it when the handler is done. If the handler throws, the
   * message is delivered again. To handle several messages at once, call this method several times.
   * @throws the signal's reason, after the present message; ForeignZnodeError, ClientClosedError
   */
  async consume(handler: (message: Message) => Promise<void> | void, options: ConsumeOptions = {}): Promise<never> {
    const { onError, signal } = checkOptionNames(options, CONSUME_OPTIONS);
    for (;;) {
      const message = await this.take({ signal });
      try {
        await handler(message);
        await message.acknowledge();
      } catch (error) {
        onError?.(error, message);
      } finally {
        await message.release();
      }
    }
  }

  /** The first message that is free and due. If there is none, waits for a change. */
  async #takeFirst(wakeup: Wakeup, signal: AbortSignal | undefined): Promise<Message | undefined> {
    const { timers } = this.#client.lifetime;
    let delayMs: number | undefined;
    try {
      const [names, locked] = await Promise.all([
        this.#list(this.#entriesPath, wakeup, signal),
        this.#list(this.#locksPath, wakeup, signal),
      ]);
      const isLocked = new Set(locked);
      for (const name of names.sort()) {
        if (isLocked.has(name)) continue;
        delayMs = this.delayMsOf(name);
        if (delayMs === undefined) {
          throw new ForeignZnodeError(childPath(this.#entriesPath, name), 'it is not a message of this kind of queue');
        }
        if (delayMs > 0) break;
        const claiming = this.#claim(name);
        const message = await unlessAborted(claiming, signal).catch((error: unknown) => {
          // Otherwise no consumer would have it until the session ends.
          claiming.then((late) => late?.release()).catch(() => undefined);
          throw error;
        });
        if (message !== undefined) return message;
      }
    } catch (error) {
      if (isSessionTrouble(error)) return undefined;
      throw foreignAncestor(error);
    }
    // 0 is the delay of a message that another consumer has just claimed.
    const timer = delayMs ? timers.setTimeout(wakeup.now, Math.min(delayMs, TIMER_MS_MAX)) : undefined;
    await wakeup.changed(signal).finally(() => {
      if (timer !== undefined) timers.clearTimeout(timer);
    });
    return undefined;
  }

  async #list(path: string, wakeup: Wakeup, signal: AbortSignal | undefined): Promise<string[]> {
    for (;;) {
      try {
        return (await this.#client.childrenWithWatch(path, wakeup.watcherOf(path), { signal })).children;
      } catch (error) {
        if (!(error instanceof NoNodeError)) throw error;
        await this.#client.ensurePath(path, { signal });
      }
    }
  }

  /** Nothing if another consumer was faster, or it was delivered too often. @throws ConnectionLossError, SessionExpiredError if it is not claimed */
  async #claim(name: string): Promise<Message | undefined> {
    const client = this.#client;
    const path = childPath(this.#entriesPath, name);
    const [znode] = await Promise.all([client.getOrUndefined(path), SessionGuard.of(client).confirmed()]);
    if (znode === undefined) return undefined;
    const { data, stat } = znode;
    if (stat.version >= this.#deliveriesMax) return this.#bury(name, data, stat.version);
    const lockPath = childPath(this.#locksPath, name);
    const owner = randomUUID();
    const claim = { path, lockPath, data, version: stat.version + 1 };
    const changes = [ops.create(lockPath, owner, { mode: 'ephemeral' }), ops.set(path, data, stat.version)];
    let zxid: number | undefined;
    try {
      const [, written] = await client.multi(changes);
      if (written?.type === 'set') zxid = written.stat.mzxid;
    } catch (error) {
      if (isSessionTrouble(error)) {
        const lock = await readLatest(client, lockPath);
        if (lock?.data.toString() !== owner || lock.stat.ephemeralOwner !== client.sessionId) throw error;
        zxid = lock.stat.czxid;
      } else if (!isOvertaken(error)) {
        throw error;
      }
    }
    if (zxid === undefined) return undefined;
    const message = new Message(client, { ...claim, zxid });
    return message.signal.aborted ? undefined : message;
  }

  async #bury(name: string, data: Buffer, version: number): Promise<undefined> {
    const deadPath = childPath(this.path, 'dead');
    await this.#client.ensurePath(deadPath);
    const changes = [
      ops.create(childPath(deadPath, name), data),
      ops.delete(childPath(this.#entriesPath, name), version),
    ];
    await this.#client.multi(changes).catch((error: unknown) => {
      // Another consumer has buried it.
      if (!isOvertaken(error)) throw error;
    });
  }
}

/** A message as a consumer has claimed it. */
interface Claim {
  /** The znode of the message. */
  readonly path: string;
  /** The ephemeral znode that keeps other consumers away. */
  readonly lockPath: string;
  readonly data: Buffer;
  /** The version of the message's znode. Every claim raises it, so a former consumer cannot touch what another one has claimed. */
  readonly version: number;
  /** The zxid of the claim. */
  readonly zxid: number;
}

/** A message that only this consumer holds, until it acknowledges the message or gives it back. */
export class Message implements AsyncDisposable {
  readonly data: Buffer;
  readonly #client: Client;
  readonly #claim: Claim;
  readonly #grant: HeldGrant;
  #isDone = false;

  constructor(client: Client, claim: Claim) {
    this.#client = client;
    this.#claim = claim;
    this.data = claim.data;
    const fence = { token: claim.zxid, path: claim.lockPath };
    this.#grant = new HeldGrant(SessionGuard.of(client), fence, () => this.#giveBack());
  }

  /** The znode of the message: its name is unique in the queue. */
  get path(): string {
    return this.#claim.path;
  }

  /** How often the message has been delivered, including this time. Deliveries to kazoo's consumers do not count. */
  get deliveryCount(): number {
    return this.#claim.version;
  }

  /**
   * This signal aborts before another consumer can get the message. That happens when the session could end soon, and when the message is
   * released or acknowledged.
   */
  get signal(): AbortSignal {
    return this.#grant.signal;
  }

  /**
   * Marks the message as done, which removes it from the queue. The call is idempotent.
   * @throws GrantLostError if another consumer may have got the message; ClientClosedError
   */
  async acknowledge(): Promise<void> {
    const { lockPath, path, version } = this.#claim;
    if (!this.#isDone) {
      const isOwn = await this.#apply([ops.delete(path, version), ops.delete(lockPath)]);
      if (!isOwn) {
        await this.release();
        throw new GrantLostError(lockPath, 'session-ended');
      }
      this.#isDone = true;
    }
    await this.release();
  }

  /** Gives the message back, and the next consumer gets it. Does nothing after `acknowledge`. */
  release(): Promise<void> {
    return this.#grant.release();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.release();
  }

  async #giveBack(): Promise<void> {
    const { lockPath, path, version } = this.#claim;
    if (!this.#isDone) await this.#apply([ops.check(path, version), ops.delete(lockPath)]);
  }

  /** Resolves with whether the changes were applied: not if the message or its lock has changed. */
  async #apply(changes: readonly MultiOperation[]): Promise<boolean> {
    for (let isRepeated = false; ; isRepeated = true) {
      try {
        await this.#client.multi(changes);
        return true;
      } catch (error) {
        if (isSessionTrouble(error)) continue;
        if (!(error instanceof MultiError)) throw error;
        if (error.cause instanceof BadVersionError) return false;
        // After a lost reply the message is gone because the changes were applied.
        if (error.cause instanceof NoNodeError) return isRepeated && error.index === 0;
        throw error;
      }
    }
  }
}
