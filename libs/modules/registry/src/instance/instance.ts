/** What a service says of one of its instances, and what consumers see of it. */
import { isServing } from '@corral/probes';
import type { InstanceDrain } from './instance-drain.js';

/** The status of an instance. A `DRAINING` instance finishes its calls, and gets no new ones. */
export type InstanceStatus = 'UP' | 'DOWN' | 'DRAINING';

/** The worst result of an instance's checks; `unknown` without any. An instance with a `warning` still gets calls. */
export type InstanceHealth = 'passing' | 'warning' | 'failing' | 'unknown';

/** What all kinds of active checks have in common. */
interface CheckTiming {
  /** The time from one check to the next. Default: 10,000. */
  readonly intervalMs?: number;
  /** How long one check may take. Default: 2,000. */
  readonly timeoutMs?: number;
  /**
   * The number of consecutive successes after which a failing check becomes `passing`. One is enough if the check has never passed.
   * Default: 2.
   */
  readonly rise?: number;
  /**
   * The number of consecutive failures after which a passing check becomes `failing`. The first probe of an instance decides at once.
   * Default: 3.
   */
  readonly fall?: number;
  /** After this many consecutive failures, a passing check becomes a `warning` until `fall` is reached. By default it stays passing. */
  readonly warnAfter?: number;
  /** The name of one of the instance's `ports`, to check in place of `port`. */
  readonly portName?: string;
}

/** An HTTP request that must return one of `statuses`, by default 2xx. */
export interface HttpCheckSpec extends CheckTiming {
  readonly kind: 'http';
  /** The request path, on the instance's own address. Default: `/health`. */
  readonly path?: string;
  /** The port to check. Default: the instance's `port`, or its `sslPort` with `tls`. */
  readonly port?: number;
  readonly tls?: boolean;
  /** The check asks for this name in the TLS handshake. Default: the name in the `Host` header. */
  readonly tlsServerName?: string;
  /** The HTTP method. The request has no body. Default: GET. */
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
  /** The port to check. Default: the instance's port. */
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
 * | `warningStatuses` | 429 while the instance is in service, unless `statuses` is set | HTTP statuses that give a `warning` instead of a failure |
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
  /**
   * A readable explanation, which is ignored with `passing`. Every consumer is notified of a changed reason, so keep counters out of it.
   */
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

/** The fields with which an instance registers. */
export interface InstanceSpec {
  /** The name of the service to which the instance belongs. */
  readonly service: string;
  /** The id of the instance, which is unique within its service. Default: a random id. */
  readonly id?: string;
  /** Identifies one run of its process; an instance that restarts under the same id has a new one. */
  readonly incarnation?: string;
  /** The machine on which the instance runs, for `corral evacuate`. Consumers connect to `address`. */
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
  /** The zone in which the instance runs. Consumers in the same zone may prefer it. */
  readonly zone?: string;
  /** The instance's relative share of the load, from 0 (none) to 1,000,000. Default: 1. */
  readonly weight?: number;
  readonly version?: string;
  /** The status that the process reports: `DOWN` while it is not ready, and `DRAINING` when it stops. Default: `UP`. */
  readonly status?: InstanceStatus;
  readonly drain?: InstanceDrain;
  readonly check?: HealthCheckSpec;
  /** Further checks, of which the worst result counts. In the results, `check` has the name `default`. Absent when there are none. */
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
  /** When a platform found the problem, in milliseconds since 1970. */
  readonly sinceMs: number;
}

/** An instance as consumers see it. */
export interface ServiceInstance extends InstanceSpec {
  readonly id: string;
  readonly metadata: Readonly<Record<string, string>>;
  /** @fractional @minimum 0 */
  readonly weight: number;
  /** The status that an operator or an evacuation has set, or otherwise the status that the process reports. */
  readonly status: InstanceStatus;
  /**
   * The status that the process itself reports. Absent while `status` is UP, and for static instances.
   */
  readonly ownStatus?: InstanceStatus;
  readonly health: InstanceHealth;
  /** Why `health` is `failing` or `warning`. */
  readonly healthReason?: string;
  /** The result of each check, if the instance has `checks`. */
  readonly checkResults?: readonly CheckState[];
  /**
   * Set while the instance's host does not answer. Only an instance from Consul's API can have this field, because no session or lease
   * shows that its host is alive.
   */
  readonly hostProblem?: HostProblem;
  /** When the instance registered, by its own clock, in milliseconds since 1970. */
  readonly registeredAtMs: number;
  readonly serviceType: ServiceType;
  readonly lease?: InstanceLease;
  /** Set if the registration vanished together with many others, and self-preservation keeps the instance as it was last known. */
  readonly preserved?: true;
}

/** The fields that `Registration.update` can change. */
export type InstancePatch = Partial<Omit<InstanceSpec, 'service' | 'id'>>;

/** Whether the instance counts as healthy: it would be serving if its weight were above 0. */
export function takesWork({ health, status }: ServiceInstance): boolean {
  return isServing({ health, status, weight: 1 });
}
