import { connect, isIP, type Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { PROXY_SOCKET } from '../process/splice.js';
import { type MessageReader, type MessageSink, readMessages } from './message-reader.js';
import type { Target } from './route.js';

export interface LinkUser extends MessageSink {
  /** All that has arrived was read. After an upgrade, the socket is paused, and has the bytes that followed the head. */
  onRead(): void;
  onDrain(): void;
  onClose(error: Error): void;
}

/** Servers close idle connections, gunicorn after 2 s. Closing them sooner keeps a request from meeting that, and lets a drain end. */
const IDLE_MS_MAX = 750;
const SWEEP_MS = 250;
/** A server that closes each connection without saying so, as uWSGI does, has usually done it by this time. */
const PROVEN_AFTER_MS = 500;
/** After an instance closes a connection unannounced, idle time proves nothing for this long, because uWSGI can close late. */
const DISTRUST_MS = 10_000;

/** A connection to an instance, which serves one request at a time. */
export class Link {
  readonly socket: Socket;
  user: LinkUser | undefined;
  answerCount = 0;
  idleSinceMs = 0;
  readonly #reader: MessageReader;

  constructor(readonly target: Target) {
    const { host, isTls, port } = target;
    const options = { host, port, servername: isIP(host) === 0 ? host : '' };
    const socket = (this.socket = isTls ? connectTls(options) : connect(options));
    // The program's own keep-alive reaches only the listener. Node.js 20 ignores these two as options of a TLS connection.
    socket.setNoDelay(true).setKeepAlive(true, PROXY_SOCKET.keepAliveInitialDelay);
    let failure: Error | undefined;
    const reader = (this.#reader = readMessages('RESPONSE', {
      onHead: (head) => this.user?.onHead(head) ?? false,
      onBody: (chunk) => this.user?.onBody(chunk),
      onEnd: () => this.user?.onEnd(),
    }));
    const onData = (data: Buffer): void => {
      // Bytes that nobody has asked for would pass for the answer to the next request.
      const rest = this.user === undefined ? new Error('unexpected data') : reader.read(data);
      if (Buffer.isBuffer(rest)) socket.off('data', onData).off('end', onEnd).pause().unshift(rest);
      else if (rest !== undefined) return void socket.destroy(new Error(`the answer is malformed: ${rest.message}`));
      this.user?.onRead();
    };
    const onEnd = (): void => {
      reader.finish();
      socket.destroy();
    };
    keepReadingAfterClose(socket);
    socket.on('data', onData).on('end', onEnd);
    socket.on('drain', () => this.user?.onDrain()).on('error', (error: Error) => (failure = error));
    socket.on('close', () => this.user?.onClose(failure ?? new Error('the instance has closed the connection')));
  }

  /** Whether the connection is open, and nothing has followed the last answer. */
  get isClean(): boolean {
    return this.socket.writable && !this.#reader.isInLine();
  }
}

const keyOf = ({ host, isTls, port }: Target): string => `${isTls} ${host} ${port}`;

/** The idle connections to the instances of a route. */
export class InstanceLinks {
  readonly #idle = new Map<string, Link[]>();
  #sweeper: NodeJS.Timeout | undefined;
  #distrustUntilMs = 0;

  /** A request that cannot be repeated wants a `proven` connection, which is a new one or one that its server has kept before. */
  take(target: Target, wanted: 'any' | 'proven' | 'new'): Link {
    const idle = (wanted !== 'new' && this.#idle.get(keyOf(target))) || [];
    const nowMs = performance.now();
    const provenMs = wanted === 'any' ? Infinity : nowMs < this.#distrustUntilMs ? -Infinity : nowMs - PROVEN_AFTER_MS;
    const index = idle.findLastIndex(
      ({ answerCount, idleSinceMs, socket }) => socket.writable && (answerCount > 1 || idleSinceMs < provenMs),
    );
    return index < 0 ? new Link(target) : idle.splice(index, 1)[0]!;
  }

  giveBack(link: Link): void {
    const key = keyOf(link.target);
    link.user = undefined;
    link.answerCount += 1;
    if (link.answerCount === 1) link.socket.once('close', (hadError) => this.#noteClose(link, hadError));
    link.idleSinceMs = performance.now();
    if (link.socket.isPaused()) link.socket.resume();
    if (this.#idle.get(key)?.push(link) === undefined) this.#idle.set(key, [link]);
    this.#sweeper ??= setInterval(() => this.close(IDLE_MS_MAX), SWEEP_MS).unref();
  }

  /** Closes the connections that have been idle for this long. */
  close(idleMs = 0): void {
    const oldMs = performance.now() - idleMs;
    for (const [key, idle] of this.#idle) {
      while (idle.length > 0 && idle[0]!.idleSinceMs <= oldMs) idle.shift()!.socket.destroy();
      if (idle.length === 0) this.#idle.delete(key);
    }
    if (this.#idle.size > 0) return;
    clearInterval(this.#sweeper);
    this.#sweeper = undefined;
  }

  #noteClose({ answerCount, socket }: Link, hadError: boolean): void {
    const isByServer = hadError || socket.readableEnded;
    if (isByServer && answerCount === 1) this.#distrustUntilMs = performance.now() + DISTRUST_MS;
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
