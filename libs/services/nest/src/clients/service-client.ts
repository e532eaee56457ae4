import { systemTimers, type Timers } from '@corral/client';
import { messageOf } from '@corral/primitives';
import { type InstancePool, isServing, NoInstanceError } from '@corral/registry';
import { currentLane, currentVisit, MISDIRECTED, runInVisit } from '@corral/registry/internal';
import { onAbort } from '@corral/timing';
import type { OnApplicationShutdown } from '@nestjs/common';
import { EventEmitter } from 'node:events';
import { distinctUntilChanged, type Observable, ReplaySubject } from 'rxjs';
import { ActivePool } from '../failover/active-pool.js';
import { ClientProxyBase } from '../microservices/client-proxy-base.js';
import { packetInLane } from '../microservices/message-lanes.js';
import { statusOfRpcError } from '../microservices/rpc-errors.js';
import type { ReadPacket, WritePacket } from '../microservices/types.js';
import { log } from '../nest-logging.js';
import type { ServiceClientSettings } from './check-client-settings.js';
import { ServiceUnreachableError } from './client-errors.js';
import type { InstanceAddress, InstanceLink } from './instance-links.js';
import { LightController } from './light-controller.js';
import { type Exchange, type LinkCall, ServiceCaller } from './service-caller.js';
import type { ServicePool } from './service-pool.js';
import { createTcpLink } from './tcp-link.js';

/** What the module and tests may change about a client. */
export interface ServiceClientParts {
  /** Whether the pool stays open until the application shuts down, so that the client can be used again after `close()`. */
  readonly keepsPool?: boolean;
  readonly makeLink?: (where: InstanceAddress) => InstanceLink;
  readonly timers?: Timers;
}

/**
 * A `ClientProxy` that sends each message over the TCP transport of NestJS to an instance from the registry, chosen by the strategy of the pool.
 *
 * A message is retried on another instance only if no connection could be made. A message that was sent is never sent again: only the
 * caller knows whether it is idempotent. Connections to instances that left are closed after their last answer.
 *
 * - `status` is `connected` while an instance is serving, unless the last message has reached none. It begins with the first `connect()`
 *   or message.
 * - `on` listens to the sockets of all instances, each of which is opened by its first message. `unwrap` returns the pool, because there
 *   is no single socket.
 * - `CorralModule.forActive([{ provide: 'orders', group: 'orders' }])` provides a `ClientProxy` for the active candidate. Messages and events wait
 *   while there is none, and are repeated after an `RpcException` with `status: 421`. With a `connect` function it provides an `ActiveConnection` of any kind.
 * - `route: (message) => message.customerId` in `forClients` sends each message to the owner of its key. Messages wait during a hand-off,
 *   then fail with `NoShardOwnerError` after `timeoutMs`, or 5 s. A message already in flight may reach the previous owner.
 *
 * @example
 * ```ts
 * import { ServiceClient } from '@corral/nest';
 * import { Inject, Injectable } from '@nestjs/common';
 *
 * @Injectable()
 * class Products {
 *   // Provided by CorralModule.forClients([{ provide: 'catalog', service: 'catalog' }]).
 *   constructor(@Inject('catalog') private readonly catalog: ServiceClient) {}
 *
 *   find(id: string) {
 *     return this.catalog.send('product', { id });
 *   }
 * }
 * ```
 */
export class ServiceClient extends ClientProxyBase implements OnApplicationShutdown {
  readonly #pool: ServicePool;
  readonly #settings: ServiceClientSettings;
  readonly #caller: ServiceCaller<InstanceLink>;
  readonly #status: ClientStatus;
  readonly #keepsPool: boolean;
  readonly #stopWatchingPool: () => void;
  readonly #activeEvents: ActiveEvents;
  #events = new EventEmitter();

  /** @throws InvalidOptionError */
  constructor(
    service: string,
    pool: ServicePool,
    settings: ServiceClientSettings = {},
    parts: ServiceClientParts = {},
  ) {
    super();
    this.#pool = pool;
    this.#settings = settings;
    this.#keepsPool = parts.keepsPool === true;
    this.#status = new ClientStatus(pool);
    this.#activeEvents = new ActiveEvents(parts.timers ?? systemTimers, this.#call.bind(this));
    this.#caller = new ServiceCaller(service, pool, settings, {
      protocol: 'tcp',
      makeLink: parts.makeLink ?? ((where) => createTcpLink(where, settings.tcp ?? {}, this.#events)),
      timers: parts.timers,
    });
    this.#stopWatchingPool = pool.onChange(() => {
      this.#caller.poolChanged();
      this.#status.poolChanged();
    });
  }

  /** Emits `connected` and `disconnected`, as Nest's TCP client does. */
  override get status(): Observable<string> {
    return this.#status.changes;
  }

  /** Adds a listener for an event of the sockets, such as `error` or `close`, until `close()` is called. */
  override on(event: PropertyKey, listener: (...args: never[]) => unknown): void {
    this.#events.on(String(event), listener as (...args: unknown[]) => void);
  }

  /** Resolves when the instances are known. Connections are made when they are needed. @throws InstancesUnknownError */
  async connect(): Promise<void> {
    await this.#caller.ready();
    this.#status.open();
  }

  /** Closes all connections at once. A client of the module connects again with its next message; one that was created with `new` closes its pool. */
  close(): void {
    if (!this.#keepsPool) this.#closePool();
    this.#caller.closeLinks();
    this.#status.close();
    // The closing sockets keep the old emitter, so the existing listeners still receive their last events.
    this.#events = new EventEmitter();
  }

  onApplicationShutdown(): void {
    if (this.#keepsPool) this.#closePool();
    this.close();
  }

  /** The underlying instance pool. */
  unwrap<T = ServicePool>(): T {
    return this.#pool as T;
  }

  protected publish(given: ReadPacket, deliver: (packet: WritePacket) => void): () => void {
    const packet = packetInLane(given, currentLane());
    const visit = currentVisit();
    const abandoned = new LightController();
    let isOver = false;
    const exchange: Exchange<InstanceLink, WritePacket> = (link, signal, onAnswer) =>
      new Promise((resolve, reject) => {
        const stopListening = link.request(packet, (answer) => {
          const err: unknown = answer.err;
          // A service's error arrives as JSON. An `Error` object was created here, because the connection was lost.
          if (err instanceof Error) return reject(err);
          if (answer.isDisposed === true) return resolve({ value: answer, status: err ? statusOfRpcError(err) : 200 });
          onAnswer();
          runInVisit(visit, () => deliver(answer));
        });
        onAbort(signal, stopListening);
      });
    void this.#call(packet, exchange, { signal: abandoned.signal })
      .catch((err: unknown): WritePacket => ({ err, isDisposed: true }))
      .then((last) => {
        isOver = true;
        if (!abandoned.signal.aborted) deliver(last);
      });
    return () => void (isOver || abandoned.abort());
  }

  protected dispatchEvent<T>(given: ReadPacket): Promise<T> {
    const packet = packetInLane(given, currentLane());
    if (this.#pool instanceof ActivePool) return this.#activeEvents.emit(packet) as Promise<T>;
    return this.#call(packet, (link) => link.event(packet).then(() => ({ value: undefined as T, status: 200 })));
  }

  async #call<T>(
    { data, pattern }: ReadPacket,
    exchange: Exchange<InstanceLink, T>,
    { signal, waitedMs }: LinkCall = {},
  ): Promise<T> {
    const { keyOf, timeoutMs: silenceMs } = this.#settings;
    const reached: typeof exchange = (...args) => {
      this.#status.setReachable(true);
      return exchange(...args);
    };
    try {
      return await this.#caller.call(reached, { key: keyOf?.(pattern, data), signal, silenceMs, waitedMs });
    } catch (error) {
      const isUnreached = error instanceof NoInstanceError || error instanceof ServiceUnreachableError;
      // A crashed preview says nothing about the service that other requests get.
      if (isUnreached && currentVisit() === undefined) this.#status.setReachable(false);
      throw error;
    }
  }

  #closePool(): void {
    this.#stopWatchingPool();
    this.#pool.close();
  }
}

/** The values of Nest's `TcpStatus`. */
type Status = 'connected' | 'disconnected';

/**
 * Tells whether a client can reach its service. Connections to single instances come and go with each deployment, so the status does not
 * follow them. The status is `connected` while an instance is serving, unless the last message could reach no instance.
 */
class ClientStatus {
  readonly #pool: Pick<InstancePool, 'instances'>;
  readonly #values = new ReplaySubject<Status>(1);
  /** Like Nest's clients, this one has no status before its first `connect()`, and stays `disconnected` after `close()`. */
  #isOpen = false;
  #isUnreachable = false;

  constructor(pool: Pick<InstancePool, 'instances'>) {
    this.#pool = pool;
  }

  get changes(): Observable<Status> {
    return this.#values.pipe(distinctUntilChanged());
  }

  open(): void {
    if (this.#isOpen) return;
    this.#isOpen = true;
    this.poolChanged();
  }

  /** Clears the last failure to connect, because the change may have added a reachable instance. */
  poolChanged(): void {
    this.#isUnreachable = false;
    this.#publish();
  }

  setReachable(isReachable: boolean): void {
    if (this.#isUnreachable === !isReachable) return;
    this.#isUnreachable = !isReachable;
    this.#publish();
  }

  close(): void {
    if (this.#isOpen) this.#values.next('disconnected');
    this.#isOpen = false;
  }

  #publish(): void {
    if (!this.#isOpen) return;
    this.#values.next(!this.#isUnreachable && this.#pool.instances.some(isServing) ? 'connected' : 'disconnected');
  }
}

/** A replica that is not active refuses at once. After this time, the handler is at work, or the server sends no receipts. */
const RECEIPT_MS_MAX = 5000;

type CallActive = (packet: ReadPacket, exchange: Exchange<InstanceLink, void>, call: LinkCall) => Promise<void>;

/** Sends events to an active in their order, as one connection would. Only after a refusal does an event wait for the handlers before it. */
class ActiveEvents {
  /** These settle when all earlier events have been sent, and when all have been taken or given up. */
  #sent: Promise<unknown> = Promise.resolve();
  #taken: Promise<unknown> = Promise.resolve();
  #refusedCount = 0;

  constructor(
    private readonly timers: Timers,
    private readonly call: CallActive,
  ) {}

  /** Resolves when the event is sent, because nobody waits for its handler. The call goes on in the background until the receipt comes. */
  emit(packet: ReadPacket): Promise<void> {
    const earlier = this.#taken;
    const sent = new Promise<void>((resolve, reject) => {
      this.#taken = this.#deliver(packet, earlier, resolve)
        .catch(reject)
        .then(() => earlier);
    });
    this.#sent = sent.catch(() => undefined);
    return sent;
  }

  async #deliver(packet: ReadPacket, earlier: Promise<unknown>, onSent: () => void): Promise<void> {
    const sinceMs = this.timers.nowMs();
    let isRefused = false;
    const send = (statusIfRefused: number): Promise<void> => {
      const exchange: Exchange<InstanceLink, void> = async (link) => {
        isRefused = await isRefusedBy(link, packet, onSent);
        return { value: undefined, status: isRefused ? statusIfRefused : 200 };
      };
      return this.call(packet, exchange, { waitedMs: this.timers.nowMs() - sinceMs });
    };
    await this.#sent;
    if (this.#refusedCount > 0) await earlier;
    // The call must not repeat the event by itself before the earlier ones are taken.
    await send(200);
    if (!isRefused) return;
    this.#refusedCount += 1;
    await earlier;
    const error = await send(MISDIRECTED).then(() => 'the active has kept refusing it', messageOf);
    this.#refusedCount -= 1;
    if (isRefused) log('error', 'no active has taken an event', { pattern: packet.pattern, error });
  }
}

async function isRefusedBy(link: InstanceLink, packet: ReadPacket, onSent: () => void): Promise<boolean> {
  let onReceipt: (receipt: WritePacket) => void = () => undefined;
  const receipt = new Promise<WritePacket>((received) => (onReceipt = received));
  const forget = await link.eventWithReceipt(packet, onReceipt);
  onSent();
  const timer = setTimeout(onReceipt, RECEIPT_MS_MAX, {}).unref();
  const err: unknown = (await receipt).err;
  clearTimeout(timer);
  forget();
  return statusOfRpcError(err) === MISDIRECTED;
}
