import type { Client } from '@corral/client';
import { type CandidateOptions, Failover, FailoverGroup } from '@corral/failover';
import { Election, type Grant } from '@corral/recipes';
import {
  inJobTurn,
  type JobRun,
  type JobTurn,
  type NameUser,
  ownHostName,
  readJob,
  type ReplicaJobHistory,
  storeRun,
  type UsedName,
  useName,
} from '@corral/recipes/internal';
import { isEvacuated, type Layout } from '@corral/registry/internal';
import {
  type DeclarationResult,
  type GroupOptions,
  ShardGroup,
  ShardMap,
  ShardWorker,
  type ShardWorkerOptions,
} from '@corral/sharding';
import { type ActiveFinder, Coordination, type ShardOwners } from '../ports/ports.js';

/** The parent znode of the elections of `@Leader`. `corral elect` and platforms look for elections under the same path. */
export const ELECTIONS_PATH = '/elections';

interface Call {
  readonly signal: AbortSignal;
}

/** Coordination by the recipes and modules, on a session with the ensemble. */
export class DirectCoordination extends Coordination {
  readonly #client: Client;
  readonly #layout: Layout;

  constructor(
    client: Client,
    layout: Layout,
    readonly actives: ActiveFinder = new Failover(client),
  ) {
    super();
    this.#client = client;
    this.#layout = layout;
  }

  lead(election: string, id: string, action: (grant: Grant) => Promise<void>, call: Call): Promise<void> {
    return new Election(this.#client, `${ELECTIONS_PATH}/${election}`, { id }).run(action, call);
  }

  async *countContenders(election: string, call: Call): AsyncIterable<number> {
    for await (const list of this.#client.watchChildren(`${ELECTIONS_PATH}/${election}`, call))
      yield list?.children.length ?? 0;
  }

  inTurn<T>(job: string, action: (turn: JobTurn) => Promise<T>, { signal }: Call): Promise<T> {
    return inJobTurn(this.#client, job, action, signal);
  }

  async readJob(job: string, call: Call): Promise<ReplicaJobHistory> {
    const history = await readJob(this.#client, job, call);
    return {
      ...history,
      isHostEvacuated: await isEvacuated(this.#client, this.#layout, { host: ownHostName() }, call),
    };
  }

  storeRun(job: string, run: JobRun, call: Call): Promise<void> {
    return storeRun(this.#client, job, run, call);
  }

  candidate(group: string, options: CandidateOptions): FailoverGroup {
    return new FailoverGroup(this.#client, group, options);
  }

  shardWorker(group: string, options: ShardWorkerOptions): ShardWorker {
    return new ShardWorker(this.#client, group, options);
  }

  declareShards(group: string, options: GroupOptions, call: Call): Promise<DeclarationResult> {
    return new ShardGroup(this.#client, group).declare(options, call);
  }

  shardOwners(group: string): ShardOwners {
    return new ShardMap(this.#client, group);
  }

  useName(used: UsedName, user: NameUser, { signal }: Call): AsyncIterable<readonly NameUser[]> {
    return useName(this.#client, used, user, signal);
  }
}
