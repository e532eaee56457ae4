import type { CandidateOptions, Failover, FailoverGroup } from '@corral/failover';
import type { Grant } from '@corral/recipes';
import type { DeclarationResult, GroupOptions, ShardMap, ShardWorker, ShardWorkerOptions } from '@corral/sharding';

interface Call {
  readonly signal: AbortSignal;
}

/** The turn of this process at a job of `@Exclusive`. It lasts while the process holds the job's lock. */
export interface JobTurn {
  readonly grant: Grant;
  /** Reads when the last run was due. It is 0 if the job has never run. */
  lastRunMs(): Promise<number>;
  /** Reads when this process asked for the lock, by the clock of Corral's servers. */
  serverTimeMs(): Promise<number>;
  /** Records a run, unless the lock has been lost. */
  recordRun(dueAtMs: number): Promise<void>;
}

/** Tells which candidate of a failover group is active. */
export type ActiveFinder = Pick<Failover, 'activeOf' | 'connection' | 'watch'>;

/** Tells which worker owns the shard of a key. */
export type ShardOwners = Pick<ShardMap, 'close' | 'ownerOf' | 'ready' | 'watch'>;

/** Decides which instance runs a method with `@Leader`, `@Exclusive`, `@RunWhileActive` or `@ServeShards`. */
export abstract class Coordination {
  abstract readonly actives: ActiveFinder;
  /** Runs the action whenever this process leads, until the signal aborts. */
  abstract lead(election: string, id: string, action: (grant: Grant) => Promise<void>, call: Call): Promise<void>;
  /** Waits in line for the lock of a job, and holds it until the action has ended. */
  abstract inTurn<T>(job: string, action: (turn: JobTurn) => Promise<T>, call: Call): Promise<T>;
  /** The candidate does nothing before `run`. @throws InvalidOptionError */
  abstract candidate(group: string, options: CandidateOptions): Pick<FailoverGroup, 'run'>;
  /** The worker does nothing before `serve`. @throws InvalidOptionError */
  abstract shardWorker(group: string, options: ShardWorkerOptions): ShardWorker;
  /** Creates the group, or adds the shards that it lacks. */
  abstract declareShards(group: string, options: GroupOptions, call: Call): Promise<DeclarationResult>;
  abstract shardOwners(group: string): ShardOwners;
  /** Lists `user` among the users of a name until the signal aborts, and yields all of its users after each change. */
  abstract useName(name: string, user: string, call: Call): AsyncIterable<readonly string[]>;
}
