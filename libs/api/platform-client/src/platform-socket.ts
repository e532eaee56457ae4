import type { Socket } from 'node:net';
import type { ClientOptions, WebSocket } from 'ws';
import { type PlatformTimers, TimeoutError } from './timers.js';
import { NoAnswerError, openOutsideTraces } from './transport.js';

/** The codes with which a platform closes a socket whose process should continue at another platform: it stops, or has too many. */
const MOVE_CODES: readonly number[] = [1012, 1013];
/** The code that `ws` reports for a connection that has ended without a closing frame. */
const BROKEN_CODE = 1006;
const SEQUENCE_BYTES = 6;

/** A socket is `refused` if the platform has rejected a frame. A long poll with the same message then gets the reason. */
export type SocketEnding = 'broken' | 'moved' | 'refused';

export interface SocketListener {
  onText(text: string): void;
  /** Called for a binary frame, which repeats the last answer without its events. */
  onRepeat(sequence: number): void;
  /** Called unless this side has closed the socket. */
  onClose(ending: SocketEnding): void;
}

/** Where a socket leads, and what it has authenticated with. */
export interface SocketTarget {
  readonly url: string;
  readonly token: string | undefined;
  readonly certificate: unknown;
}

let loadedClass: typeof WebSocket | undefined;

/** Loads `ws`. A process does this only once it runs, so that neither its start nor a short command pays for it. */
export async function loadSockets(): Promise<void> {
  loadedClass ??= (await import('ws')).WebSocket;
}

/** A WebSocket to one platform. It never keeps the process alive. */
export class PlatformSocket {
  listener: SocketListener | undefined;
  /** The time at which the last bytes have arrived, even if their frame is not complete yet. */
  heardAtMs = -Infinity;
  isClosed = false;
  /** The address that the name in the URL has led to. */
  readonly address: string | undefined;
  readonly #socket: WebSocket;
  readonly #raw: Socket;

  private constructor(
    readonly target: SocketTarget,
    socket: WebSocket,
    raw: Socket,
    timers: PlatformTimers,
  ) {
    this.#socket = socket;
    this.#raw = raw;
    this.address = raw.remoteAddress;
    raw.on('data', () => (this.heardAtMs = timers.nowMs()));
    socket.on('message', (data: Buffer, isBinary) => {
      if (!isBinary) this.listener?.onText(data.toString());
      else if (data.length === SEQUENCE_BYTES) this.listener?.onRepeat(data.readUIntBE(0, SEQUENCE_BYTES));
    });
    socket.on('close', (code) => {
      this.isClosed = true;
      this.listener?.onClose(MOVE_CODES.includes(code) ? 'moved' : code === BROKEN_CODE ? 'broken' : 'refused');
    });
  }

  /**
   * Upgrades a connection, after `loadSockets`. Resolves with `undefined` if the platform or a proxy refuses that.
   * @throws NoAnswerError
   */
  static open(
    target: SocketTarget,
    path: string,
    options: object,
    { timeoutMs, timers }: { readonly timeoutMs: number; readonly timers: PlatformTimers },
  ): Promise<PlatformSocket | undefined> {
    let timer: unknown;
    return new Promise<PlatformSocket | undefined>((resolve, reject) => {
      let raw: Socket;
      const finishRequest: ClientOptions['finishRequest'] = (request) => {
        const giveUp = (): void => void request.destroy(new NoAnswerError(`no answer within ${timeoutMs} ms`));
        timer = timers.setTimeout(giveUp, timeoutMs);
        request.once('socket', (connection) => (raw = connection.unref())).end();
      };
      // An answer has no limit, as that of a long poll has none.
      const fixed = { finishRequest, maxPayload: 0, perMessageDeflate: false };
      const socket = openOutsideTraces(path, () => new loadedClass!(target.url + path, { ...options, ...fixed }));
      socket.once('open', () => resolve(new PlatformSocket(target, socket, raw, timers)));
      socket.on('error', (error) => (error instanceof TimeoutError ? reject(error) : resolve(undefined)));
      // The refusal is read to its end, so that the long poll can use the connection.
      socket.once('unexpected-response', (_request, response) =>
        response.resume().once('close', () => resolve(undefined)),
      );
    }).finally(() => timers.clearTimeout(timer));
  }

  send(text: string): void {
    this.#socket.send(text);
  }

  /** Repeats the last message under a new sequence number. */
  repeat(sequence: number): void {
    const frame = Buffer.allocUnsafe(SEQUENCE_BYTES);
    frame.writeUIntBE(sequence, 0, SEQUENCE_BYTES);
    this.#socket.send(frame);
  }

  /** Hangs up without a closing handshake, whose timer would keep the process alive. */
  close(reason?: Error): void {
    this.listener = undefined;
    this.isClosed = true;
    this.#raw.destroy(reason);
  }
}
