import { LastKnown, markOwnSocket } from '@corral/primitives';
import dns, { type LookupAddress } from 'node:dns';
import http, { type ClientRequest, type IncomingMessage } from 'node:http';
import https from 'node:https';
import { isIP, type LookupFunction, type Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { InvalidPlatformOptionError } from './errors.js';
import type { PlatformClientOptions, TlsFiles } from './options.js';
import { type PlatformTimers, TimeoutError, timersOf } from './timers.js';

const CONNECT_MS_MAX = 5000;
/** The first lookup of a name has a limit of its own, because each name server that is off costs 5 s. */
const LOOKUP_MS_MAX = 30_000;
/**
 * When a server has refused or reset a connection, all its clients connect again at once. A TLS handshake then gets more time, because a
 * client that gave up would only wait at the end of another line, and the server would still work on its first attempt.
 */
const AFTER_BREAK = { forMs: 20_000, handshakeMs: 15_000 };
const KEEPALIVE_MS = 5000;
/** A request with `onLateAnswer` stays open for this long after its timeout. */
const LATE_ANSWER_MS = 8000;
/** The addresses behind a name change over time, so only this many failed ones are remembered. */
const FAILED_MAX = 64;

const ignoreError = (): void => undefined;

export interface Exchange {
  readonly method: string;
  readonly target: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string | undefined;
  readonly isIdempotent: boolean;
  /** The longest silence of the platform, before and during its response. */
  readonly timeoutMs: number;
  /** A shorter limit for the time until the head of the response has arrived. */
  readonly headMs?: number | undefined;
  readonly signal: AbortSignal | undefined;
  readonly isWanted?: (() => boolean) | undefined;
  readonly onLateAnswer?: (() => void) | undefined;
  readonly isBackground?: boolean | undefined;
}

/** The connection failed before a byte of the request was sent. */
export class NotSentError extends Error {}

/** The request was sent, and the platform has been silent for too long. */
export class NoAnswerError extends TimeoutError {}

/** The head of the response has not arrived within `headMs`. */
export class LateHeadError extends TimeoutError {}

type Scheme = 'http' | 'https';
const schemeOf = (url: string): Scheme => (url.startsWith('https:') ? 'https' : 'http');
type TransportOptions = Pick<PlatformClientOptions, 'createConnection' | 'tls'>;

/** Sends one HTTP request to one platform. Redirects are not followed, so the token goes nowhere else. */
export class Transport {
  readonly #options: TransportOptions;
  readonly #timers: PlatformTimers;
  /** A pool is made at its first use, so that a command without TLS does not load it. */
  readonly #pools: Partial<Record<Scheme, http.Agent>> = {};
  /** A name may have an address for each platform. Those that have failed come last, in the order of their failures. */
  readonly #failed = new Set<string>();
  readonly #addresses: LastKnown<LookupAddress>;
  #lastAddress: string | undefined;
  #brokenAtMs = -Infinity;

  constructor(options: TransportOptions, timers: PlatformTimers) {
    this.#options = options;
    this.#timers = timers;
    this.#addresses = new LastKnown({
      lookUp: (name, done) => dns.lookup(name, { all: true, hints: dns.ADDRCONFIG }, done),
      after: (ms, run) => void timersOf({ isBackground: true }, timers).setTimeout(run, ms),
    });
  }

  /** Resolves when the head of the response has arrived. A name stands for all its addresses, so a failure that sent nothing tries the next. */
  async send(url: string, exchange: Exchange): Promise<IncomingMessage> {
    for (let triedCount = 1; ; triedCount += 1) {
      let address: string | undefined;
      try {
        return await this.#sendOnce(url, exchange, (reached) => (this.#lastAddress = address = reached));
      } catch (error) {
        // Node.js itself has tried every address if none has accepted the connection.
        if (address === undefined || exchange.signal?.aborted === true) throw error;
        this.putLast(address);
        if (!(error instanceof NotSentError) || triedCount >= this.addressCountOf(url)) throw error;
      }
    }
  }

  /** The number of addresses behind a URL, as of its last lookup. */
  addressCountOf(url: string): number {
    return this.#addresses.countOf(new URL(url).hostname);
  }

  /** The current files of TLS. */
  tls(): TlsFiles | undefined {
    const { tls } = this.#options;
    return typeof tls === 'function' ? tls() : tls;
  }

  /** Returns the options with which a request uses the pool of connections to a URL. */
  poolOptions(url: string): object {
    return { ...this.tls(), agent: this.#pool(schemeOf(url)) };
  }

  /**
   * Opens a connection that does not keep the process alive, after an earlier one has broken. A failure is the result and not a rejection,
   * because it is the usual outcome during an outage.
   */
  dial(url: string, timeoutMs: number): Promise<Error | Socket> {
    const { hostname, port } = new URL(url);
    const scheme = schemeOf(url);
    const host = hostname.replace(/^\[|\]$/g, '');
    const tls = scheme === 'https' ? { ...this.tls(), servername: isIP(host) === 0 ? host : undefined } : undefined;
    const options = { ...tls, host, port: Number(port) || (tls ? 443 : 80), lookup: this.#lookup, noDelay: true };
    const timers = timersOf({ isBackground: true }, this.#timers);
    const isOwn = this.#options.createConnection === undefined;
    return new Promise((resolve) => {
      let timer: unknown;
      const fail = (cause: NodeJS.ErrnoException): void => {
        timers.clearTimeout(timer);
        resolve(
          cause instanceof TimeoutError ? cause : new NotSentError(cause.message.trim() || cause.code, { cause }),
        );
      };
      const socket = this.#pool(scheme).createConnection(options, (error) => error && fail(error)) as
        Socket | undefined;
      if (socket === undefined) return;
      const limit = (ms: number): void => {
        timers.clearTimeout(timer);
        timer = timers.setTimeout(() => socket.destroy(new TimeoutError(`no connection within ${ms} ms`)), ms);
      };
      const connected = (): void => {
        timers.clearTimeout(timer);
        resolve(socket);
      };
      limit(Math.min(CONNECT_MS_MAX, timeoutMs));
      socket.unref().on('error', fail);
      if (!isOwn && !socket.connecting) connected();
      else if (!isOwn || tls === undefined) socket.once('connect', connected);
      else socket.once('connect', () => limit(AFTER_BREAK.handshakeMs)).once('secureConnect', connected);
    });
  }

  /** Makes an address the last that is tried for its name. */
  putLast(address: string): void {
    this.#failed.delete(address);
    this.#failed.add(address);
    if (this.#failed.size > FAILED_MAX) this.#failed.delete([...this.#failed][0]!);
  }

  #sendOnce(
    url: string,
    exchange: Exchange,
    onAddress: (address: string | undefined) => void,
  ): Promise<IncomingMessage> {
    const { body, headers, headMs, isIdempotent, method, onLateAnswer, signal, target, timeoutMs } = exchange;
    const { createConnection } = this.#options;
    const tls = this.tls();
    const timers = timersOf(exchange, this.#timers);
    const scheme = schemeOf(url);
    // A request that must not be repeated gets a new connection. A server may close an idle one just as it is reused, which would leave the
    // outcome unknown.
    const agent = isIdempotent ? this.#pool(scheme) : this.#agent(scheme, false);
    return new Promise((resolve, reject) => {
      const request = openOutsideTraces(target, () =>
        ({ http, https })[scheme].request(url + target, { ...tls, agent, method, headers, signal }),
      );
      let response: IncomingMessage | undefined;
      let isConnected = false;
      const giveUp = (error: Error): void => void (response ?? request).destroy(error);
      let connecting: unknown;
      const limitConnecting = (ms = Math.min(CONNECT_MS_MAX, timeoutMs), what = 'connection'): void => {
        if (connecting !== undefined) timers.clearTimeout(connecting);
        connecting = timers.setTimeout(() => giveUp(new TimeoutError(`no ${what} within ${ms} ms`)), ms);
      };
      limitConnecting();
      if (headMs !== undefined) {
        const late = timers.setTimeout(() => giveUp(new LateHeadError(`no answer within ${headMs} ms`)), headMs);
        const cancel = (): void => timers.clearTimeout(late);
        request.once('response', cancel).once('close', cancel);
      }
      request.once('socket', (socket) => {
        // An abort just as a response ends destroys the socket when Node.js has no listener on it, which would end the process.
        if (!socket.listeners('error').includes(ignoreError)) socket.on('error', ignoreError);
        if (exchange.isBackground === true) socket.unref();
        const connected = (): void => {
          isConnected = true;
          timers.clearTimeout(connecting);
          // TCP keepalive detects a vanished host during a long wait.
          socket.setKeepAlive(true, KEEPALIVE_MS);
          onSilence(timers, request, socket, timeoutMs, () => {
            const error = new NoAnswerError(`no answer within ${timeoutMs} ms`);
            if (onLateAnswer === undefined || response !== undefined) return giveUp(error);
            awaitLateAnswer(timers, request, onLateAnswer);
            reject(error);
          });
        };
        const accepted = (): void => {
          onAddress(socket.remoteAddress);
          if (timers.nowMs() <= this.#brokenAtMs + AFTER_BREAK.forMs) limitConnecting(AFTER_BREAK.handshakeMs);
        };
        if (socket.connecting) socket.once('connect', accepted);
        else onAddress(socket.remoteAddress);
        const isOwn = createConnection === undefined;
        if (isOwn && socket.connecting && isIP(request.host) === 0) {
          limitConnecting(LOOKUP_MS_MAX, 'answer from a name server');
          socket.once('lookup', () => limitConnecting());
        }
        if (request.reusedSocket || !(isOwn || socket.connecting)) connected();
        else socket.once(isOwn && scheme === 'https' ? 'secureConnect' : 'connect', connected);
      });
      request.once('response', (head) => resolve((response = head)));
      request.on('error', (cause: NodeJS.ErrnoException) => {
        timers.clearTimeout(connecting);
        if (cause.code === 'ECONNREFUSED' || cause.code === 'ECONNRESET') this.#brokenAtMs = timers.nowMs();
        // With several addresses for a host name, the error has only a code.
        reject(isConnected ? cause : new NotSentError(cause.message.trim() || cause.code, { cause }));
      });
      request.end(body);
    });
  }

  /** Closes the idle connections. The next requests then use new ones, which a load balancer may give to another platform. */
  closeIdle(): void {
    if (this.#lastAddress !== undefined) this.putLast(this.#lastAddress);
    for (const { freeSockets } of Object.values(this.#pools)) {
      for (const socket of Object.values(freeSockets).flat()) socket?.destroy();
    }
  }

  close(): void {
    for (const agent of Object.values(this.#pools)) agent.destroy();
  }

  readonly #lookup: LookupFunction = (name, options, done) => {
    const answer = (found: LookupAddress[]): void => {
      const failed = [...this.#failed];
      const sorted = found.toSorted((a, b) => failed.indexOf(a.address) - failed.indexOf(b.address));
      if (options.all === true) done(null, sorted);
      else done(null, sorted[0]!.address, sorted[0]!.family);
    };
    this.#addresses.addressesOf(name, (error, found) => (error === null ? answer(found) : done(error, '')));
  };

  #pool(scheme: Scheme): http.Agent {
    return (this.#pools[scheme] ??= this.#agent(scheme, true));
  }

  #agent(scheme: Scheme, keepAlive: boolean): http.Agent {
    const agent = new { http, https }[scheme].Agent({ keepAlive, keepAliveMsecs: KEEPALIVE_MS, lookup: this.#lookup });
    const { createConnection } = this.#options;
    if (createConnection !== undefined) {
      agent.createConnection = ({ host, port }) => asSocket(createConnection({ host: host!, port: Number(port) }));
    }
    const connect = agent.createConnection.bind(agent);
    agent.createConnection = (...args) => markOwnSocket(connect(...args));
    return agent;
  }
}

/** The answer is read and dropped, so that the next request can use its connection. An error page of a proxy does not count. */
function awaitLateAnswer(timers: PlatformTimers, request: ClientRequest, onLateAnswer: () => void): void {
  const timer = timers.setTimeout(() => request.destroy(), LATE_ANSWER_MS);
  request.once('close', () => timers.clearTimeout(timer));
  request.once('response', (response) => {
    if (response.resume().statusCode === 200) onLateAnswer();
  });
}

/** Calls `giveUp` when nothing has arrived for `timeoutMs`, until the exchange ends. The upload of the body counts as activity. */
function onSilence(
  timers: PlatformTimers,
  request: ClientRequest,
  socket: Duplex,
  timeoutMs: number,
  giveUp: () => void,
): void {
  let activeAtMs = timers.nowMs();
  const touch = (): void => void (activeAtMs = timers.nowMs());
  const check = (): void => {
    const leftMs = activeAtMs + timeoutMs - timers.nowMs();
    if (leftMs > 0) timer = timers.setTimeout(check, leftMs);
    else giveUp();
  };
  let timer = timers.setTimeout(check, timeoutMs);
  socket.on('data', touch);
  request.once('finish', touch).once('close', () => {
    timers.clearTimeout(timer);
    socket.off('data', touch);
  });
}

/** Adds the socket methods that a custom stream lacks, because Node's agent calls them on the connections that it keeps. */
function asSocket(stream: Duplex): Duplex {
  for (const name of ['ref', 'unref', 'setKeepAlive', 'setTimeout']) {
    if (!(name in stream)) Object.assign(stream, { [name]: () => stream });
  }
  return stream;
}

/** OpenTelemetry shares its API and these keys through global symbols, so using them needs no dependency. */
const API = Symbol.for('opentelemetry.js.api.1');
const SPAN = Symbol.for('OpenTelemetry Context Key SPAN');
const SUPPRESSED = Symbol.for('OpenTelemetry SDK Context Key SUPPRESS_TRACING');

interface Context {
  getValue(key: symbol): unknown;
  setValue(key: symbol, value: unknown): Context;
}

interface ContextManager {
  active(): Context;
  with<T>(context: Context, run: () => T): T;
}

/** These requests outlive the span in which they may have begun, and a lost race for a role is no error of that span. */
const BACKGROUND =
  /^\/v1\/(?:link$|jobs\/|elections\b|failover\/[^/]+\/(?:leases|candidates)|sharding\/[^/]+\/workers)|heartbeats?(?:\?|$)/;

/** Opens a request, which OpenTelemetry may trace only as a part of a span that the program still has open. */
export function openOutsideTraces<T>(target: string, open: () => T): T {
  const manager = (Reflect.get(globalThis, API) as { readonly context?: ContextManager } | undefined)?.context;
  const active = manager?.active();
  const span = active?.getValue(SPAN) as { isRecording?(): boolean } | undefined;
  if (active === undefined || (span?.isRecording?.() === true && !BACKGROUND.test(target))) return open();
  return manager!.with(active.setValue(SUPPRESSED, true), open);
}

type Value = string | number | boolean | readonly string[] | undefined;

export interface TargetInput {
  readonly path?: Readonly<Record<string, string | number>>;
  readonly query?: Readonly<Record<string, Value>>;
}

/** The path and query of a request. A parameter always stays one segment, so that it cannot select another route. */
export function requestTarget(template: string, { path = {}, query = {} }: TargetInput): string {
  const filled = template.replaceAll(/\{(\w+)\}/g, (_match, name: string) => {
    const value = String(path[name] ?? '');
    if (['', '.', '..'].includes(value)) throw new InvalidPlatformOptionError(name, 'must not be empty, "." or ".."');
    return encodeURIComponent(value);
  });
  const pairs = Object.entries(query).flatMap(([name, value]) =>
    // A list repeats its parameter, because an item may contain a comma.
    [value ?? []].flat().map((item) => `${name}=${encodeURIComponent(String(item))}`),
  );
  return pairs.length === 0 ? filled : `${filled}?${pairs.join('&')}`;
}
