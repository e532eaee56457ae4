/** The interfaces behind which a process uses either the platforms or a session of its own. */
import type { Api } from '@corral/api';
import type { TrafficSource } from '@corral/api/internal';
import type { ConnectionState, HostAddress } from '@corral/client';
import type { CandidateOptions, Failover, FailoverGroup } from '@corral/failover';
import type {
  CloseOptions,
  ConfigSnapshot,
  ConfigSubscription,
  SnapshotHandler,
  SnapshotValidator,
  SubscribeOptions,
  SubscriptionFailure,
} from '@corral/live-config';
import type { Declaration, FlagMeter } from '@corral/live-config/internal';
import type { Grant } from '@corral/recipes';
import type {
  ClaimedRun,
  ClaimRefusal,
  JobClaim,
  JobOrders,
  JobRun,
  NameUser,
  Reach,
  UsedName,
} from '@corral/recipes/internal';
import type { InstancePool, InstanceSpec, PoolOptions, Registration } from '@corral/registry';
import type { DeclarationResult, GroupOptions, ShardMap, ShardWorker, ShardWorkerOptions } from '@corral/sharding';
import type { HostClock } from '@corral/timing';

/** The services that each kind of connection, direct or through a platform, provides to the module. */
export interface Ports {
  readonly api: Api;
  readonly connection: Connection;
  readonly discovery: Discovery;
  readonly configuration: Configuration;
  readonly coordination: Coordination;
}

/** The part of `ConfigSubscription` that this package uses. */
export interface ConfigSource {
  /** The current release. */
  readonly current: ConfigSnapshot;
  /** Whether the ensemble is unreachable, so that there may be a newer release. */
  readonly isStale: boolean;
  /** The newest release that was not applied, and why. */
  readonly lastFailure: SubscriptionFailure | undefined;
  /** Calls the handler after each new snapshot. An error rejects the release. */
  onChange(handler: SnapshotHandler): () => void;
  /** @internal Lets a further validator judge the releases from now on, and returns a function that removes it. */
  addValidator?(validator: SnapshotValidator): () => void;
  /** @internal Declares the keys that the process reads, in the background. */
  declare?(declaration: Declaration): void;
  /** @internal Reports the evaluations of flags that the meter counts, from now on. */
  meterFlags?(meter: FlagMeter): void;
  /** @internal A platform's snapshots do not say whether they are in a rollout, so this method asks. */
  isCandidate?(release: ConfigSnapshot): Promise<boolean>;
  /** @internal Whether other replicas try a release, and should therefore get the jobs. */
  readonly yieldsJobs?: boolean | undefined;
  /** Ends the subscription. */
  close?(options?: CloseOptions): Promise<void>;
}

/** A subscription that has its first release. */
export type Subscription = ConfigSource & Pick<ConfigSubscription, 'countRequest' | 'setHealthy' | 'setReservations'>;

/** A supervisor needs these methods too, because it restarts the program that uses the values. */
export type FullSubscription = Subscription & Pick<ConfigSubscription, 'applyAgain' | 'setBlocked' | 'rejectCandidate'>;

/** Subscribes to the configuration of an application. */
export abstract class Configuration {
  /** Resolves with the first release that the validators accept. @throws ConfigNotReadyError */
  abstract subscribe(
    scope: { readonly namespace: string; readonly application: string },
    options: SubscribeOptions,
  ): Promise<FullSubscription>;
}

/** What the health indicator reads of a connection. */
export interface ConnectionStatus {
  readonly state: ConnectionState;
  /** Why the servers have permanently refused this process, for example because of wrong credentials. An outage never sets this field. */
  readonly refusal?: string | undefined;
}

/**
 * The connection of the application to Corral. The module's features use Corral only through this class and the others in this folder.
 * These classes mention no session and no znode, so that a platform can provide them too.
 */
export abstract class Connection implements ConnectionStatus {
  abstract readonly state: ConnectionState;
  abstract readonly refusal: string | undefined;
  abstract readonly clock: HostClock;
  /** The route to these servers decides which address of this machine is registered. */
  abstract readonly servers: readonly HostAddress[];
  /** Ends the registrations and pools. Then it closes the connection, unless the application provided the connection itself. */
  abstract close(): Promise<void>;
}

interface Call {
  readonly signal: AbortSignal;
}

/** Tells which candidate of a failover group is active. */
export interface ActiveFinder extends Pick<Failover, 'activeOf' | 'connection' | 'watch'> {
  /** A session has no such method, because it keeps its process alive anyway. */
  readonly watchInBackground?: Failover['watch'];
}

/** Tells which worker owns the shard of a key. */
export interface ShardOwners extends Pick<ShardMap, 'close' | 'ownerOf' | 'ready'> {
  /** Yields after each change of an owner, until it is closed. */
  watch(): AsyncIterable<unknown>;
}

/** Decides which instance runs a method with `@Leader`, `@Exclusive`, `@RunWhileActive` or `@ServeShards`. */
export abstract class Coordination {
  abstract readonly actives: ActiveFinder;
  /** Runs the action whenever this process leads, until the signal aborts. */
  abstract lead(election: string, id: string, action: (grant: Grant) => Promise<void>, call: Call): Promise<void>;
  /** Yields how many processes lead or wait in line, now and after each change, until the signal aborts. */
  abstract countContenders(election: string, call: Call): AsyncIterable<number>;
  /** Claims a run once, and waits while Corral is unreachable. `claimNow` is called just before the claim is sent. */
  abstract claimRun(
    job: string,
    claimNow: () => JobClaim,
    call: Call & { readonly silenceMs?: number | undefined },
  ): Promise<ClaimedRun | ClaimRefusal>;
  /** Yields the orders for the replicas of a job, now and after each change, until the signal aborts. It keeps no process alive. */
  abstract followJob(job: string, call: Call): AsyncIterable<JobOrders>;
  /** Waits while Corral is unreachable. */
  abstract storeRun(job: string, run: JobRun, call: Call): Promise<void>;
  /** The candidate does nothing before `run`. @throws InvalidOptionError */
  abstract candidate(group: string, options: CandidateOptions): Pick<FailoverGroup, 'run'>;
  /** The worker does nothing before `serve`. @throws InvalidOptionError */
  abstract shardWorker(group: string, options: ShardWorkerOptions): ShardWorker;
  /** Creates the group, or adds the shards that it lacks. */
  abstract declareShards(group: string, options: GroupOptions, call: Call): Promise<DeclarationResult>;
  abstract shardOwners(group: string): ShardOwners;
  /** Lists `user` among the users of a name until the signal aborts, and yields all of its users after each change. */
  abstract useName(used: UsedName, user: NameUser, call: Call): AsyncIterable<readonly NameUser[]>;
}

/** Registers this instance, and finds those of other services. */
export abstract class Discovery {
  /** Says which instances the pools of this process may use. */
  abstract readonly reach: Reach;
  /** Waits while Corral is unreachable. The instance then stays registered across outages, until it leaves. */
  abstract register(
    spec: InstanceSpec,
    call: { readonly signal: AbortSignal; readonly traffic?: TrafficSource },
  ): Promise<Registration>;
  /** The pool confirms drains in the name of this process. */
  abstract pool(service: string, options: PoolOptions): InstancePool;
}
