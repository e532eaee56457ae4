/** `dns` and `poll` have read the instances lately. `foreign` is a ZooKeeper client of another project or an earlier release. */
export type CallerKind = 'pool' | 'stream' | 'proxy' | 'template' | 'dns' | 'poll' | 'foreign' | 'platform';

/** How a process is named among the callers of a service. */
export interface CallerIdentity {
  /** The name of its process, or else its token, session or address. */
  readonly name: string;
  readonly host?: string | undefined;
  readonly incarnation?: string | undefined;
  /** The service that the caller itself belongs to. */
  readonly service?: string | undefined;
}

/** A process that follows the instances of a service. A `platform` is listed only if it does not answer for its own callers. */
export interface ServiceCaller extends CallerIdentity {
  readonly kind: CallerKind;
  /** The revision that it has applied; for a stream that does not confirm, the one that it was sent. */
  readonly revision?: string | undefined;
  /** `silent`: it is present, and does not answer. `unknown`: it has no way to answer. */
  readonly state: 'current' | 'behind' | 'silent' | 'unknown';
  /** Whether it confirms drains. */
  readonly confirms: boolean;
  /** For a pool: its unfinished calls to the service, or in a drain to the drained instances. */
  readonly callsInFlight?: number | undefined;
}

/** The callers of one service, on all platforms and members. */
export interface ServiceCallers {
  readonly service: string;
  /** The current revision of the service. Revisions with the same text after the hyphen have the same instances. */
  readonly revision: string;
  /** At most 1000, those that are not current first. */
  readonly callers: readonly ServiceCaller[];
  readonly total: number;
  /** Why there may be further callers. */
  readonly gaps: readonly string[];
}

export interface CallEdge {
  /** Absent for callers that name no service of their own. */
  readonly from?: string | undefined;
  readonly to: string;
  readonly callers: number;
}

/** Which service calls which. */
export interface CallGraph {
  readonly edges: readonly CallEdge[];
  /** Why there may be further edges. */
  readonly gaps: readonly string[];
}

/** What the callers of a service say about instances that are draining. */
export interface DrainReport {
  /** How many callers have confirmed. */
  readonly confirmed: number;
  /** How many of those are proxies or templates, whose calls in flight Corral cannot see. */
  readonly proxies: number;
  /** Callers that can confirm, and have not; at most 100. */
  readonly waitingFor: readonly ServiceCaller[];
  /** Why there may be callers that cannot confirm. Those get a fixed wait. */
  readonly unconfirmable: readonly string[];
  /** How long clients may keep a DNS answer that names the instances. Absent if no platform can have given one. */
  readonly cacheMs?: number | undefined;
  /** Names of proxies that forward TCP to the service, and so keep using their open connections; at most 100. Absent if there are none. */
  readonly tcpProxies?: readonly string[] | undefined;
}

/** What an instance is working on, as its own process sees it. */
export interface InstanceActivity {
  /** Requests, response bodies, streams and WebSockets that have not ended. Without this number, every connection counts as a call. */
  readonly calls?: number | undefined;
  /** The open connections of its callers. */
  readonly connections: number;
  /** Set if `connections` lacks those of some server. An evacuation then cannot rule out that a caller still holds one. */
  readonly hasUncountedConnections?: boolean | undefined;
  /** With uncounted connections: how many calls have begun in all, which shows whether calls still arrive. */
  readonly startedCalls?: number | undefined;
  /** The addresses of those callers, so that a drain can name who keeps it from finishing. */
  readonly peers?: readonly string[] | undefined;
}
