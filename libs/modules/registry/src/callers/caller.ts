/**
 * How a caller follows a service. `dns` and `poll` callers have read the instances recently. A `foreign` caller is a ZooKeeper client of
 * another project.
 */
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

/** An instance that a pool has ejected, and that has not answered it since. The times are those of the caller's wall clock. */
export interface SetAsideInstance {
  readonly id: string;
  /** Why the pool has ejected it, such as `5 calls in a row failed`. */
  readonly reason: string;
  readonly sinceMs: number;
  /** When the report lapses unless the instance is ejected again. */
  readonly untilMs: number;
}

/** A process that follows the instances of a service. A `platform` is listed only if it does not answer for its own callers. */
export interface ServiceCaller extends CallerIdentity {
  readonly kind: CallerKind;
  /** The revision that the caller has applied. For a stream that does not confirm, this is the revision that was sent to it. */
  readonly revision?: string | undefined;
  /**
   * Whether the caller has the current revision. A `silent` caller is present but does not answer, and an `unknown` caller has no way to
   * answer.
   */
  readonly state: 'current' | 'behind' | 'silent' | 'unknown';
  /** Whether the caller confirms drains. */
  readonly confirms: boolean;
  /** The number of unfinished calls that a pool has to the service. In a drain report, only calls to the draining instances count. */
  readonly callsInFlight?: number | undefined;
  /** The instances that a pool has set aside, at most 20. The field is absent if there are none. */
  readonly setAside?: readonly SetAsideInstance[] | undefined;
}

/** The callers of one service, on all platforms and members. */
export interface ServiceCallers {
  readonly service: string;
  /** The current revision of the service. Revisions with the same text after the hyphen have the same instances. */
  readonly revision: string;
  /** The callers, first those that have set an instance aside, and then those that are not current. The list has at most 1000 entries. */
  readonly callers: readonly ServiceCaller[];
  readonly total: number;
  /** Why there may be further callers. */
  readonly gaps: readonly string[];
}

export interface CallEdge {
  /** The calling service. It is absent for callers that name no service of their own. */
  readonly from?: string | undefined;
  readonly to: string;
  readonly callers: number;
  /** How many of the callers report that all their recent calls have failed. Only pools that use a platform report that. */
  readonly failing?: number | undefined;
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
  /** How many of the confirmed callers are proxies or templates, whose calls in flight Corral cannot see. */
  readonly proxies: number;
  /** The callers that can confirm but have not done so yet. The list has at most 100 entries. */
  readonly waitingFor: readonly ServiceCaller[];
  /** Why there may be callers that cannot confirm. Those get a fixed wait. */
  readonly unconfirmable: readonly string[];
  /** How long clients may keep a DNS answer that names the instances. Absent if no platform can have given one. */
  readonly cacheMs?: number | undefined;
  /**
   * The names of the proxies that forward TCP to the service, and so keep using their open connections. The list has at most 100 entries,
   * and is absent if there are none.
   */
  readonly tcpProxies?: readonly string[] | undefined;
}

/** What an instance is working on, as its own process sees it. */
export interface InstanceActivity {
  /** Requests, response bodies, streams and WebSockets that have not ended. Without this number, every connection counts as a call. */
  readonly calls?: number | undefined;
  /** Whether a request has had no answer yet. Such a call ends by itself, unlike a stream or a connection that is kept open. */
  readonly hasOpenRequest?: boolean | undefined;
  /** Whether the program has had the last word on every connection, as on one that is kept alive. TLS and HTTP/2 can still hide a call. */
  readonly isAnswered?: boolean | undefined;
  /** How long ago the last connection was closed, if that is known. It shows a caller that connects for each call. */
  readonly sinceClosedMs?: number | undefined;
  /** The open connections of its callers. */
  readonly connections: number;
  /**
   * Whether the traffic of every connection has shown only polls, such as scrapes. An evacuation does not wait for such connections. A
   * shutdown does, because traffic can hide a call.
   */
  readonly isOnlyPolled?: boolean | undefined;
  /** Whether `connections` leaves out the connections of some server. An evacuation then cannot rule out that a caller still holds one. */
  readonly hasUncountedConnections?: boolean | undefined;
  /** The total number of calls that have begun. If some connections are uncounted, this number shows whether calls still arrive. */
  readonly startedCalls?: number | undefined;
  /** The addresses of the connected callers, so that a drain can report which callers keep it from finishing. */
  readonly peers?: readonly string[] | undefined;
}
