/**
 * gRPC calls as bare HTTP/2 frames (RFC 9113). A thousand subscribers of a real client library would take more CPU than the server that
 * is measured; this client looks at nothing but where frames begin and calls end.
 */
import type { Socket } from 'node:net';
import { openSocket } from './tcp.js';

/** A call whose fields are all text or bytes. */
export interface GrpcRequest {
  /** `/package.Service/Method` */
  readonly path: string;
  readonly message: Buffer;
}

/** A field of a protobuf message, of type string, bytes or a message, shorter than 16 KiB. */
export function field(number: number, value: string | Buffer): Buffer {
  const bytes = Buffer.from(value);
  const length = bytes.length < 128 ? [bytes.length] : [(bytes.length & 127) | 128, bytes.length >> 7];
  return Buffer.concat([Buffer.from([(number << 3) | 2, ...length]), bytes]);
}

const PREFACE = 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n';
const FRAME = { data: 0, headers: 1, reset: 3, settings: 4, ping: 6, windowUpdate: 8 } as const;
const ACK = 1;
const END_STREAM = 1;
const END_HEADERS = 4;
const HEAD_BYTES = 9;
/** The server may send as much as it likes: this client keeps nothing. */
const WINDOW_BYTES = 2 ** 31 - 1;
const WINDOW_BYTES_DEFAULT = 2 ** 16 - 1;

/** What happens to a call. */
interface Call {
  /** Called with each frame of the answer that holds data. */
  readonly onData: (data: Buffer) => void;
  readonly onEnd: () => void;
  /** Called with each block of headers or trailers, as it was sent. */
  readonly onHeaders?: (block: Buffer) => void;
  /** Called instead of `onEnd` if the server has reset the stream or the connection has closed. */
  readonly onBroken?: () => void;
}

/** One HTTP/2 connection. */
export class GrpcConnection {
  readonly #host: string;
  readonly #socket: Socket;
  readonly #calls = new Map<number, Call>();
  #nextStream = 1;
  #unread: Buffer = Buffer.alloc(0);

  /** `socket` is connected to `host`. */
  constructor(host: string, socket: Socket) {
    this.#host = host;
    this.#socket = socket;
    socket.on('data', (bytes) => this.#read(bytes));
    socket.once('close', () => this.#calls.forEach((call) => call.onBroken?.()));
    const settings = Buffer.alloc(6);
    settings.writeUInt16BE(4);
    settings.writeUInt32BE(WINDOW_BYTES, 2);
    socket.write(Buffer.concat([Buffer.from(PREFACE), frame(FRAME.settings, 0, 0, settings)]));
    socket.write(frame(FRAME.windowUpdate, 0, 0, uint32(WINDOW_BYTES - WINDOW_BYTES_DEFAULT)));
  }

  static async open(host: string): Promise<GrpcConnection> {
    return new GrpcConnection(host, await openSocket(host));
  }

  /** Starts a call with one request. */
  start({ path, message }: GrpcRequest, call: Call): void {
    const stream = this.#newStream(call);
    this.#socket.write(
      Buffer.concat([
        frame(FRAME.headers, END_HEADERS, stream, headerBlock(this.#host, path)),
        frame(FRAME.data, END_STREAM, stream, withLengths([message])),
      ]),
    );
  }

  /** Starts a call whose requests are sent later. @returns the number of its stream */
  openStream(path: string, call: Call, metadata: Readonly<Record<string, string>> = {}): number {
    const stream = this.#newStream(call);
    this.#socket.write(frame(FRAME.headers, END_HEADERS, stream, headerBlock(this.#host, path, metadata)));
    return stream;
  }

  /** Sends requests of less than 16 KiB in all. This client ignores the server's window, so at most 64 KiB may await their answers. */
  send(stream: number, messages: readonly Buffer[]): void {
    if (this.#calls.has(stream)) this.#socket.write(frame(FRAME.data, 0, stream, withLengths(messages)));
  }

  /** Resolves when the call has ended. @throws Error when it was answered without data */
  unary(request: GrpcRequest): Promise<void> {
    return new Promise((resolve, reject) => {
      let isAnswered = false;
      const onEnd = (): void => (isAnswered ? resolve() : reject(new Error(`${request.path} failed`)));
      this.start(request, { onData: () => (isAnswered = true), onEnd });
    });
  }

  close(): void {
    this.#socket.destroy();
  }

  #newStream(call: Call): number {
    const stream = this.#nextStream;
    this.#nextStream += 2;
    this.#calls.set(stream, call);
    return stream;
  }

  #read(bytes: Buffer): void {
    let rest = this.#unread.length === 0 ? bytes : Buffer.concat([this.#unread, bytes]);
    while (rest.length >= HEAD_BYTES) {
      const end = HEAD_BYTES + rest.readUIntBE(0, 3);
      if (rest.length < end) break;
      this.#frame(rest[3]!, rest[4]!, rest.readUInt32BE(5), rest.subarray(HEAD_BYTES, end));
      rest = rest.subarray(end);
    }
    this.#unread = rest;
  }

  #frame(type: number, flags: number, stream: number, payload: Buffer): void {
    if ((type === FRAME.settings || type === FRAME.ping) && (flags & ACK) === 0) {
      this.#socket.write(frame(type, ACK, 0, type === FRAME.ping ? payload : Buffer.alloc(0)));
    }
    const call = this.#calls.get(stream);
    if (type === FRAME.reset && this.#calls.delete(stream)) call?.onBroken?.();
    if (type !== FRAME.data && type !== FRAME.headers) return;
    if (type === FRAME.headers) call?.onHeaders?.(payload);
    if (type === FRAME.data && payload.length > 0) call?.onData(payload);
    if ((flags & END_STREAM) === 0) return;
    this.#calls.delete(stream);
    call?.onEnd();
  }
}

function frame(type: number, flags: number, stream: number, payload: Buffer): Buffer {
  const head = Buffer.alloc(HEAD_BYTES);
  head.writeUIntBE(payload.length, 0, 3);
  head[3] = type;
  head[4] = flags;
  head.writeUInt32BE(stream, 5);
  return Buffer.concat([head, payload]);
}

/** Each message of a call follows a byte that says that it is not compressed, and its length. */
function withLengths(messages: readonly Buffer[]): Buffer {
  const bytes = Buffer.allocUnsafe(messages.reduce((sum, { length }) => sum + 5 + length, 0));
  let at = 0;
  for (const message of messages) {
    at = bytes.writeUInt32BE(message.length, bytes.writeUInt8(0, at));
    at += message.copy(bytes, at);
  }
  return bytes;
}

/** The headers of a call in HPACK (RFC 7541): two from the static table, the others spelled out. */
function headerBlock(host: string, path: string, metadata: Readonly<Record<string, string>> = {}): Buffer {
  const text = (value: string): Buffer => Buffer.concat([Buffer.from([value.length]), Buffer.from(value)]);
  return Buffer.concat([
    Buffer.from([0x83, 0x86]), // :method POST, :scheme http
    Buffer.from([0x04]), // :path
    text(path),
    Buffer.from([0x01]), // :authority
    text(host),
    Buffer.from([0x0f, 0x10]), // content-type
    text('application/grpc'),
    ...Object.entries({ te: 'trailers', ...metadata }).flatMap(([name, value]) => [
      Buffer.from([0x00]),
      text(name),
      text(value),
    ]),
  ]);
}

function uint32(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeUInt32BE(value);
  return bytes;
}
