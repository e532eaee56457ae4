import { type ConnectResponse, OpCode, type SetWatchesRequest } from '@corral/model';
import { formatHost, formatSessionId } from '@corral/primitives';
import type { Timers } from '@corral/timing';
import {
  ClientClosedError,
  SessionExpiredError,
  TooManyRequestsError,
  type UnreachedServer,
} from '../errors/connection-errors.js';
import { closeSession } from '../operations/operations.js';
import type { ClientSettings } from '../options.js';
import type { HostAddress } from '../ports/transport.js';
import { RequestPipeline } from '../requests/request-pipeline.js';
import { Request } from '../requests/request.js';
import { ClientWatches } from '../watches/client-watches.js';
import { ConnectionStates, isConnected } from './connection-state.js';
import type { AuthInfo } from './credentials.js';
import { Dialer } from './dialer.js';
import { ReadWriteSearch } from './read-write-search.js';
import { type ReplyHandlers, routeReply, skipReply } from './route-reply.js';
import { ServerCapabilities } from './server-capabilities.js';
import type { ServerConnection } from './server-connection.js';
import { SessionRestore } from './session-restore.js';
import { Session } from './session.js';

/** The client closes without the server's answer after this time. */
const CLOSE_TIMEOUT_MS = 2000;

/**
 * Keeps a session alive over any number of connections. Each event (a connection, a reply, a timer) causes one step, which runs to completion.
 *
 * Phases: `idle` until the first call; `waiting` for the next attempt; `connecting` until the handshake is answered; `retiring` while a session
 * is closed that the client has given up; `restoring` while credentials and watches are sent; `ready` for requests; `closed`.
 */
export class SessionDriver {
  readonly settings: ClientSettings;
  readonly session = new Session();
  readonly states: ConnectionStates;
  readonly watches: ClientWatches;
  readonly #dialer: Dialer;
  readonly #capabilities: ServerCapabilities;
  readonly #restore: SessionRestore;
  readonly #deadline: Deadline;
  readonly #pipeline: RequestPipeline;
  readonly #replyHandlers: ReplyHandlers;
  readonly #search: ReadWriteSearch;
  readonly #closing = new Closing();
  /** The time of the last reply on the connection that was lost most recently. */
  lostContactAtMs = -Infinity;
  /** Whether that connection had been silent for most of a session timeout. */
  wasOutOfTouch = false;
  #phase: 'idle' | 'waiting' | 'connecting' | 'retiring' | 'restoring' | 'ready' | 'closed' = 'idle';
  #connection: ServerConnection | undefined;

  constructor(settings: ClientSettings) {
    this.settings = settings;
    this.states = new ConnectionStates(settings.logger);
    this.watches = new ClientWatches(settings.servers.chroot, settings.watchesMax, settings.logger);
    this.#dialer = new Dialer(settings);
    this.#capabilities = new ServerCapabilities(this.#dialer);
    this.#deadline = new Deadline(settings.timers);
    this.#search = new ReadWriteSearch(settings, (address) => this.#moveTo(address));
    this.#restore = new SessionRestore(settings.auth, {
      restored: () => this.#becomeReady(),
      rejected: (what, error) => this.#dropConnection(`server rejected ${what}: ${error.message}`),
      failed: (error) => this.#giveUp(error),
      lacksSetWatches2: () => this.#serverLacks(OpCode.setWatches2),
    });
    this.#pipeline = new RequestPipeline(settings, {
      answered: (zxid) => this.session.saw(zxid),
      knows: (type) => this.#capabilities.answered(type),
      watchSet: (kind, registration) => this.watches.oneShot.add(kind, registration.path, registration.watcher),
      needsWatch: (registration) => this.watches.needsWatch(registration),
      refusedAsUnknown: (type) => this.#serverLacks(type),
    });
    this.#replyHandlers = { pipeline: this.#pipeline, restore: this.#restore, watches: this.watches };
  }

  /** Begins to connect; later calls do nothing. */
  start(): void {
    if (this.#phase === 'idle') this.#scheduleAttempt(false);
  }

  get closedError(): Error {
    return this.#closing.errorFor('request');
  }

  get isReady(): boolean {
    return this.#phase === 'ready';
  }

  /** All servers while there is no connection, and none while there is one. */
  get unreached(): UnreachedServer[] {
    return isConnected(this.states.current) ? [] : this.#dialer.unreached;
  }

  /** Whether the current server, or the last one, is known to lack the operation. */
  lacks(type: OpCode): boolean {
    return this.#capabilities.lacks(type);
  }

  /** Returns the error with which a new request must fail, or `undefined` if requests are accepted. */
  refusal(operation: string): Error | undefined {
    if (this.#closing.isRequested || this.#phase === 'closed') return this.#closing.errorFor(operation);
    const { requestsOutstandingMax } = this.settings;
    return this.#pipeline.size < requestsOutstandingMax ? undefined : new TooManyRequestsError(requestsOutstandingMax);
  }

  /** Queues a request, and begins to connect if need be. */
  enter(request: Request): void {
    this.#pipeline.add(request);
    this.start();
    if (this.isReady) this.#connection?.scheduleFlush();
  }

  /** Sends credentials now and on every later connection. `settle` is called once. */
  authenticate(credential: AuthInfo, settle: (error: Error | undefined) => void): void {
    this.start();
    this.#restore.add(credential, settle);
  }

  /** Takes the text of `/zookeeper/config`. */
  learnMembers(configuration: string): void {
    this.#dialer.learnMembers(configuration);
  }

  /** Moves to another server, if there is one, unless the present one sends anything in time. The returned function ends the wait. */
  expectReplyWithin(timeoutMs: number): () => void {
    const connection = this.#connection;
    if (connection === undefined || !this.isReady || !this.#dialer.hasAlternative) return () => undefined;
    const { timers } = this.settings;
    let isWaiting = true;
    const check = (): void => {
      if (!isWaiting || connection !== this.#connection) return;
      const silentMs = timers.nowMs() - connection.lastHeardMs;
      if (silentMs >= timeoutMs) this.#dropConnection(`no reply for ${Math.round(silentMs)} ms`);
      else timer = checkAfter(Math.ceil(timeoutMs - silentMs));
    };
    // The process may have been stopped for a while, so it reads its sockets first.
    const checkAfter = (delayMs: number): unknown => timers.setTimeout(() => timers.defer(check), delayMs);
    let timer = checkAfter(timeoutMs);
    return () => {
      isWaiting = false;
      timers.clearTimeout(timer);
    };
  }

  /** Ends the session, then the connection. */
  close(): Promise<void> {
    if (this.#closing.isRequested) return this.#closing.done;
    this.#closing.isRequested = true;
    const finish = (): void => this.#finish();
    if (this.#phase === 'ready' || this.#phase === 'restoring') {
      // The client is closed after the reply, and also when the connection breaks before.
      this.enter(new Request({ operation: closeSession, body: undefined, path: undefined }, finish, finish));
      this.#deadline.set(this.settings.timers.nowMs() + CLOSE_TIMEOUT_MS, finish);
    } else finish();
    return this.#closing.done;
  }

  #finish(): void {
    if (this.#phase === 'closed') return;
    this.#phase = 'closed';
    this.#dialer.cancel();
    this.#search.stop();
    this.#deadline.clear();
    this.#connection?.end();
    this.#connection = undefined;
    this.#pipeline.failAll(({ operation }) => this.#closing.errorFor(operation.name));
    this.#restore.close(this.#closing.errorFor('addAuth'));
    this.states.set('closed');
    this.#closing.complete();
  }

  #scheduleAttempt(afterLoss: boolean): void {
    this.#phase = 'waiting';
    this.#dialer.schedule(afterLoss, (address) => this.#attempt(address));
  }

  #attempt(address: HostAddress): void {
    const { readOnly, sessionTimeoutMs } = this.settings;
    this.#phase = 'connecting';
    this.#connection = this.#dialer.dial(address, this.session.handshake(sessionTimeoutMs, readOnly), {
      onSent: (nowMs) => this.session.marks.sent(nowMs, this.session.timeoutMs),
      onHandshake: (response) => this.#handshakeAnswered(response),
      onReply: (xid, zxid, err, reader) => routeReply(this.#replyHandlers, xid, zxid, err, reader),
      onOversizedReply: (xid, zxid, sizeBytes) => skipReply(this.#replyHandlers, xid, zxid, sizeBytes),
      onWritable: () => {
        if (this.#phase === 'ready') this.#pipeline.write(this.#connection!);
      },
      onDown: (reason, isRemoteClose) => this.#down(reason, isRemoteClose),
    });
  }

  #handshakeAnswered(response: ConnectResponse): void {
    const connection = this.#connection!;
    if (response.timeoutMs <= 0) {
      this.#sessionRefused(connection, response);
    } else if (this.session.isRetired) {
      // The client gave this session up while it was disconnected, so it closes the session before it begins a new one.
      this.#phase = 'retiring';
      connection.keepAlive(response.timeoutMs);
      this.#pipeline.writeClose(connection, () => this.#beginAnew(connection));
    } else {
      this.#deadline.clear();
      this.session.granted(response);
      connection.keepAlive(response.timeoutMs);
      this.#beginRestore(connection);
    }
  }

  /** Handles a refused handshake. Either the session has expired, or the server rejects a new one. */
  #sessionRefused(connection: ServerConnection, { readOnly }: ConnectResponse): void {
    // A server without a quorum does not know the sessions of the ensemble.
    const isFinal = this.session.isKnown && (readOnly !== true || this.session.isRetired);
    if (!isFinal) {
      this.#dropConnection('server rejected session');
      return;
    }
    this.#deadline.clear();
    if (!this.session.isRetired) this.#lose('expired');
    this.#beginAnew(connection);
  }

  /** Asks the same server for a new session. */
  #beginAnew(connection: ServerConnection): void {
    if (this.#phase === 'closed') return;
    connection.drop();
    this.#connection = undefined;
    this.session.reset();
    this.#dialer.again();
    this.#scheduleAttempt(true);
  }

  /** Credentials are sent first, then watches, then requests. */
  #beginRestore(connection: ServerConnection): void {
    this.#phase = 'restoring';
    const since = this.#restore.watchesSince(this.session.lastZxid);
    const watches = this.watches.setWatchesOfAll(since, this.#capabilities.hasPersistentWatches);
    if (!this.#restore.begin(connection, watches)) this.#becomeReady();
  }

  /** Sets watches again on the current connection. */
  setWatchesAgain(requests: readonly SetWatchesRequest[]): void {
    const connection = this.#connection;
    if (!this.isReady || connection === undefined) return;
    this.#restore.setWatchesAgain(connection, requests);
  }

  #becomeReady(): void {
    const { session } = this;
    this.#phase = 'ready';
    this.#dialer.worked(this.#connection!.openMs);
    this.settings.logger('info', session.isReadOnly ? 'connected to read-only server' : 'connected to server', {
      server: formatHost(this.#connection!.address),
      session: formatSessionId(session.id),
      timeoutMs: session.timeoutMs,
    });
    if (session.isReadOnly) this.#search.start();
    this.#capabilities.answered(OpCode.setWatches2);
    this.states.set(session.announce());
    this.watches.restored(this.#capabilities.hasPersistentWatches);
    this.#connection?.scheduleFlush();
  }

  /** Closes the client, because further attempts are pointless. */
  #giveUp(cause: Error): void {
    this.settings.logger('error', 'closed client', { cause: cause.message });
    this.#closing.cause = cause;
    this.#finish();
  }

  /**
   * Notes that the server lacks an operation. A server disconnects after an unknown operation, so the replacement is sent on a new
   * connection.
   */
  #serverLacks(type: OpCode): void {
    if (this.#capabilities.markMissing(type)) this.#dropConnection(`server lacks operation ${type}`);
  }

  /** The server may have disconnected because it does not know the operation that was due. */
  #serverDisconnected(): void {
    const due = this.#restore.due ?? this.#pipeline.due;
    if (due !== undefined && this.#capabilities.disconnectedAt(due)) this.#pipeline.refuseDue(due);
  }

  /** Leaves a read-only server for one that accepts writes. */
  #moveTo(address: HostAddress): void {
    this.#dialer.prefer(address);
    this.#dropConnection(`moving to ${formatHost(address)}, which accepts writes`);
  }

  #dropConnection(reason: string): void {
    this.#connection?.drop();
    this.#down(new Error(reason));
  }

  #down(reason: Error, isRemoteClose = false): void {
    const connection = this.#connection;
    if (connection === undefined) return;
    this.#connection = undefined;
    this.#search.stop();
    const wasReady = this.#phase === 'ready';
    const worked = wasReady || this.#phase === 'restoring';
    if (isRemoteClose) this.#serverDisconnected();
    const isNews = worked || !this.#dialer.hasFailed;
    const fault = this.#dialer.failed(reason);
    const facts = { server: formatHost(connection.address), reason: reason.message };
    this.settings.logger(isNews ? 'warn' : 'debug', worked ? 'lost connection' : 'failed to connect', facts);
    this.#restore.connectionLost();
    if (worked) {
      this.lostContactAtMs = connection.lastHeardMs;
      this.wasOutOfTouch = connection.isOutOfTouch;
      // Without a reply for the whole session timeout, the session must be presumed to have expired.
      this.#deadline.set(connection.lastHeardMs + this.session.timeoutMs, () => {
        this.#lose('no reply for the session timeout');
      });
    }
    if (isConnected(this.states.current)) this.states.set('suspended');
    // A read-only server applies no write, and disconnects its clients before it joins a quorum.
    this.#pipeline.connectionLost(reason, !this.session.isReadOnly);
    if (fault !== undefined) this.#giveUp(fault);
    else if (this.#closing.isRequested) this.#finish();
    else if (this.#phase !== 'closed') this.#scheduleAttempt(wasReady);
  }

  #lose(reason: string): void {
    this.settings.logger('warn', 'lost session', { session: formatSessionId(this.session.id), reason });
    this.session.retire(this.settings.readOnly);
    this.#pipeline.failAll(({ operation, path }) => new SessionExpiredError(operation.name, path));
    // The requests above fail before the listeners are called, so that requests from listeners belong to the next session.
    this.states.set('lost');
  }
}

/** How and why a client closes. */
class Closing {
  /** `close()` was called: further requests are rejected. */
  isRequested = false;
  /** Set when the client closed itself. */
  cause: Error | undefined;
  /** Resolves when the client is closed. */
  readonly done: Promise<void>;
  #resolve: () => void = () => undefined;

  constructor() {
    this.done = new Promise((resolve) => (this.#resolve = resolve));
  }

  /** The error of requests that are made after the end. */
  errorFor(operation: string): Error {
    return this.cause ?? new ClientClosedError(operation);
  }

  complete(): void {
    this.#resolve();
  }
}

/**
 * Calls back at a point in time, after everything that has arrived by then is processed: a process that was stopped for a while reads its
 * sockets before it gives anything up.
 */
class Deadline {
  readonly #timers: Timers;
  #timer: unknown;
  /** Discards a callback that was deferred before `clear`. */
  #generation = 0;

  constructor(timers: Timers) {
    this.#timers = timers;
  }

  /** Calls `passed` at `atMs`, unless `clear` or `set` is called before. */
  set(atMs: number, passed: () => void): void {
    this.clear();
    const generation = this.#generation;
    this.#timer = this.#timers.setTimeout(
      () => {
        this.#timers.defer(() => {
          if (generation === this.#generation) passed();
        });
      },
      Math.max(Math.ceil(atMs - this.#timers.nowMs()), 0),
    );
  }

  clear(): void {
    this.#generation += 1;
    this.#timers.clearTimeout(this.#timer);
    this.#timer = undefined;
  }
}
