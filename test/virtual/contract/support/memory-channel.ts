/** gRPC over a simulated connection. The channel of grpc-js opens its own sockets, so this one speaks HTTP/2 itself. */
import { type ChannelInterface, connectivityState, Metadata, status, type StatusObject } from '@grpc/grpc-js';
import {
  type ClientHttp2Session,
  type ClientHttp2Stream,
  connect,
  constants,
  type IncomingHttpHeaders,
} from 'node:http2';
import type { Duplex } from 'node:stream';

type Call = ReturnType<ChannelInterface['createCall']>;
type Listener = Parameters<Call['start']>[1];

/** A flag for compression, and the length. */
const PREFIX_BYTES = 5;

export class MemoryChannel implements ChannelInterface {
  readonly #target: string;
  readonly #connect: () => Duplex;
  #session: ClientHttp2Session | undefined;

  constructor(target: string, connection: () => Duplex) {
    this.#target = target;
    this.#connect = connection;
  }

  createCall(path: string): Call {
    if (this.#session === undefined || this.#session.closed || this.#session.destroyed) {
      // Each call reports the failure as its status.
      this.#session = connect(`http://${this.#target}`, { createConnection: this.#connect }).on(
        'error',
        () => undefined,
      );
    }
    return new MemoryCall(this.#session, path);
  }

  close(): void {
    this.#session?.close();
  }

  getTarget(): string {
    return this.#target;
  }

  getConnectivityState(): connectivityState {
    return connectivityState.READY;
  }

  watchConnectivityState(): never {
    throw new Error('a simulated channel has no states');
  }

  getChannelzRef(): never {
    throw new Error('a simulated channel has no statistics');
  }
}

class MemoryCall implements Call {
  readonly #session: ClientHttp2Session;
  readonly #path: string;
  #stream!: ClientHttp2Stream;
  #listener: Listener | undefined;

  constructor(session: ClientHttp2Session, path: string) {
    this.#session = session;
    this.#path = path;
  }

  start(metadata: Metadata, listener: Listener): void {
    this.#listener = listener;
    const headers = { ':method': 'POST', ':path': this.#path, 'content-type': 'application/grpc', te: 'trailers' };
    const stream = (this.#stream = this.#session.request({ ...metadata.toHttp2Headers(), ...headers }));
    let received = Buffer.alloc(0);
    let last: IncomingHttpHeaders = {};
    stream.on('response', (head) => {
      last = head;
      if (!('grpc-status' in head)) this.#listener?.onReceiveMetadata(Metadata.fromHttp2Headers(head));
    });
    stream.on('trailers', (trailers: IncomingHttpHeaders) => (last = trailers));
    stream.on('data', (chunk: Buffer) => {
      received = Buffer.concat([received, chunk]);
      while (received.length >= PREFIX_BYTES && received.length >= PREFIX_BYTES + received.readUInt32BE(1)) {
        const end = PREFIX_BYTES + received.readUInt32BE(1);
        this.#listener?.onReceiveMessage(received.subarray(PREFIX_BYTES, end));
        received = received.subarray(end);
      }
    });
    for (const event of ['end', 'error', 'close']) stream.on(event, () => this.#end(statusOf(last)));
  }

  sendMessageWithContext({ callback }: Parameters<Call['sendMessageWithContext']>[0], message: Buffer): void {
    const prefix = Buffer.alloc(PREFIX_BYTES);
    prefix.writeUInt32BE(message.length, 1);
    if (this.#stream.writable) this.#stream.write(Buffer.concat([prefix, message]));
    callback?.();
  }

  halfClose(): void {
    this.#stream.end();
  }

  cancelWithStatus(code: status, details: string): void {
    this.#end({ code, details, metadata: new Metadata() }, constants.NGHTTP2_CANCEL);
  }

  /** Messages are passed on as they arrive. */
  startRead(): void {}

  setCredentials(): void {}

  getPeer(): string {
    return 'simulated';
  }

  getCallNumber(): number {
    return this.#stream.id ?? 0;
  }

  getAuthContext(): null {
    return null;
  }

  #end(result: StatusObject, code: number = constants.NGHTTP2_NO_ERROR): void {
    const listener = this.#listener;
    if (listener === undefined) return;
    this.#listener = undefined;
    this.#stream.close(code);
    process.nextTick(() => listener.onReceiveStatus(result));
  }
}

function statusOf({ 'grpc-status': code, 'grpc-message': message = '', ...others }: IncomingHttpHeaders): StatusObject {
  if (code === undefined) return { code: status.UNAVAILABLE, details: 'Connection dropped', metadata: new Metadata() };
  return { code: Number(code), details: decodeURI(String(message)), metadata: Metadata.fromHttp2Headers(others) };
}
