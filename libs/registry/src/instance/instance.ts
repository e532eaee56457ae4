/** What a service says of one of its instances, and what consumers see of it. */
import { isServing } from '@corral/probes';

/** `DRAINING`: the instance finishes its calls, and gets no new ones. */
export type InstanceStatus = 'UP' | 'DOWN' | 'DRAINING';

/** The worst result of an instance's checks; `unknown` without any. An instance with a `warning` still gets calls. */
export type InstanceHealth = 'passing' | 'warning' | 'failing' | 'unknown';

/** What all kinds of active checks have in common. */
interface CheckTiming {
  /** From one check to the next. Default: 10,000. */
  readonly intervalMs?: number;
  /** How long one check may take. Default: 2,000. */
  readonly timeoutMs?: number;
  /** Consecutive successes for a failing check to become `passing`. One is enough if it has never passed. Default: 2. */
  readonly rise?: number;
  /** Consecutive failures for a passing check to become `failing`. The first probe of an instance decides at once. Default: 3. */
  readonly fall?: number;
  /** After this many consecutive failures, a passing check becomes a `warning` until `fall` is reached. By default it stays passing. */
  readonly warnAfter?: number;
  /** One of the instance's `ports`, in place of `port`. */
  readonly portName?: string;
}

/** An HTTP request that must return one of `statuses`, by default 2xx. */
export interface HttpCheckSpec extends CheckTiming {
  readonly kind: 'http';
  /** The request path, on the instance's own address. Default: `/health`. */
  readonly path?: string;
  /** The instance's `port` by default; its `sslPort` with `tls`. */
  readonly port?: number;
  readonly tls?: boolean;
  /** The check asks for this name in the TLS handshake. Default: the name in the `Host` header. */
  readonly tlsServerName?: string;
  /** Default: GET. A request has no body. */
  readonly method?: 'GET' | 'HEAD' | 'OPTIONS' | 'POST';
  /** The check sends these headers. In reads and watches through a platform, each value is `{hidden}`, because it may be a secret. */
  readonly headers?: Readonly<Record<string, string>>;
  /** The check follows redirects that stay on the instance's address, and fails at any other. Default: false. */
  readonly followsRedirects?: boolean;
  /** The status codes that pass. Default: 2xx. */
  readonly statuses?: readonly number[];
  /** Status codes that count as a warning instead of a failure, such as 429. */
  readonly warningStatuses?: readonly number[];
}

/** A connection that must be accepted. */
export interface TcpCheckSpec extends CheckTiming {
  readonly kind: 'tcp';
  readonly port?: number;
}

/** The call `grpc.health.v1.Health/Check`, which must answer SERVING. */
export interface GrpcCheckSpec extends CheckTiming {
  readonly kind: 'grpc';
  /** Default: the instance's port. */
  readonly port?: number;
  readonly tls?: boolean;
  /** The check asks for this name in the TLS handshake. Default: the instance's address. */
  readonly tlsServerName?: string;
  /** The gRPC service to check. Default: the whole server. */
  readonly serviceName?: string;
}

/**
 * An active check that platforms run.
 *
 * | `check` field | Default | Meaning |
 * | --- | --- | --- |
 * | `kind` | | `http` (2xx status), `tcp` (connects) or `grpc` (`grpc.health.v1`) |
 * | `path`, `port` | `/health`, the instance's port | What to probe |
 * | `portName` | | A named port, in place of `port` |
 * | `warningStatuses` | | HTTP statuses that give a `warning` instead of a failure, such as `[429]` |
 * | `method`, `headers` | `GET`, none | The HTTP request |
 * | `followsRedirects` | `false` | Follow redirects that stay on the instance's address |
 * | `tls` | `false` | Use TLS, without verifying the certificate |
 * | `intervalMs`, `timeoutMs` | 10,000, 2,000 | Time between probes; limit for one probe |
 * | `fall`, `rise` | 3, 2 | Consecutive failures to become `failing`; successes to become `passing` |
 */
export type HealthCheckSpec = HttpCheckSpec | TcpCheckSpec | GrpcCheckSpec;

/** A check that the instance reports itself. It fails when no report comes in time. */
export interface TtlCheckSpec {
  readonly kind: 'ttl';
  /** How long a report counts. Default: 30,000. */
  readonly ttlMs?: number;
}

/** One of several checks. The name is unique in its instance. */
export type NamedCheckSpec = (HealthCheckSpec | TtlCheckSpec) & { readonly name: string };

/** What an instance says about one of its TTL checks. */
export interface CheckReport {
  readonly health: 'passing' | 'warning' | 'failing';
  /** For people; ignored with `passing`. A changed reason is a change for every consumer, so keep counters out of it. */
  readonly reason?: string | undefined;
}

/** The last result of one check. */
export interface CheckState {
  readonly name: string;
  readonly health: InstanceHealth;
  readonly reason?: string;
}

/** A template of the instance's URI, as Curator keeps it: literal parts, and variables such as `scheme`, `address`, `port`. */
export interface UriSpec {
  readonly parts: readonly { readonly value: string; readonly variable: boolean }[];
}

/** Curator's kinds of registration. Corral's static instances are `PERMANENT`, and all others `DYNAMIC`. */
export type ServiceType = 'DYNAMIC' | 'STATIC' | 'PERMANENT' | 'DYNAMIC_SEQUENTIAL';

/** How long an instance needs to finish its calls. An evacuation of its host waits for it. */
export interface InstanceDrain {
  /** The least time from the start of a drain until the instance may stop. */
  readonly minMs?: number | undefined;
  /** Whether it has calls in flight. It is `unknown` while the instance is UP, `quiet` if it has none but cannot count its connections, and absent if its process cannot tell. */
  readonly activity?: 'unknown' | 'busy' | 'quiet' | 'idle' | undefined;
  /** For people: the calls or connections that keep it busy. */
  readonly detail?: string | undefined;
}

/** The fields with which an instance registers. */
export interface InstanceSpec {
  /** The service that it is an instance of. */
  readonly service: string;
  /** Unique in the service; a random one by default. */
  readonly id?: string;
  /** Identifies one run of its process; an instance that restarts under the same id has a new one. */
  readonly incarnation?: string;
  /** The machine that it runs on, for `corral evacuate`. Consumers connect to `address`. */
  readonly host?: string;
  /** Further addresses of `host`, by which an evacuation finds processes there that name no host. */
  readonly hostAddresses?: readonly string[];
  /** Host name or IP address that consumers connect to. */
  readonly address: string;
  readonly port?: number;
  readonly sslPort?: number;
  /** Ports by name, such as `{ grpc: 50051, metrics: 9090 }`. Absent when there are none. */
  readonly ports?: Readonly<Record<string, number>>;
  readonly metadata?: Readonly<Record<string, string>>;
  /** Labels by which consumers select instances, such as `primary`. A tag has no comma. Absent when there are none. */
  readonly tags?: readonly string[];
  /** Where it runs; consumers of the same zone may prefer it. */
  readonly zone?: string;
  /** Its relative share of the load, from 0 (none) to 1,000,000. Default: 1. */
  readonly weight?: number;
  readonly version?: string;
  /** What the process says of itself: `DOWN` while it is not ready, and `DRAINING` when it stops. `UP` by default. */
  readonly status?: InstanceStatus;
  readonly drain?: InstanceDrain;
  readonly check?: HealthCheckSpec;
  /** Further checks; the worst result counts. Among their results, that of `check` is named `default`. Absent when there are none. */
  readonly checks?: readonly NamedCheckSpec[];
  readonly uriSpec?: UriSpec;
}

/** The lease that keeps an instance which has no session of its own. */
export interface InstanceLease {
  readonly leaseId: string;
  /** How long the instance stays after its last heartbeat. */
  readonly ttlMs: number;
}

/** Platforms have got no answer from the host of an instance. */
export interface HostProblem {
  /** An `unreachable` host makes the instance `failing`. The state is `unknown` if the host has never answered, or if the rules for probes forbid the address. */
  readonly state: 'unreachable' | 'unknown';
  /** This is when a platform found the problem, in milliseconds since 1970. */
  readonly sinceMs: number;
}

/** An instance as consumers see it. */
export interface ServiceInstance extends InstanceSpec {
  readonly id: string;
  readonly metadata: Readonly<Record<string, string>>;
  /** @fractional @minimum 0 */
  readonly weight: number;
  /** The override of an operator or an evacuation if there is one, and otherwise what the process says of itself. */
  readonly status: InstanceStatus;
  /** What the process says of itself. Absent while `status` is UP, for static instances, and in the records of earlier releases. */
  readonly ownStatus?: InstanceStatus;
  readonly health: InstanceHealth;
  /** Why `health` is `failing` or `warning`. */
  readonly healthReason?: string;
  /** The result of each check, if the instance has `checks`. */
  readonly checkResults?: readonly CheckState[];
  /** Only an instance from Consul's API can have this, because no session or lease shows that its host is alive. */
  readonly hostProblem?: HostProblem;
  /** When it registered, by its own clock, in milliseconds since 1970. */
  readonly registeredAtMs: number;
  readonly serviceType: ServiceType;
  readonly lease?: InstanceLease;
  /** Its registration vanished with many others, and self-preservation keeps it as it was last known. */
  readonly preserved?: true;
  /** @deprecated Use `preserved`. */
  readonly guarded?: true;
}

/** The fields that `Registration.update` can change. */
export type InstancePatch = Partial<Omit<InstanceSpec, 'service' | 'id'>>;

/** Whether the instance counts as healthy: it would be serving if its weight were above 0. */
export function takesWork({ health, status }: ServiceInstance): boolean {
  return isServing({ health, status, weight: 1 });
}
