import { type Client, ConnectionLossError, NodeExistsError, NoNodeError, SessionExpiredError } from '@corral/client';
import { type CandidateOptions, Failover, FailoverGroup } from '@corral/failover';
import { Election, type Grant, Mutex } from '@corral/recipes';
import {
  type DeclarationResult,
  type GroupOptions,
  ShardGroup,
  ShardMap,
  ShardWorker,
  type ShardWorkerOptions,
} from '@corral/sharding';
import { type ActiveFinder, Coordination, type JobTurn, type ShardOwners } from '../ports/coordination.js';

/** The znode below which the elections of `@Leader` are, by name: where `corral elect` and platforms look for them. */
export const ELECTIONS_PATH = '/elections';
/** The znode below which the jobs of `@Exclusive` are, by name. Each holds when the last run was due. */
export const JOBS_PATH = '/corral/jobs';
/**
 * Each name that is in use has a znode here, with one ephemeral child for each of its users. The folder is among the jobs because the
 * ACLs of every release let services write there. The name of a job cannot begin with an underscore.
 */
export const NAME_USERS_PATH = `${JOBS_PATH}/_users`;

interface Call {
  readonly signal: AbortSignal;
}

/** Coordination by the recipes and modules, on a session with the ensemble. */
export class DirectCoordination extends Coordination {
  readonly #client: Client;

  constructor(
    client: Client,
    readonly actives: ActiveFinder = new Failover(client),
  ) {
    super();
    this.#client = client;
  }

  lead(election: string, id: string, action: (grant: Grant) => Promise<void>, call: Call): Promise<void> {
    return new Election(this.#client, `${ELECTIONS_PATH}/${election}`, { id }).run(action, call);
  }

  async inTurn<T>(job: string, action: (turn: JobTurn) => Promise<T>, { signal }: Call): Promise<T> {
    const client = this.#client;
    const path = `${JOBS_PATH}/${job}`;
    // The znode is created before the lock, which would make it a container.
    await client.ensurePath(path, { mode: 'persistent', signal });
    const turnOf = (grant: Grant): JobTurn => ({
      grant,
      lastRunMs: async () => Number((await client.get(path)).data.toString()),
      serverTimeMs: async () => (await client.get(grant.fence.path)).stat.ctimeMs,
      recordRun: (dueAtMs) => this.#recordRun(path, dueAtMs, grant),
    });
    return new Mutex(client, `${path}/lock`).run((grant) => action(turnOf(grant)), { signal });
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

  /** The replicas of a service share one znode, and another replica creates it again when its owner has gone. So the list stays short. */
  async *useName(name: string, user: string, { signal }: Call): AsyncIterable<readonly string[]> {
    const path = `${NAME_USERS_PATH}/${name}`;
    let isOwner = false;
    try {
      for await (const list of this.#client.watchChildren(path, { signal })) {
        if (list?.children.includes(user) === true) yield list.children;
        else if (await this.#createUser(`${path}/${user}`, signal)) isOwner = true;
      }
    } finally {
      // A client that the application has provided outlives it. Otherwise the end of the session deletes the znode anyway.
      if (isOwner) this.#client.delete(`${path}/${user}`).catch(() => undefined);
    }
  }

  /** Resolves with `false` if another replica was faster. */
  async #createUser(path: string, signal: AbortSignal): Promise<boolean> {
    for (;;) {
      try {
        await this.#client.create(path, undefined, { mode: 'ephemeral', createParents: true, signal });
        return true;
      } catch (error) {
        if (error instanceof NodeExistsError) return false;
        if (![ConnectionLossError, NoNodeError, SessionExpiredError].some((type) => error instanceof type)) throw error;
      }
    }
  }

  /** The record is written again after a lost connection, because without it the next in line would run the job a second time. */
  async #recordRun(path: string, dueAtMs: number, grant: Grant): Promise<void> {
    while (grant.isHeld) {
      try {
        await this.#client.set(path, String(dueAtMs), { fence: grant.fence });
        return;
      } catch (error) {
        if (!(error instanceof ConnectionLossError)) throw error;
      }
    }
  }
}
