import type { CreatedGroup, KeyOwner, PlanView, ShardGroupList, WorkerLease } from '@corral/api';
import type { JournalAct } from '@corral/recipes/internal';
import type { GroupStatus } from '@corral/sharding';
import { Injectable } from '@nestjs/common';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import type { Call, FeedState, Follow, Wait } from '../../core/operations/call.js';
import { anyGrant, Operation } from '../../core/operations/operation.decorator.js';
import { mayDo, type Subject } from '../../core/security/access.js';
import { AssignmentFeeds } from './assignment-feeds.js';
import { changeInWords } from './change-in-words.js';
import { ApplyDto, ChangeGroupDto, MoveDto } from './dto/change-group.dto.js';
import { CreateGroupDto } from './dto/create-group.dto.js';
import { JoinDto } from './dto/worker.dto.js';
import { OwnersFeeds } from './owners-feeds.js';
import { ShardGroups } from './shard-groups.js';
import { type AssignmentWait, ShardWorkers, type WorkerReport } from './shard-workers.js';

const ROOT = '/sharding';

const theGroup = (group: string): Subject => ({ kind: 'shard-group', group });
const act = (name: string, text: string): JournalAct => ({ kind: 'shard-group', name, text });

/** The operations on groups of shards: for operators, for programs that route by key, and for workers. */
@Injectable()
export class ShardingService {
  constructor(
    private readonly ensemble: Ensemble,
    private readonly groups: ShardGroups,
    private readonly workers: ShardWorkers,
    private readonly ownersFeeds: OwnersFeeds,
    private readonly assignmentFeeds: AssignmentFeeds,
  ) {}

  @Operation({ role: 'reader', on: anyGrant })
  async list({ caller }: Call): Promise<ShardGroupList> {
    const groups = await this.ensemble.namesBelow(ROOT);
    return { groups: groups.filter((group) => mayDo(caller, 'reader', theGroup(group))) };
  }

  @Operation({ role: 'reader', on: theGroup })
  status(_call: Call, group: string): Promise<GroupStatus | Buffer> {
    return this.groups.status(group);
  }

  @Operation({ role: 'writer', on: theGroup, journal: (group: string) => act(group, 'created or described the group') })
  async create(_call: Call, group: string, input: CreateGroupDto): Promise<CreatedGroup> {
    return { created: await this.groups.create(group, input) };
  }

  @Operation({ role: 'admin', on: theGroup, journal: (group: string) => act(group, 'deleted the group') })
  delete(_call: Call, group: string): Promise<void> {
    return this.groups.delete(group);
  }

  /** Writes nothing, and costs as much as `apply`. */
  @Operation({ role: 'reader', on: theGroup, rate: 'writes' })
  plan(_call: Call, group: string, change: ChangeGroupDto): Promise<PlanView | Buffer> {
    return this.groups.plan(group, change);
  }

  @Operation({
    role: 'writer',
    on: theGroup,
    journal: (group: string, change: ApplyDto) => act(group, changeInWords(change)),
  })
  apply(_call: Call, group: string, change: ApplyDto): Promise<PlanView | Buffer> {
    return this.groups.apply(group, change);
  }

  @Operation({
    role: 'writer',
    on: theGroup,
    journal: (group: string, { shard, worker }: MoveDto) => act(group, `moved shard ${shard} to ${worker}`),
  })
  move(call: Call, group: string, input: MoveDto): Promise<void> {
    return call.whileConnected((signal) => this.groups.move(group, input, signal));
  }

  @Operation({ role: 'reader', on: theGroup })
  findOwner(_call: Call, group: string, key: string): Promise<KeyOwner> {
    return this.ownersFeeds.during(group, async (feed) => feed.find(key));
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
}
