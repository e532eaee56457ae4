import type { PlanView } from '@corral/api';
import type { GroupStatus } from '@corral/sharding';
import { decodeDefinition, deleteGroup, Layout } from '@corral/sharding/internal';
import { Injectable } from '@nestjs/common';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import type { ApplyDto, ChangeGroupDto, MoveDto } from './dto/change-group.dto.js';
import type { CreateGroupDto } from './dto/create-group.dto.js';
import { GroupOperations } from './group-operations.js';
import { GroupThreads, isLarge } from './group-threads.js';

/** Groups of shards, as operators ask for them. Large groups are planned in worker threads, whose answers are JSON in a `Buffer`. */
@Injectable()
export class ShardGroups {
  readonly #inline: GroupOperations;

  constructor(
    private readonly ensemble: Ensemble,
    private readonly threads: GroupThreads,
  ) {
    this.#inline = new GroupOperations(ensemble.client);
  }

  /** Says whether the group was created; one that exists stays as it is. @throws ProblemError */
  create(group: string, input: CreateGroupDto): Promise<boolean> {
    if (isLarge(undefined, input)) return this.threads.call('create', group, input);
    return this.#inline.create(group, input, this.ensemble.deadline());
  }

  /** @throws UnknownGroupError, GroupInUseError */
  delete(group: string): Promise<void> {
    return deleteGroup(this.ensemble.client, group, { signal: this.ensemble.deadline() });
  }

  /** @throws UnknownGroupError */
  async status(group: string): Promise<GroupStatus | Buffer> {
    if (await this.#isLarge(group)) return this.threads.callForJson('status', group, undefined);
    return this.#inline.status(group, undefined, this.ensemble.deadline());
  }

  /** @throws UnknownGroupError */
  async unservedCount(group: string): Promise<number> {
    if (await this.#isLarge(group)) return this.threads.call('unservedCount', group, undefined);
    return this.#inline.unservedCount(group, undefined, this.ensemble.deadline());
  }

  /** What a change would do. @throws UnknownGroupError, ProblemError */
  async plan(group: string, change: ChangeGroupDto): Promise<PlanView | Buffer> {
    if (await this.#isLarge(group, change)) return this.threads.callForJson('plan', group, change);
    return this.#inline.plan(group, change, this.ensemble.deadline());
  }

  /** Makes a change; with a hash, only if it leads to the plan with that hash. @throws UnknownGroupError, PlanOutdatedError, ProblemError */
  async apply(group: string, change: ApplyDto): Promise<PlanView | Buffer> {
    if (await this.#isLarge(group, change)) return this.threads.callForJson('apply', group, change);
    return this.#inline.apply(group, change, this.ensemble.deadline());
  }

  /** Resolves when the controller has assigned the shard. @throws UnknownGroupError, ProblemError */
  async move(group: string, input: MoveDto, signal: AbortSignal): Promise<void> {
    if (await this.#isLarge(group)) return this.threads.call('move', group, input, signal);
    return this.#inline.move(group, input, signal);
  }

  async #isLarge(group: string, change?: ChangeGroupDto): Promise<boolean> {
    const { client } = this.ensemble;
    const { definition } = new Layout(group);
    const call = { signal: this.ensemble.deadline() };
    const [, znode] = await Promise.all([client.sync(definition, call), client.getOrUndefined(definition, call)]);
    return isLarge(znode && decodeDefinition(znode.data), change);
  }
}
