import {
  type Server as GrpcServer,
  logVerbosity,
  type sendUnaryData,
  type ServerCredentials,
  setLogVerbosity,
} from '@grpc/grpc-js';
import { type GrpcOptions, ServerGrpc } from '@nestjs/microservices';
import { isObservable } from 'rxjs';
import type { CallRecords } from './call-records.js';
import { EncodedMessagesServer, type GrpcServerParts } from './encoded-messages.js';
import { type CallLimits, type CallStream, GrpcCall } from './grpc-call.js';
import { methodNameOf } from './proto-files.js';
import { shareFrames } from './shared-frames.js';

/** How a gRPC server gets its connections. */
export interface GrpcListener {
  /** Options that depend on the kind of connection. */
  readonly channelOptions: Readonly<Record<string, number>>;
  /** Resolves with the port. */
  listen(server: GrpcServer, url: string, credentials: ServerCredentials): Promise<number>;
}

export const GRPC_ON_SOCKETS: GrpcListener = {
  // A caller that vanishes without closing its connection is noticed after the sum of these two times.
  channelOptions: {
    'grpc.keepalive_time_ms': 10_000,
    'grpc.keepalive_timeout_ms': 5_000,
    'grpc.keepalive_permit_without_calls': 1,
  },
  listen: (server, url, credentials) =>
    new Promise((resolve, reject) => {
      server.bindAsync(url, credentials, (error, port) => {
        if (error === null) resolve(port);
        else reject(new GrpcBindError(url, { cause: error }));
      });
    }),
};

/** What the transport needs beside its server. */
export interface GrpcTransportParts extends GrpcServerParts {
  readonly limits: CallLimits;
  readonly records: CallRecords;
  readonly listener: GrpcListener;
}

/** Nest's handler of a method, including its guard and filter. On failure, it resolves with the filter's observable. */
type Handler = (request: unknown, call: GrpcCall) => Promise<unknown>;

/** Nest's gRPC transport with a `GrpcCall` as the context of every handler. */
export class GrpcTransport extends ServerGrpc {
  readonly #url: string;
  readonly #parts: GrpcTransportParts;
  #port: number | undefined;

  constructor(options: GrpcOptions['options'] & { url: string }, parts: GrpcTransportParts) {
    super(options);
    this.#url = options.url;
    this.#parts = parts;
  }

  /** The port, which is known once the server listens. */
  get port(): number | undefined {
    return this.#port;
  }

  /**
   * Adapts a handler to grpc-js. Handlers of all kinds return a promise. Those that stream write to the call themselves, which preserves
   * backpressure, because Nest would queue the values of an observable without a limit.
   */
  override createServiceMethod(handler: unknown, { path }: { readonly path: string }) {
    const method = methodNameOf(path);
    const { limits, records } = this.#parts;
    return (stream: CallStream & { readonly request?: unknown }, callback?: sendUnaryData<unknown>): void => {
      if (callback !== undefined) shareFrames(stream);
      const call = new GrpcCall(method, stream, limits);
      const ended = (): void => {
        limits.control.finish(call);
        records.ended(call);
      };
      const fail = (status: Error): void => {
        ended();
        if (callback !== undefined) callback(status);
        else if (!stream.cancelled) stream.emit('error', status);
      };
      (handler as Handler)(stream.request, call).then((result) => {
        if (isObservable(result)) return void result.subscribe({ error: fail });
        ended();
        return callback === undefined ? void stream.end() : callback(null, result ?? {});
      }, fail);
    };
  }

  override async createClient(): Promise<GrpcServer> {
    // grpc-js reports its failures as errors, so its own lines on standard error would only repeat them.
    setLogVerbosity(logVerbosity.NONE);
    const server = new EncodedMessagesServer(this.#parts);
    this.#port = await this.#parts.listener.listen(server, this.#url, this.#parts.credentials);
    return server;
  }
}

/** Thrown when the gRPC port cannot be bound. */
export class GrpcBindError extends Error {
  override readonly name = 'GrpcBindError';

  /** The failure in the form of a system error. It is parsed from the message, because grpc-js reports it only as text. */
  readonly fault: { readonly code: string | undefined; readonly path: string };

  constructor(url: string, options: { readonly cause: Error }) {
    super(
      `failed to listen on ${url}: another program has the port, or this machine does not have the address`,
      options,
    );
    this.fault = { code: /\bE[A-Z]{3,}\b/.exec(options.cause.message)?.[0], path: url };
  }
}
