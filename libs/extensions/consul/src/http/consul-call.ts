import { ProblemError } from '@corral/api';
import { invalidField, type RateClass } from '@corral/api/internal';
import { hostIn } from '@corral/registry/internal';
import { ANONYMOUS, authorize, type Caller, type Requester } from '@corral/serving';
import type { Subject } from '@corral/serving/rules';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { isIP, type Socket } from 'node:net';
import type { Answer } from './answer.js';

const NO_QUERY = new URLSearchParams();
const NO_BYTES = Buffer.alloc(0);
/** The answers whose bytes have already been counted as unread on some connection. Sending the same bytes again takes no more memory. */
const charged = new WeakSet<Answer>();

/** The rate class of a route, or `open` if it requires no token. */
export type Admission = RateClass | 'open';

/** The caller has closed its connection. */
export class WatcherGoneError extends Error {
  override readonly name = 'WatcherGoneError';
}

/** The limits and helpers that the Consul port shares with the platform's own HTTP port. */
export interface HttpTransport {
  readonly streams: {
    readonly isStopping: boolean;
    enter(call: Requester, onAbort?: (reason: Error) => void): AbortController & { leave(): void };
  };
  /** Counts the bytes that callers have yet to read, in answers of at least `countedBytesMin`. */
  readonly unread: Record<'read' | 'written', (socket: Socket, bytes: number) => void>;
  readonly countedBytesMin: number;
  /** Ends a response with a body that is large enough to be sent in slices, and returns whether it was. */
  readonly endShared: (response: ServerResponse, socket: Socket, body: Buffer) => boolean;
  readonly answers: { admits(socket: Socket, response: ServerResponse): boolean };
  readonly edge: { checkBrowser(request: { method: string; headers: IncomingMessage['headers'] }): void };
  readonly trustedProxies: { has(address: string): boolean } | undefined;
  readonly isCompressed: (body: Buffer, accepted: string | undefined) => boolean;
  readonly compressedBody: (body: Buffer) => Promise<Buffer>;
}

/** What a route requires of its calls. */
export interface RoutePolicy {
  /** A path that ends with a slash is followed by a name, which may contain slashes itself. */
  readonly path: string;
  readonly admission: Admission;
  /** `ConsulCall.authorize` requires this role. */
  readonly role: 'reader' | 'writer';
}

/** One request to the Consul port. */
export class ConsulCall {
  caller: Caller = ANONYMOUS;
  subject: Subject | undefined;
  /** The name that the caller has given its host, if any. */
  nodeName: string | undefined;
  /** The decoded end of the path: a service, an id or a key. */
  name = '';
  /** The body stays as it was sent, because the value of a key may be binary. */
  bytes: Buffer = NO_BYTES;
  /** The policy is absent until the request has been routed, and stays absent if no route matches. */
  route: RoutePolicy | undefined;
  /** Consul's clients do not know `Retry-After`, so they are not slowed down for ignoring it. */
  readonly patienceMs = 0;
  /** The kind of problem that the call was answered with, if any. */
  problem: string | undefined;
  readonly address: string;
  /** The path excludes the query, which may hold a token. */
  readonly path: string;
  readonly query: URLSearchParams;

  constructor(
    readonly request: IncomingMessage,
    readonly response: ServerResponse,
    private readonly http: HttpTransport,
  ) {
    const { url = '/' } = request;
    const mark = url.indexOf('?');
    this.path = mark < 0 ? url : url.slice(0, mark);
    this.query = mark < 0 ? NO_QUERY : new URLSearchParams(url.slice(mark + 1));
    this.address = callerAddressOf(request, http.trustedProxies);
  }

  get connection(): object {
    return this.request.socket;
  }

  get socket(): Socket {
    return this.request.socket;
  }

  get isGone(): boolean {
    return this.request.socket.destroyed;
  }

  get body(): string {
    return this.bytes.toString();
  }

  get bodyBytes(): number {
    return this.bytes.length;
  }

  get admission(): Admission {
    return this.route?.admission ?? (this.request.method === 'GET' ? 'reads' : 'writes');
  }

  /** The route as metrics and the audit log name it. */
  get label(): string {
    return `consul:${this.route?.path ?? 'none'}`;
  }

  describe(): { port: 'http'; operation: string; path: string; problem: string | undefined } {
    const { label, name, path, problem, request, subject } = this;
    const about = name === '' && subject?.kind === 'service' ? `${path}/${subject.service}` : path;
    return { port: 'http', operation: `${request.method} ${label}`, path: about, problem };
  }

  /**
   * Requires the role of the route. The handler calls it, because the subject is named only in a body, a key or a registration. @throws
   * ProblemError
   */
  authorize(subject: Subject): void {
    authorize(this.caller, this.route!.role, subject);
  }

  /** The caller's host, within which its ids are unique. */
  get node(): string {
    return this.nodeName ?? this.address;
  }

  /** Reads a boolean parameter of the query. A parameter without a value is true. @throws ProblemError */
  flag(name: string): boolean {
    const value = this.query.get(name);
    if (value === null || /^(?:0|f|false)$/i.test(value)) return false;
    if (/^(?:|1|t|true)$/i.test(value)) return true;
    throw invalidField(name, 'must be true or false');
  }

  /** @throws ProblemError */
  json(): unknown {
    try {
      return JSON.parse(this.body);
    } catch (cause) {
      throw new ProblemError('malformed-request', `the body is not JSON: ${(cause as Error).message}`, { cause });
    }
  }

  checkConnected(): void {
    const { destroyed, readableEnded } = this.request.socket;
    if (destroyed || readableEnded || this.response.writableEnded) throw new WatcherGoneError();
  }

  async whileConnected<T>(work: (signal: AbortSignal) => Promise<T>): Promise<T> {
    const stream = this.http.streams.enter(this);
    this.response.once('close', () => stream.abort(new WatcherGoneError()));
    return work(stream.signal).finally(() => stream.leave());
  }

  /** Sends an answer. `headers` alternates names and values, and this method appends to it. */
  send(answer: Answer, headers: string[] = []): void {
    const { body, type } = answer;
    // Without `nosniff`, a browser could take a raw value or an echoed name for a page.
    if (type?.startsWith('text/') === true) headers.push('X-Content-Type-Options', 'nosniff');
    if (type === 'text/plain') headers.push('Content-Security-Policy', 'sandbox');
    if (type !== undefined) headers.push('Content-Type', type);
    if (this.http.streams.isStopping) headers.push('Connection', 'close');
    if (!this.http.isCompressed(body, this.request.headers['accept-encoding'])) return this.#end(answer, headers, body);
    headers.push('Content-Encoding', 'gzip', 'Vary', 'Accept-Encoding');
    this.http.compressedBody(body).then(
      (bytes) => this.#end(answer, headers, bytes),
      () => this.response.destroy(),
    );
  }

  #end(answer: Answer, headers: string[], body: Buffer): void {
    const { request, response } = this;
    const { countedBytesMin, unread } = this.http;
    const { socket } = request;
    if (socket.destroyed) return;
    headers.push('Content-Length', String(body.length));
    response.writeHead(answer.status, headers);
    if (this.http.endShared(response, socket, body)) return;
    if (body.length >= countedBytesMin && !charged.has(answer)) {
      charged.add(answer);
      unread.written(socket, body.length);
      response.on('close', () => unread.read(socket, body.length));
    }
    response.end(body.length === 0 ? undefined : body);
  }
}

const plain = (address: string): string => address.replace(/^::ffff:/i, '');

/**
 * Returns the address of a request's caller. Each proxy appends the address of its own peer to `X-Forwarded-For`, and the caller may have
 * written anything before that. So the list is read from its end, and only for as long as its entries come from trusted proxies.
 */
function callerAddressOf({ headers, socket }: IncomingMessage, proxies: Pick<Set<string>, 'has'> | undefined): string {
  let address = plain(socket.remoteAddress ?? '');
  const forwarded = proxies && (headers['x-forwarded-for'] as string | undefined);
  for (const entry of forwarded?.split(',').reverse() ?? []) {
    // Some proxies add the port.
    const next = plain(isIP(entry.trim()) === 0 ? hostIn(entry.trim())! : entry.trim());
    if (isIP(address) === 0 || !proxies!.has(address) || isIP(next) === 0) break;
    address = next;
  }
  return address;
}
