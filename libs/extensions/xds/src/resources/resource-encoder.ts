import { unpooled } from '@corral/client/internal';
import { loadSync, type MessageTypeDefinition, type Options } from '@grpc/proto-loader';
import { createHash } from 'node:crypto';
import type { Message } from '../envoy/messages.js';
import { type ResourceType, typeUrlOf } from '../sessions/resource-type.js';
import type { VersionedResource } from '../sessions/subscription.js';

/** The messages of answers and resources, and what they have in an `Any`. */
const RESOURCE_FILES = [
  'envoy/config/cluster/v3/cluster.proto',
  'envoy/config/endpoint/v3/endpoint.proto',
  'envoy/config/listener/v3/listener.proto',
  'envoy/config/route/v3/route.proto',
  'envoy/extensions/access_loggers/stream/v3/stream.proto',
  'envoy/extensions/filters/http/fault/v3/fault.proto',
  'envoy/extensions/filters/http/rbac/v3/rbac.proto',
  'envoy/extensions/filters/network/http_connection_manager/v3/http_connection_manager.proto',
  'envoy/extensions/filters/network/rbac/v3/rbac.proto',
  'envoy/extensions/filters/network/tcp_proxy/v3/tcp_proxy.proto',
  'envoy/extensions/retry/priority/previous_priorities/v3/previous_priorities.proto',
  'envoy/extensions/transport_sockets/tls/v3/tls.proto',
  'envoy/extensions/upstreams/http/v3/http.proto',
  'envoy/service/discovery/v3/discovery.proto',
];

const VERSION_LENGTH = 16;

/** The variants of the protocol, with the types of their answers. */
const ANSWER_TYPES = {
  'state-of-the-world': 'envoy.service.discovery.v3.DiscoveryResponse',
  incremental: 'envoy.service.discovery.v3.DeltaDiscoveryResponse',
} as const;

/** A variant of the protocol. */
export type DiscoveryVariant = keyof typeof ANSWER_TYPES;

/** A resource as it stands in answers: encoded once for all proxies. Equal contents have equal versions at every platform. */
export class EncodedResource implements VersionedResource {
  readonly name: string;
  readonly version: string;
  readonly endpoints: string | undefined;
  readonly #any: object;
  readonly #parts: Partial<Record<DiscoveryVariant, Buffer>> = {};

  /** `endpoints`: of a cluster, the name of its endpoints. */
  constructor(type: ResourceType, name: string, message: Message, endpoints?: string) {
    const typeUrl = typeUrlOf(type);
    const value = encodeMessage(typeUrl.slice(typeUrl.indexOf('/') + 1), message);
    this.name = name;
    this.endpoints = endpoints;
    this.version = createHash('sha256').update(value).digest('hex').slice(0, VERSION_LENGTH);
    this.#any = { type_url: typeUrl, value: unpooled(value) };
  }

  /** The part of an answer that holds this resource alone. */
  partOf(variant: DiscoveryVariant): Buffer {
    const { name, version } = this;
    const resource = variant === 'incremental' ? { name, version, resource: this.#any } : this.#any;
    return (this.#parts[variant] ??= unpooled(encodeAnswer(variant, { resources: [resource] })));
  }
}

let definitions: ReturnType<typeof loadSync> | undefined;
let protoOptions: Options | undefined;

/** Says where Envoy's .proto files are. The platform publishes them with its own, and calls this before it serves a proxy. */
export function useProtoOptions(options: Options): void {
  protoOptions = options;
}

export function encodeAnswer(variant: DiscoveryVariant, answer: object): Buffer {
  return definitionOf(ANSWER_TYPES[variant]).serialize(answer);
}

/** The bytes of a message of this type, such as `envoy.config.cluster.v3.Cluster`. */
export function encodeMessage(type: string, message: Message): Buffer {
  return definitionOf(type).serialize(message);
}

/** How messages of this type are encoded and decoded. Loads the definitions with the first proxy. */
export function definitionOf(type: string): MessageTypeDefinition<object, object> {
  definitions ??= loadSync(RESOURCE_FILES, protoOptions);
  const definition = definitions[type];
  if (definition === undefined || !('serialize' in definition)) throw new Error(`no .proto file declares ${type}`);
  return definition as MessageTypeDefinition<object, object>;
}
