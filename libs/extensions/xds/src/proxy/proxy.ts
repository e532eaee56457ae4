import { invalidField, NAME } from '@corral/api/internal';
import { isIP } from 'node:net';
import type { Inbound } from '../envoy/inbound.js';
import type { ListenAddress, OutboundAddress } from '../envoy/listener.js';
import type { Reader } from '../envoy/messages.js';

/** `envoy.config.core.v3.Node` */
export interface NodeMessage {
  readonly id?: string;
  readonly cluster?: string;
  readonly userAgentName?: string;
  readonly metadata?: Struct | null;
  readonly locality?: { readonly zone?: string } | null;
}

/** The process that a sidecar belongs to. Its instance and its subscriber have the same name. */
export interface ProxyProcess {
  readonly name: string;
  readonly incarnation: string;
  readonly host?: string | undefined;
}

/** What a proxy says of itself. */
export interface Proxy {
  readonly id: string;
  /** Whose traffic policies it follows. */
  readonly namespace: string;
  /** The namespace of its program's configuration; empty when it does not say. */
  readonly configNamespace: string;
  /** The service that it stands beside; empty when it does not say. */
  readonly service: string;
  readonly process?: ProxyProcess | undefined;
  readonly kind: Reader;
  /** Whether it asks for a certificate of its service, and uses mutual TLS. */
  readonly hasIdentity: boolean;
  readonly zone: string;
  /** What stages of a release select by. */
  readonly labels: Readonly<Record<string, string>>;
  readonly listen: OutboundAddress;
  /** Set for a sidecar that accepts the calls to its service. */
  readonly inbound: Inbound | undefined;
  readonly upstreams: readonly Upstream[];
}

/** A local TCP port that leads to a service, or to the active of a failover group. */
export interface Upstream {
  readonly kind: 'service' | 'failover';
  readonly name: string;
  readonly port: number;
}

const NAMESPACE = 'default';
const UPSTREAMS_MAX = 100;
const LISTEN: ListenAddress = { address: '127.0.0.1', port: 15_001 };

/** Reads the `node` of a proxy's first message. @throws ProblemError that says what is wrong with it */
export function proxyOf(node: NodeMessage | null | undefined): Proxy {
  const { id = '', cluster: service = '', locality, metadata, userAgentName = '' } = node ?? {};
  const zone = checkedText('node.locality.zone', locality?.zone ?? '');
  const { fields = {} } = metadata ?? {};
  const namespace = fields['namespace']?.stringValue || NAMESPACE;
  const hasIdentity = fields['identity']?.boolValue === true;
  return {
    id: checkedName('node.id', id),
    namespace: checkedName('node.metadata.namespace', namespace),
    configNamespace: checkedText('node.metadata.configNamespace', fields['configNamespace']?.stringValue ?? ''),
    service,
    process: processOf(fields['process']),
    kind: /grpc/i.test(userAgentName) ? 'grpc' : 'envoy',
    hasIdentity,
    zone,
    labels: labelsOf({ service, zone }, fields['labels']?.structValue),
    listen: {
      address: checkedAddress('listenAddress', fields['listenAddress']?.stringValue || LISTEN.address),
      port: checkedPort('listenPort', fields['listenPort']?.numberValue ?? LISTEN.port),
      ...(fields['listenExclusive']?.boolValue === true && { isExclusive: true }),
    },
    inbound: inboundOf(fields['inbound'], hasIdentity),
    upstreams: upstreamsOf(fields['upstreams']),
  };
}

/** Proxyless gRPC can send no header before it has TLS, so the token may stand in the bootstrap file's metadata. */
export function authorizationIn(node: NodeMessage | null | undefined): string | undefined {
  return node?.metadata?.fields?.['authorization']?.stringValue;
}

function labelsOf(known: Readonly<Record<string, string>>, more: Struct | null | undefined): Record<string, string> {
  const own = Object.entries(more?.fields ?? {}).map(([key, { stringValue = '' }]) => [key, stringValue] as const);
  return Object.fromEntries([...Object.entries(known), ...own].filter(([, value]) => value !== ''));
}

function checkedName(field: string, name: string): string {
  if (!NAME.accepts(name)) throw invalidField(field, NAME.rule);
  return name;
}

function checkedText(field: string, text: string): string {
  if (text.length <= TEXT_LENGTH_MAX) return text;
  throw invalidField(field, `must have at most ${TEXT_LENGTH_MAX} characters`);
}

function processOf(process: StructValue | undefined): ProxyProcess | undefined {
  if (process === undefined) return undefined;
  const { host, incarnation, name } = process.structValue?.fields ?? {};
  // The id of an instance may have characters that other names may not.
  if (!name?.stringValue) throw invalidField('node.metadata.process.name', 'is required');
  return {
    name: checkedText('node.metadata.process.name', name.stringValue),
    incarnation: checkedName('node.metadata.process.incarnation', incarnation?.stringValue ?? ''),
    host: checkedText('node.metadata.process.host', host?.stringValue ?? '') || undefined,
  };
}

function inboundOf(inbound: StructValue | undefined, hasIdentity: boolean): Inbound | undefined {
  if (inbound === undefined) return undefined;
  if (!hasIdentity) throw invalidField('node.metadata.inbound', 'requires node.metadata.identity to be true');
  const { address, appAddress, appPort, port, protocol: given } = inbound.structValue?.fields ?? {};
  const protocol = given === undefined ? 'http' : given.stringValue;
  if (protocol !== 'http' && protocol !== 'tcp')
    throw invalidField('node.metadata.inbound.protocol', 'must be http or tcp');
  return {
    address: checkedAddress('inbound.address', address?.stringValue),
    port: checkedPort('inbound.port', port?.numberValue),
    application: {
      address: checkedAddress('inbound.appAddress', appAddress?.stringValue || LISTEN.address),
      port: checkedPort('inbound.appPort', appPort?.numberValue),
    },
    protocol,
  };
}

function upstreamsOf(list: StructValue | undefined): readonly Upstream[] {
  if (list === undefined) return [];
  const values = list.listValue?.values;
  if (values === undefined || values.length > UPSTREAMS_MAX) {
    throw invalidField('node.metadata.upstreams', `must be a list of at most ${UPSTREAMS_MAX}`);
  }
  const upstreams = values.map(({ structValue }, index): Upstream => {
    const { failover, port, service } = structValue?.fields ?? {};
    const field = `node.metadata.upstreams.${index}`;
    if ((failover === undefined) === (service === undefined))
      throw invalidField(field, 'must have either service or failover');
    const kind = failover === undefined ? 'service' : 'failover';
    const name = checkedName(`${field}.${kind}`, (failover ?? service)?.stringValue ?? '');
    return { kind, name, port: checkedPort(`upstreams.${index}.port`, port?.numberValue) };
  });
  if (new Set(upstreams.map(({ port }) => port)).size === upstreams.length) return upstreams;
  throw invalidField('node.metadata.upstreams', 'must name each port once');
}

/** A value of `google.protobuf.Struct`, as far as proxies are asked for it. */
interface StructValue {
  readonly stringValue?: string;
  readonly numberValue?: number;
  readonly boolValue?: boolean;
  readonly structValue?: Struct | null;
  readonly listValue?: { readonly values?: readonly StructValue[] } | null;
}

interface Struct {
  readonly fields?: Readonly<Record<string, StructValue>>;
}

const TEXT_LENGTH_MAX = 255;

/** The scope of an IPv6 address, after `%`, may have any length. @throws ProblemError */
function checkedAddress(field: string, address = ''): string {
  if (isIP(address) !== 0 && address.length <= TEXT_LENGTH_MAX) return address;
  throw invalidField(`node.metadata.${field}`, 'must be an IP address');
}

/** @throws ProblemError */
function checkedPort(field: string, port = 0): number {
  if (Number.isInteger(port) && port > 0 && port < 65_536) return port;
  throw invalidField(`node.metadata.${field}`, `must be a port from 1 to 65535, not ${port}`);
}
