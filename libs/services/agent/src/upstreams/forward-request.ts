import { messageOf } from '@corral/primitives';
import { NoInstanceError } from '@corral/registry';
import http, { type ClientRequest, type IncomingMessage, type ServerResponse } from 'node:http';
import https from 'node:https';
import { isIP, type Socket } from 'node:net';
import { Readable } from 'node:stream';

export interface Target {
  readonly host: string;
  readonly port: number;
  readonly isTls: boolean;
}

/** The way to the instances of one service, or to the active of one group. */
export interface Route {
  /** Calls `send` with a target, and again with another if no server has acted on the request. */
  call<T>(signal: AbortSignal, send: (target: Target) => Promise<T>): Promise<T>;
  /** Resolves when another active has taken over, or the signal aborts. A service has no such method, because its instances drain. */
  untilReplaced?(signal: AbortSignal): Promise<void>;
  onFailure(error: unknown): void;
}

/** These headers describe one connection. Node.js has already answered `Expect`. */
const HOP_BY_HOP = /^(?:connection|keep-alive|proxy-connection|upgrade|http2-settings|te|trailer|expect)$/i;
const IDEMPOTENT = /^(?:GET|HEAD|OPTIONS|PUT|DELETE)$/;
const EVENT_STREAM = /^text\/event-stream\s*(?:;|$)/i;
/** Servers close idle connections, gunicorn after 2 s. Closing them sooner keeps a request from meeting that, and lets a drain end. */
const IDLE_MS_MAX = 1000;
/** This much of a body is remembered while it streams, so that the request can go to another instance. */
const REPLAY_BYTES_MAX = 1024 * 1024;

/** Passes HTTP requests on, and streams their bodies in both directions. It sets no time limit, because the program has its own. */
export class Forwarder {
  openCount = 0;
  readonly #route: Route;
  readonly #agent = new http.Agent({ keepAlive: true, timeout: IDLE_MS_MAX, noDelay: true });
  readonly #tlsAgent = new https.Agent({ keepAlive: true, timeout: IDLE_MS_MAX, noDelay: true });

  constructor(route: Route) {
    this.#route = route;
  }

  async forward(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const gone = new AbortController();
    const body = new ReplayableBody(request);
    // An EventSource reconnects after a broken connection, but gives up for good after a status of 502 or 503.
    const wantsEvents = request.method === 'GET' && EVENT_STREAM.test(request.headers.accept ?? '');
    let sent: ClientRequest | undefined;
    let replaced: Promise<boolean> | undefined;
    this.openCount += 1;
    response.once('close', () => {
      this.openCount -= 1;
      if (response.writableFinished && request.complete) return;
      gone.abort();
      sent?.destroy();
      // The program may read its answer only when it has sent the whole body. A pipe would pause the body again when its attempt closes.
      request.unpipe().resume();
    });
    const endIfReplaced = (): void => void replaced?.then((isReplaced) => isReplaced && response.destroy());
    const send = async (target: Target): Promise<{ status?: number; headers: object; answer: IncomingMessage }> => {
      sent?.destroy();
      const attempt = (sent = this.#open(target, request, body.isEmpty));
      attempt.once('socket', (socket) => attempt.reusedSocket || keepReadingAfterClose(socket));
      // The watch begins before the answer, because the headers of a stream may wait for its first event.
      if (request.method === 'GET') replaced = this.#isReplacedDuring(attempt);
      if (wantsEvents) endIfReplaced();
      try {
        const answer = await new Promise<IncomingMessage>((resolve, reject) => {
          body.sendTo(attempt.on('response', resolve).on('error', reject));
        });
        // The routing repeats a request after a status of 421, so it must not see one if the body is gone.
        const isFinal = answer.statusCode === 421 && !body.canReplay;
        return { status: isFinal ? undefined : answer.statusCode, headers: answer.rawHeaders, answer };
      } catch (error) {
        // A server may close a kept connection just as it is used again.
        const wasClosed = attempt.reusedSocket && (error as NodeJS.ErrnoException).code === 'ECONNRESET';
        if (wasClosed && IDEMPOTENT.test(request.method!) && body.canReplay && attempt === sent && !gone.signal.aborted)
          return send(target);
        throw error;
      }
    };
    try {
      const { answer } = await this.#route.call(gone.signal, send);
      const isAcceptedEarly =
        (answer.statusCode! < 300 || answer.statusCode === 303) && !body.isEmpty && !sent!.writableFinished;
      relay(answer, response, isAcceptedEarly ? Readable.from(afterUpload(answer, uploadOf(sent!))) : answer);
      // An event stream has no end, and its client reconnects. Any other answer would be lost, so it may finish.
      if (EVENT_STREAM.test(answer.headers['content-type'] ?? '')) endIfReplaced();
    } catch (error) {
      const attempt = sent;
      sent = undefined;
      attempt?.destroy();
      if (gone.signal.aborted) return;
      this.#route.onFailure(error);
      if (wantsEvents) return void response.destroy();
      const status = error instanceof NoInstanceError ? 503 : 502;
      response.writeHead(status, http.STATUS_CODES[status], { 'Content-Type': 'text/plain; charset=utf-8' });
      response.end(`corral run: ${messageOf(error)}\n`);
    }
  }

  close(): void {
    this.#agent.destroy();
    this.#tlsAgent.destroy();
  }

  /** Resolves with whether another active takes over before the attempt has closed. */
  async #isReplacedDuring(attempt: ClientRequest): Promise<boolean> {
    if (this.#route.untilReplaced === undefined) return false;
    const closed = new AbortController();
    attempt.once('close', () => closed.abort());
    await this.#route.untilReplaced(closed.signal);
    return !closed.signal.aborted;
  }

  /** `Host` stays as the program has sent it, so that a redirect leads back through the listener. */
  #open(
    { host, isTls, port }: Target,
    { headers, method, rawHeaders, url }: IncomingMessage,
    isEmpty: boolean,
  ): ClientRequest {
    const passed = endToEnd(rawHeaders);
    // Node.js would otherwise send an empty body in chunks, which many small servers cannot read.
    if (isEmpty && /^P/.test(method!) && headers['content-length'] === undefined) passed.push('Content-Length', '0');
    if (headers.host === undefined) passed.push('Host', '127.0.0.1');
    const options = { host, port, method, path: url, headers: passed as never, maxHeaderSize: REPLAY_BYTES_MAX };
    if (!isTls) return http.request({ ...options, agent: this.#agent });
    return https.request({ ...options, agent: this.#tlsAgent, servername: isIP(host) === 0 ? host : '' });
  }
}

/**
 * A server may refuse an upload, as with 401 or 413, and close the connection without reading it. Node.js would destroy the socket at the
 * next write, and lose the answer that has arrived. If there is no answer, reading reports the end of the connection.
 */
function keepReadingAfterClose(socket: Socket): void {
  type Done = (error?: NodeJS.ErrnoException | null) => void;
  const [write, writev] = [socket._write.bind(socket), socket._writev!.bind(socket)];
  const unlessClosed =
    (done: Done): Done =>
    (error) =>
      done(error?.code === 'EPIPE' || error?.code === 'ECONNRESET' ? null : error);
  socket._write = (chunk, encoding, done) => write(chunk, encoding, unlessClosed(done));
  socket._writev = (chunks, done) => writev(chunks, unlessClosed(done));
}

function endToEnd(rawHeaders: readonly string[], also?: string): string[] {
  const passed: string[] = [];
  for (let i = 0; i < rawHeaders.length; i += 2) {
    const name = rawHeaders[i]!;
    if (!HOP_BY_HOP.test(name) && name.toLowerCase() !== also) passed.push(name, rawHeaders[i + 1]!);
  }
  return passed;
}

/** Resolves when the attempt has sent its whole body, or has closed. */
function uploadOf(attempt: ClientRequest): Promise<void> {
  const { socket } = attempt;
  // Node.js stops passing this event on when the answer is complete, which would stall the body.
  const onDrain = (): void => void attempt.emit('drain');
  socket?.on('drain', onDrain);
  onDrain();
  return new Promise<void>((resolve) => {
    if (attempt.destroyed) resolve();
    attempt.once('finish', resolve).once('close', resolve);
  }).finally(() => socket?.off('drain', onDrain));
}

/** An instance may accept a request before it has read the body. The end of its answer waits, or the program would see a cut upload succeed. */
async function* afterUpload(answer: IncomingMessage, uploaded: Promise<void>): AsyncGenerator<Buffer> {
  for await (const chunk of answer) {
    if (answer.complete) await uploaded;
    yield chunk as Buffer;
  }
  await uploaded;
}

function relay(answer: IncomingMessage, response: ServerResponse, content: Readable): void {
  response.writeHead(answer.statusCode!, answer.statusMessage, endToEnd(answer.rawHeaders, 'transfer-encoding'));
  // The first event of a stream may take long, and the program waits for the headers.
  if (!answer.complete && answer.readableLength === 0) response.flushHeaders();
  // An answer that breaks off must not look complete.
  content.on('error', () => response.destroy()).pipe(response);
}

/** The body of a request, which is read once but may be sent several times. */
class ReplayableBody {
  readonly isEmpty: boolean;
  readonly #source: IncomingMessage;
  readonly #chunks: Buffer[] = [];
  #readBytes = 0;
  #isRecording = false;

  constructor(source: IncomingMessage) {
    const { 'content-length': length = '0', 'transfer-encoding': encoding } = source.headers;
    this.#source = source;
    this.isEmpty = length === '0' && encoding === undefined;
  }

  get canReplay(): boolean {
    return this.#readBytes <= REPLAY_BYTES_MAX;
  }

  /** A request that is not connected takes far less than can be replayed, so a refused connection can always be retried. */
  sendTo(request: ClientRequest): void {
    if (this.isEmpty) return void request.end();
    this.#source.unpipe();
    for (const chunk of this.#chunks) request.write(chunk);
    if (!this.#isRecording) {
      this.#isRecording = true;
      this.#source.on('data', (chunk: Buffer) => {
        this.#readBytes += chunk.length;
        if (this.canReplay) this.#chunks.push(chunk);
      });
    }
    this.#source.pipe(request);
  }
}
