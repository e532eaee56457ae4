/** Answers that are encoded before they reach grpc-js: what a thousand callers are sent is encoded once. */
import {
  type MethodDefinition,
  Server,
  type ServerCredentials,
  type ServiceDefinition,
  type UntypedServiceImplementation,
} from '@grpc/grpc-js';
import type { Http2SecureServer } from 'node:http2';
import { checkMessageSize, type NestedFields } from '../../core/input/body-size.js';
import type { UnreadBytes } from '../../core/limits/unread-bytes.js';
import type { Tracing } from '../../core/tracing.js';
import { methodAt, protoDefinitions } from './proto-files.js';
import { countingUnread } from './unread-messages.js';

type Method = MethodDefinition<object, object>;

/** What is used of protobuf's `DescriptorProto`. */
interface Descriptor {
  readonly field: readonly { readonly number: number; readonly type: string; readonly typeName: string }[];
}

/** Finds the fields that hold messages of the package `prefix`. Entries of maps are not among the definitions, and count as one value. */
function nestedIn({ field: fields }: Descriptor, prefix: string): NestedFields {
  const known = new Map<number, NestedFields | undefined>();
  return (number) => {
    const field = fields.find((each) => each.number === number && each.type === 'TYPE_MESSAGE');
    if (field !== undefined && !known.has(number)) {
      const inner = protoDefinitions()[`${prefix}.${field.typeName}`] as { readonly type: Descriptor } | undefined;
      known.set(number, inner && nestedIn(inner.type, prefix));
    }
    return known.get(number);
  };
}

/** Encodes an answer of the method with this path, such as `/corral.registry.v1.Registry/List`. */
export function encodeAnswer(path: string, message: object): Buffer {
  return methodAt(path).responseSerialize(message);
}

/** A request that is decoded when this is called: a caller without a valid token costs no decoding. */
export type EncodedRequest = (() => object) & { readonly bytes: number };

/** What of the server is not Nest's. */
export interface GrpcServerParts {
  readonly channelOptions: Readonly<Record<string, number>>;
  readonly unread: UnreadBytes;
  readonly tracing: Tracing | undefined;
  readonly credentials: ServerCredentials;
  /** Gets the server of each port before it listens. */
  readonly onServer: (server: Http2SecureServer) => void;
}

/** The part of grpc-js where it opens its ports. It shows their connections nowhere else. */
interface ServerInternals {
  createHttp2Server(credentials: ServerCredentials): Http2SecureServer;
}

/** A server whose methods may answer with an encoded message, too. */
export class EncodedMessagesServer extends Server {
  readonly #unread: UnreadBytes;
  readonly #tracing: Tracing | undefined;

  constructor({ channelOptions, onServer, tracing, unread }: GrpcServerParts) {
    super(channelOptions);
    this.#unread = unread;
    this.#tracing = tracing;
    const internals = this as unknown as ServerInternals;
    const create = internals.createHttp2Server.bind(this);
    internals.createHttp2Server = (credentials) => {
      const server = create(credentials);
      onServer(server);
      return server;
    };
  }

  override addService(service: ServiceDefinition, implementation: UntypedServiceImplementation): void {
    const methods: Record<string, Method> = {};
    for (const [name, method] of Object.entries(service) as [string, Method][]) {
      const responseSerialize = (message: object): Buffer =>
        Buffer.isBuffer(message) ? message : method.responseSerialize(message);
      let nested: NestedFields | undefined;
      const decode = (bytes: Buffer): object => {
        const { path } = method;
        nested ??= nestedIn(methodAt(path).requestType.type as Descriptor, path.slice(1, path.lastIndexOf('.')));
        checkMessageSize(bytes, nested);
        return method.requestDeserialize(bytes);
      };
      const decodeLater = (bytes: Buffer): EncodedRequest => {
        const request = (): object => decode(bytes);
        request.bytes = bytes.length;
        return request;
      };
      methods[name] = {
        ...method,
        responseSerialize,
        requestDeserialize: method.requestStream ? decode : decodeLater,
      };
    }
    const counted = countingUnread(implementation, this.#unread);
    super.addService(methods, this.#tracing?.traceMethods(service, counted) ?? counted);
  }
}
