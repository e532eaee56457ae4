import {
  type Implementation,
  Journal,
  type ShardGroupRef,
  SHARDING,
  type ShardingOperations,
  shardingOperations,
  theShardGroup,
} from '@corral/api/internal';
import { actorOf, ANONYMOUS, readable } from '@corral/serving';
import { decodeDefinition, Layout } from '@corral/sharding/internal';
import { Injectable } from '@nestjs/common';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { ApiService, type Served, type ServedCall } from '../../core/operations/api.service.js';
import type { GroupOperation } from './group-thread.js';
import { type GroupSize, GroupThreads, isLarge } from './group-threads.js';
import { OwnersFeeds } from './owners-feeds.js';

/** The operations on groups of shards, for operators and for programs that route by key. */
@Injectable()
export class ShardingService extends ApiService<ShardingOperations> {
  protected readonly operations: Served<ShardingOperations>;
  readonly #direct: Implementation<ShardingOperations>;

  constructor(
    ensemble: Ensemble,
    ownersFeeds: OwnersFeeds,
    private readonly threads: GroupThreads,
    journal: Journal,
  ) {
    super(SHARDING, ensemble);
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
      status: bySize('status'),
      create: bySize('create'),
      plan: bySize('plan'),
      apply: bySize('apply'),
      move: bySize('move'),
      list: async (request, served) => {
        const { groups } = await direct.list(request, served);
        return { groups: readable(served.call.caller, groups, (group) => theShardGroup({ group })) };
      },
      findOwner: ({ group, key }) => ownersFeeds.during(group, async (feed) => feed.find(key)),
    };
  }

  /** Counts the unserved shards of a group, for the platform's overview and metrics. @throws UnknownGroupError */
  async unservedCount(group: string): Promise<number> {
    if (await this.#isLarge({ group })) return this.threads.call('unservedCount', group, undefined);
    const call = { actor: actorOf(ANONYMOUS), signal: this.ensemble.deadline() };
    return (await this.#direct.status({ group }, call)).unserved.length;
  }

  async #isLarge({ group, ...size }: ShardGroupRef & GroupSize): Promise<boolean> {
    const { client } = this.ensemble;
    const { definition } = new Layout(group);
    const call = { signal: this.ensemble.deadline() };
    const [, znode] = await Promise.all([client.sync(definition, call), client.getOrUndefined(definition, call)]);
    return isLarge(znode && decodeDefinition(znode.data), size);
  }
}
