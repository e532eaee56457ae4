/*
 * The JSON of a znode under `/services/<service>/<id>`, as Curator's x-discovery writes and reads it (JsonInstanceSerializer):
 *
 *   name, id, address, port, sslPort, payload, registrationTimeUTC, serviceType, uriSpec, and `enabled` from Curator 4 on.
 *
 * What Curator has no field for stands in one more, `corral`, which its readers ignore, whatever payload class they are built with. The
 * payload would be the wrong place: Curator hands each program an error for every payload of another class than its own. It is null,
 * unless the registry is told to write the one that Spring Cloud Zookeeper's programs look for their metadata in.
 */
import { resultsIn } from '../checks/check-results.js';
import { InstanceFormatError } from '../errors.js';
import { isTag } from './check-instance.js';
import { type InstanceDrain, readDrain } from './instance-drain.js';
import type {
  CheckState,
  HealthCheckSpec,
  InstanceHealth,
  InstanceLease,
  InstanceStatus,
  NamedCheckSpec,
  ServiceInstance,
  ServiceType,
  UriSpec,
} from './instance.js';
import { limits } from './limits.js';
import { isPortName } from './named-ports.js';

/**
 * The payload of an instance's znode. `none` suits every Curator program. `spring` also gives Spring Cloud Zookeeper the metadata, status
 * and URI, but breaks Curator programs that lack Spring's classes.
 */
export type PayloadStyle = 'none' | 'spring';

const SERVICE_TYPES: readonly ServiceType[] = ['DYNAMIC', 'STATIC', 'PERMANENT', 'DYNAMIC_SEQUENTIAL'];

const STATUSES: readonly InstanceStatus[] = ['UP', 'DOWN', 'DRAINING'];

const PORT_MAX = 65_535;

/**
 * The fields that a registration writes. In an instance that was read from a znode, `checkResults` holds the reports that its session has
 * made.
 */
export type RegisteredInstance = Omit<ServiceInstance, 'health' | 'healthReason' | 'hostProblem' | 'preserved'>;

/**
 * The instance as consumers see it. A spread with a further property would give each object a hidden class of its own in V8, which costs
 * several times the object's memory.
 */
export function withHealth(instance: RegisteredInstance, health: InstanceHealth): ServiceInstance {
  return Object.assign({}, instance, { health });
}

/** The content of the JSON field `corral`. */
interface CorralPart {
  readonly status: InstanceStatus;
  readonly ownStatus?: InstanceStatus;
  readonly drain?: InstanceDrain;
  readonly ports?: Readonly<Record<string, number>>;
  readonly metadata?: Readonly<Record<string, string>>;
  readonly tags?: readonly string[];
  readonly zone?: string;
  readonly weight?: number;
  readonly version?: string;
  readonly incarnation?: string;
  readonly host?: string;
  readonly hostAddresses?: readonly string[];
  readonly check?: HealthCheckSpec;
  readonly checks?: readonly NamedCheckSpec[];
  readonly reports?: readonly CheckState[];
  readonly lease?: InstanceLease;
}

/** Returns the text of the instance's znode. `reports` are the results that a session reports for its TTL checks. */
export function encodeInstance(
  instance: RegisteredInstance,
  payload: PayloadStyle = 'none',
  reports?: readonly CheckState[],
): string {
  const { service: name, id, metadata } = instance;
  // JSON leaves out what is undefined.
  const corral: CorralPart = {
    status: instance.status,
    ownStatus: instance.ownStatus,
    drain: instance.drain,
    ports: instance.ports,
    metadata: Object.keys(metadata).length > 0 ? metadata : undefined,
    tags: instance.tags,
    zone: instance.zone,
    weight: instance.weight !== 1 ? instance.weight : undefined,
    version: instance.version,
    incarnation: instance.incarnation,
    host: instance.host,
    hostAddresses: instance.hostAddresses,
    check: instance.check,
    checks: instance.checks,
    reports,
    lease: instance.lease,
  };
  return JSON.stringify({
    name,
    id,
    address: instance.address,
    port: instance.port ?? null,
    sslPort: instance.sslPort ?? null,
    payload: payload === 'spring' ? springPayload(instance) : null,
    registrationTimeUTC: instance.registeredAtMs,
    serviceType: instance.serviceType,
    uriSpec: payload === 'spring' ? springUriSpec(instance) : (instance.uriSpec ?? null),
    // Curator's own providers leave out what is not enabled.
    enabled: instance.status === 'UP',
    corral,
  });
}

/**
 * Reads a znode of any program. Unknown fields are ignored, and invalid values of optional fields are replaced with the default.
 * The znode's path says which service and instance it is: names inside it may differ (Curator does not check them).
 * @throws InstanceFormatError when it is not a JSON object or has no address
 */
export function decodeInstance(service: string, id: string, data: Uint8Array): RegisteredInstance {
  return instanceFrom(service, id, objectIn(data));
}

/** Works like `decodeInstance`, for JSON that has already been parsed. @throws InstanceFormatError */
export function instanceFrom(service: string, id: string, root: unknown): RegisteredInstance {
  if (!isObject(root)) throw new InstanceFormatError('not a JSON object');
  const { address, port, sslPort, registrationTimeUTC, serviceType } = root;
  if (typeof address !== 'string' || address === '') throw new InstanceFormatError('`address` is not a text');
  const corral = objectOr(root['corral']);
  const { zone, weight, version, incarnation, host } = corral;
  const metadata = textsOf((isObject(root['corral']) ? corral : objectOr(root['payload']))['metadata']);
  // The fields are assigned one by one, which is several times faster than spreads. Revisions hash the JSON of instances, so the order must
  // not change.
  const instance: { -readonly [Key in keyof RegisteredInstance]?: RegisteredInstance[Key] } = { service, id, address };
  if (isPort(port)) instance.port = port;
  if (isPort(sslPort)) instance.sslPort = sslPort;
  if (isObject(corral['ports'])) Object.assign(instance, portsOf(corral['ports']));
  instance.metadata = metadata;
  Object.assign(instance, tagsOf(corral['tags']));
  if (typeof zone === 'string') instance.zone = zone;
  instance.weight = typeof weight === 'number' && weight >= 0 && Number.isFinite(weight) ? weight : 1;
  if (typeof version === 'string') instance.version = version;
  if (typeof incarnation === 'string') instance.incarnation = incarnation;
  if (typeof host === 'string') instance.host = host;
  instance.status = statusOf(corral['status'] ?? springStatus(metadata), root['enabled']);
  instance.registeredAtMs = typeof registrationTimeUTC === 'number' ? registrationTimeUTC : 0;
  instance.serviceType = SERVICE_TYPES.find((each) => each === serviceType) ?? 'DYNAMIC';
  Object.assign(instance, checkOf(corral['check']), leaseOf(corral['lease']), uriSpecOf(root['uriSpec']));
  if (Array.isArray(corral['checks'])) Object.assign(instance, checksOf(corral['checks'], corral['reports']));
  // An operator of an earlier release sets the status to UP without removing the field.
  const ownStatus = instance.status === 'UP' ? undefined : STATUSES.find((each) => each === corral['ownStatus']);
  if (ownStatus !== undefined) instance.ownStatus = ownStatus;
  if (isObject(corral['drain'])) instance.drain = readDrain(corral['drain']);
  if (Array.isArray(corral['hostAddresses']))
    instance.hostAddresses = corral['hostAddresses'].filter((each) => typeof each === 'string');
  return instance as RegisteredInstance;
}

/** The JSON object in the data of a znode; `undefined` when there is none. */
export function objectIn(data: Uint8Array): Record<string, unknown> | undefined {
  try {
    const value: unknown = JSON.parse(Buffer.from(data.buffer, data.byteOffset, data.byteLength).toString('utf8'));
    return isObject(value) ? value : undefined;
  } catch {
    return undefined;
  }
}

/**
 * Returns Corral's own status, or else Spring's, or else what Curator's `enabled` implies. Any other status of Spring, such as
 * `OUT_OF_SERVICE`, means `DOWN`.
 */
function statusOf(status: unknown, enabled: unknown): InstanceStatus {
  if (status === 'UP' || status === 'DOWN' || status === 'DRAINING') return status;
  if (typeof status === 'string') return 'DOWN';
  return enabled === false ? 'DOWN' : 'UP';
}

function checkOf(value: unknown): { check?: HealthCheckSpec } {
  const kind = objectOr(value)['kind'];
  return kind === 'http' || kind === 'tcp' || kind === 'grpc' ? { check: value as HealthCheckSpec } : {};
}

function checksOf(values: unknown[], reports: unknown): Pick<RegisteredInstance, 'checkResults' | 'checks'> {
  const isCheck = (value: unknown): value is NamedCheckSpec =>
    isObject(value) && typeof value['name'] === 'string' && (value['kind'] === 'ttl' || 'check' in checkOf(value));
  const checks = values.filter(isCheck).slice(0, limits.checksMax);
  if (checks.length === 0) return {};
  return Array.isArray(reports) ? { checks, checkResults: resultsIn(reports) } : { checks };
}

function portsOf(value: Record<string, unknown>): { ports?: Record<string, number> } {
  const entries = Object.entries(value).filter(([name, port]) => isPortName(name) && isPort(port));
  return entries.length > 0 ? { ports: Object.fromEntries(entries) as Record<string, number> } : {};
}

function tagsOf(value: unknown): { tags?: readonly string[] } {
  const tags = Array.isArray(value) ? value.filter(isTag) : [];
  return tags.length > 0 ? { tags } : {};
}

function leaseOf(value: unknown): { lease?: InstanceLease } {
  const { leaseId, ttlMs } = objectOr(value);
  return typeof leaseId === 'string' && typeof ttlMs === 'number' ? { lease: { leaseId, ttlMs } } : {};
}

function uriSpecOf(value: unknown): { uriSpec?: UriSpec } {
  const parts = objectOr(value)['parts'];
  if (!Array.isArray(parts)) return {};
  return {
    uriSpec: {
      parts: parts
        .filter(isObject)
        .map((part) => ({ value: String(part['value']), variable: part['variable'] === true })),
    },
  };
}

function isPort(value: unknown): value is number {
  return Number.isInteger(value) && (value as number) >= 0 && (value as number) <= PORT_MAX;
}

/** The entries whose values are strings. The object comes from `JSON.parse`, so it needs no copy if all are. */
function textsOf(value: unknown): Record<string, string> {
  const object = objectOr(value);
  const isText = (each: unknown): boolean => typeof each === 'string';
  if (Object.values(object).every(isText)) return object as Record<string, string>;
  return Object.fromEntries(Object.entries(object).filter(([, each]) => isText(each))) as Record<string, string>;
}

function objectOr(value: unknown): Record<string, unknown> {
  return isObject(value) ? value : {};
}

function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

// What Spring Cloud Zookeeper reads from an instance beside Curator's fields.

/** The parts of an instance that Spring's programs read. */
interface SpringInstance {
  readonly service: string;
  readonly id: string;
  readonly port?: number;
  readonly sslPort?: number;
  readonly metadata: Readonly<Record<string, string>>;
  readonly status: InstanceStatus;
  readonly uriSpec?: UriSpec;
}

const PAYLOAD_CLASS = 'org.springframework.cloud.zookeeper.discovery.ZookeeperInstance';
/** The entry of the metadata that holds the status. Spring's load balancer skips instances with another value than `UP`. */
const STATUS_KEY = 'instance_status';

/** The payload with the metadata, in the class that Spring's programs are built with. */
function springPayload({ service, id, metadata, status }: SpringInstance): object {
  return {
    '@class': PAYLOAD_CLASS,
    id: `${service}:${id}`,
    name: service,
    metadata: { ...metadata, [STATUS_KEY]: wordFor(status) },
  };
}

/** Spring's payload with another status. A payload of any other class stays as it is. */
export function withSpringStatus(payload: unknown, status: InstanceStatus): unknown {
  const { '@class': className, metadata } = (payload ?? {}) as { '@class'?: unknown; metadata?: object };
  if (className !== PAYLOAD_CLASS) return payload;
  return { ...(payload as object), metadata: { ...metadata, [STATUS_KEY]: wordFor(status) } };
}

const wordFor = (status: InstanceStatus): string => (status === 'UP' ? 'UP' : 'OUT_OF_SERVICE');

/** The instance's own recipe for its URI, else the usual one: Spring's programs ask the recipe even where address and port would do. */
function springUriSpec({ port, sslPort, uriSpec }: SpringInstance): UriSpec {
  if (uriSpec !== undefined) return uriSpec;
  const parts = [variable('scheme'), literal('://'), variable('address')];
  // For Curator the scheme is https as soon as there is an `sslPort`, so that must be the port then.
  if (sslPort !== undefined) parts.push(literal(':'), variable('ssl-port'));
  else if (port !== undefined) parts.push(literal(':'), variable('port'));
  return { parts };
}

/** The status that one of Spring's programs has in its metadata, if it has one. */
function springStatus(metadata: Readonly<Record<string, string>>): string | undefined {
  return metadata[STATUS_KEY];
}

function literal(value: string): UriSpec['parts'][number] {
  return { value, variable: false };
}

function variable(value: string): UriSpec['parts'][number] {
  return { value, variable: true };
}

/** The lease that a znode of an instance names; `undefined` when the instance has a session of its own, or cannot be read. */
export function leaseIdIn(
  { instance: { service, id } }: { readonly instance: { readonly service: string; readonly id: string } },
  data: Buffer,
): string | undefined {
  try {
    return decodeInstance(service, id, data).lease?.leaseId;
  } catch {
    return undefined;
  }
}

/** Whether a znode is an instance with a lease, under any root. */
export function isLeasedInstance(path: string, data: Buffer | null): boolean {
  if (data?.includes('"leaseId"') !== true) return false;
  const [service = '', id = ''] = path.split('/').slice(-2);
  return leaseIdIn({ instance: { service, id } }, data) !== undefined;
}
