import type { WorkerLease } from '@corral/api';
import {
  type Implementation,
  type ShardGroupRef,
  SHARDING,
  type ShardingOperations,
  shardingOperations,
} from '@corral/api/internal';
import { Journal } from '@corral/recipes/internal';
import { decodeDefinition, Layout } from '@corral/sharding/internal';
import { Inject, Injectable } from '@nestjs/common';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { ApiService, type Served, type ServedCall } from '../../core/operations/api.service.js';
import type { Call, FeedState, Follow, Wait } from '../../core/operations/call.js';
import { Operation } from '../../core/operations/operation.decorator.js';
import { ANONYMOUS, type Subject } from '../../core/security/access.js';
import { actorOf } from '../../core/security/author.js';
import { AssignmentFeeds } from './assignment-feeds.js';
import { JoinDto } from './dto/worker.dto.js';
import type { GroupOperation } from './group-thread.js';
import { type GroupSize, GroupThreads, isLarge } from './group-threads.js';
import { OwnersFeeds } from './owners-feeds.js';
import { type AssignmentWait, ShardWorkers, type WorkerReport } from './shard-workers.js';

const theGroup = (group: string): Subject => ({ kind: 'shard-group', group });

/** The operations on groups of shards: for operators, for programs that route by key, and for workers. */
@Injectable()
export class ShardingService extends ApiService<ShardingOperations> {
  @Inject(ShardWorkers) private readonly workers!: ShardWorkers;
  @Inject(AssignmentFeeds) private readonly assignmentFeeds!: AssignmentFeeds;
  protected readonly operations: Served<ShardingOperations>;
  readonly #direct: Implementation<ShardingOperations>;

  constructor(
    ensemble: Ensemble,
    private readonly ownersFeeds: OwnersFeeds,
    private readonly threads: GroupThreads,
    journal: Journal,
  ) {
    super(SHARDING, ensemble, { field: 'group', of: theGroup });
    const direct = (this.#direct = shardingOperations({ client: ensemble.client, journal }));
    /** Large groups are planned in worker threads, which have deadlines of their own. */
    const bySize =
      (name: GroupOperation) =>
      async (request: ShardGroupRef & GroupSize, served: ServedCall): Promise<never> => {
        if (!(await this.#isLarge(request))) return direct[name](request as never, served) as Promise<never>;
        const input = { request, author: served.actor.name };
        const json = await threads.callForJson(name, request.group, input, name === 'move' ? served.signal : undefined);
        return (name === 'move' ? undefined : json) as never;
      };
    this.operations = {
      ...direct,
      ...{
        status: bySize('status'),
        create: bySize('create'),
        plan: bySize('plan'),
        apply: bySize('apply'),
        move: bySize('move'),
      },
      list: async (request, served) => ({
        groups: this.readable(served.call, (await direct.list(request, served)).groups),
      }),
      findOwner: ({ group, key }) => ownersFeeds.during(group, async (feed) => feed.find(key)),
    };
  }

  /** For the platform's own overview. @throws UnknownGroupError */
  async unservedCount(group: string): Promise<number> {
    if (await this.#isLarge({ group })) return this.threads.call('unservedCount', group, undefined);
    const call = { actor: actorOf(ANONYMOUS), signal: this.ensemble.deadline() };
    return (await this.#direct.status({ group }, call)).unserved.length;
  }

  @Operation({ role: 'reader', on: theGroup })
  owners(_call: Call, group: string, wait?: Wait): Promise<FeedState> {
    return this.ownersFeeds.during(group, async (feed) => {
      feed.throwIfMissing();
      await wait?.(feed);
      return { event: feed.full!, isCurrent: this.ensemble.isConnected };
    });
  }

  @Operation({ role: 'reader', on: theGroup })
  watchOwners(_call: Call, group: string, follow: Follow): Promise<void> {
    return this.ownersFeeds.during(group, (feed) => {
      feed.throwIfMissing();
      return follow(feed);
    });
  }

  /** A worker whose lease does not reach it leaves again. */
  @Operation({ role: 'writer', on: theGroup })
  join(call: Call, group: string, input: JoinDto): Promise<WorkerLease> {
    return call.whileConnected(
      (signal) => this.workers.join(group, input, signal),
      ({ leaseId }) => void this.workers.leave(group, leaseId).catch(() => undefined),
    );
  }

  @Operation({ role: 'writer', on: theGroup, rate: 'renewals' })
  report(
    _call: Call,
    group: string,
    leaseId: string,
    report: WorkerReport,
    wait?: AssignmentWait,
  ): Promise<WorkerLease> {
    return this.workers.report(group, leaseId, report, wait);
  }

  @Operation({ role: 'writer', on: theGroup, rate: 'reads' })
  async watchAssignment(_call: Call, group: string, leaseId: string, follow: Follow): Promise<void> {
    await this.assignmentFeeds.duringLease(await this.workers.find(group, leaseId), follow);
  }

  @Operation({ role: 'writer', on: theGroup })
  leave(_call: Call, group: string, leaseId: string): Promise<void> {
    return this.workers.leave(group, leaseId);
  }

  async #isLarge({ group, ...size }: ShardGroupRef & GroupSize): Promise<boolean> {
    const { client } = this.ensemble;
    const { definition } = new Layout(group);
    const call = { signal: this.ensemble.deadline() };
    const [, znode] = await Promise.all([client.sync(definition, call), client.getOrUndefined(definition, call)]);
    return isLarge(znode && decodeDefinition(znode.data), size);
  }
}
