import type { Client } from '@corral/client';
import { type CandidateOptions, Failover, FailoverGroup } from '@corral/failover';
import { Election, type Grant } from '@corral/recipes';
import {
  type ClaimedRun,
  type ClaimRefusal,
  claimRun,
  followJob,
  type JobClaim,
  jobLockPathOf,
  type JobOrders,
  type JobRun,
  type NameUser,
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
import { ServerClock } from './server-clock.js';

/** The parent znode of the elections of `@Leader`. `corral elect` and platforms look for elections under the same path. */
export const ELECTIONS_PATH = '/elections';

interface Call {
  readonly signal: AbortSignal;
}

/** Coordination by the recipes and modules, on a session with the ensemble. */
export class DirectCoordination extends Coordination {
  readonly #client: Client;
  readonly #layout: Layout;
  readonly #serverClock: ServerClock;

  constructor(
    client: Client,
    layout: Layout,
    readonly actives: ActiveFinder = new Failover(client),
  ) {
    super();
    this.#client = client;
    this.#layout = layout;
    this.#serverClock = new ServerClock(client);
  }

  lead(election: string, id: string, action: (grant: Grant) => Promise<void>, call: Call): Promise<void> {
    return new Election(this.#client, `${ELECTIONS_PATH}/${election}`, { id }).run(action, call);
  }

  async *countContenders(election: string, call: Call): AsyncIterable<number> {
    for await (const list of this.#client.watchChildren(`${ELECTIONS_PATH}/${election}`, call))
      yield list?.children.length ?? 0;
  }

  /** A session can watch the lock, so a call that has to wait for another run claims again as soon as that has ended. */
  async claimRun(job: string, claimNow: () => JobClaim, { signal }: Call): Promise<ClaimedRun | ClaimRefusal> {
    for (let wasLocked = true; ; wasLocked = await this.#untilHolderLeaves(job, signal)) {
      const answer = await this.#claimOnce(job, claimNow, signal);
      if (answer !== 'wait' || !wasLocked) return answer;
    }
  }

  /** Resolves with `false` if the lock has no holder. */
  async #untilHolderLeaves(job: string, signal: AbortSignal): Promise<boolean> {
    let first: readonly string[] | undefined;
    for await (const list of this.#client.watchChildren(jobLockPathOf(job), { signal })) {
      const names = list?.children ?? [];
      first ??= names;
      if (first.length === 0 || !first.every((name) => names.includes(name))) break;
    }
    return first !== undefined && first.length > 0;
  }

  async #claimOnce(job: string, claimNow: () => JobClaim, signal: AbortSignal): Promise<ClaimedRun | ClaimRefusal> {
    const client = this.#client;
    await client.connected({ signal });
    await this.#serverClock.update(job, signal);
    const claim = claimNow();
    const isHostEvacuated = (): Promise<boolean> => isEvacuated(client, this.#layout, { host: claim.host }, { signal });
    return claimRun({ client, signal, isHostEvacuated, nowMs: this.#serverClock.nowMs }, job, claim);
  }

  followJob(job: string, { signal }: Call): AsyncIterable<JobOrders> {
    return followJob(this.#client, job, this.#serverClock.nowMs, signal);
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
