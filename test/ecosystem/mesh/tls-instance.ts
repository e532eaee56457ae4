import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync, realpathSync } from 'node:fs';
import { createSecureServer, type Http2SecureServer, type ServerHttp2Stream } from 'node:http2';
import type { AddressInfo, Socket } from 'node:net';
import { dirname, join } from 'node:path';
import type { TLSSocket } from 'node:tls';

/** Callers send one request after the other, so this also limits the CPU that they take. */
const ANSWER_DELAY_MS = 100;

export interface TlsFiles {
  readonly key: string;
  readonly cert: string;
  readonly ca: string;
}

/** The current files of `corral mesh certificate`. */
export function readTlsFiles(directory: string): TlsFiles {
  const generation = dirname(realpathSync(join(directory, 'key.pem')));
  const read = (name: string): string => readFileSync(join(generation, `${name}.pem`), 'utf8');
  return { key: read('key'), cert: read('cert'), ca: read('ca') };
}

/** Answers any gRPC call with a text. */
export function answerGrpc(stream: ServerHttp2Stream, text: string): void {
  stream.on('error', () => undefined).resume();
  setTimeout(() => {
    if (stream.destroyed || stream.closed) return;
    stream.respond({ ':status': 200, 'content-type': 'application/grpc' }, { waitForTrailers: true });
    stream.once('wantTrailers', () => stream.sendTrailers({ 'grpc-status': '0' }));
    stream.end(Buffer.concat([Buffer.from([0, 0, 0, 0, text.length]), Buffer.from(text)]));
  }, ANSWER_DELAY_MS);
}

/** A gRPC server that requires mutual TLS, and records who has called it. */
export class TlsInstance {
  /** The latest certificate of each SPIFFE ID that has made a call. */
  readonly callers = new Map<string, X509Certificate>();
  connectionCount = 0;
  readonly #server: Http2SecureServer;
  readonly #sockets = new Set<Socket>();

  private constructor(files: () => TlsFiles) {
    this.#server = createSecureServer({ ...files(), requestCert: true, rejectUnauthorized: true });
    this.#server.prependListener('connection', (socket: Socket) => {
      this.connectionCount += 1;
      this.#sockets.add(socket.once('close', () => this.#sockets.delete(socket)));
      this.#server.setSecureContext(files());
    });
    this.#server.on('secureConnection', (socket: TLSSocket) => socket.on('error', () => undefined));
    this.#server.on('stream', (stream) => {
      const certificate = new X509Certificate((stream.session!.socket as TLSSocket).getPeerCertificate().raw);
      this.callers.set(certificate.subjectAltName ?? '', certificate);
      answerGrpc(stream, 'from files');
    });
  }

  /** `files` is called for each connection. */
  static async start(files: () => TlsFiles): Promise<TlsInstance> {
    const instance = new TlsInstance(files);
    await once(instance.#server.listen(0, '127.0.0.1'), 'listening');
    return instance;
  }

  get port(): number {
    return (this.#server.address() as AddressInfo).port;
  }

  stop(): void {
    this.#server.close();
    for (const socket of this.#sockets) socket.destroy();
  }
}
