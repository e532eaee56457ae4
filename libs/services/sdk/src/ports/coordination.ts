import type { CandidateOptions, Failover, FailoverGroup } from '@corral/failover';
import type { Grant } from '@corral/recipes';
import type { ReplicaJobHistory, JobRun, JobTurn, NameUser, UsedName } from '@corral/recipes/internal';
import type { DeclarationResult, GroupOptions, ShardMap, ShardWorker, ShardWorkerOptions } from '@corral/sharding';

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
  /** Waits in line for the lock of a job, and holds it until the action has ended. */
  abstract inTurn<T>(
    job: string,
    action: (turn: JobTurn) => Promise<T>,
    call: Call & { readonly silenceMs?: number | undefined },
  ): Promise<T>;
  abstract readJob(job: string, call: Call): Promise<ReplicaJobHistory>;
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
