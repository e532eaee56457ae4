import { SHARDING } from '@corral/api/internal';
import { Controller } from '@nestjs/common';
import { Ctx, GrpcMethod } from '@nestjs/microservices';
import type { FeedEvent } from '../../core/feeds/feed.js';
import { onceForEach } from '../../core/feeds/once-for-each.js';
import { GroupStateInput } from '../../core/input/group.input.js';
import { encodeAnswer } from '../../transport/grpc/encoded-messages.js';
import { GrpcCall } from '../../transport/grpc/grpc-call.js';
import { Message } from '../../transport/grpc/message.decorator.js';
import { Serves } from '../../transport/serves.decorator.js';
import { JoinInput, ReportInput, WorkerInput } from './dto/sharding.input.js';
import type * as proto from './dto/sharding.proto-types.js';
import { ShardingService } from './sharding.service.js';

const SERVICE = SHARDING.grpcService;

/** The fields of these messages are those of the JSON. */
const assignmentOf = ({ text }: FeedEvent): proto.Assignment => JSON.parse(text) as proto.Assignment;
const ownersOf = onceForEach(({ text }: FeedEvent) =>
  encodeAnswer(`/${SERVICE}/GetOwners`, JSON.parse(text) as proto.Owners),
);
const updateOf = onceForEach(({ kind, text }: FeedEvent) => {
  const owners = JSON.parse(text) as proto.Owners;
  const update: proto.OwnersUpdate = kind === 'full' ? { full: owners } : { changes: owners };
  return encodeAnswer(`/${SERVICE}/WatchOwners`, update);
});

/** Workers and owners of shards over gRPC. */
@Controller()
export class ShardingGrpcController {
  constructor(private readonly sharding: ShardingService) {}

  @GrpcMethod(SERVICE, 'Join')
  @Serves(ShardingService, 'join')
  join(@Message() { group, ...input }: JoinInput, @Ctx() call: GrpcCall): Promise<proto.WorkerLease> {
    return this.sharding.join(call, group, input);
  }

  @GrpcMethod(SERVICE, 'Report')
  @Serves(ShardingService, 'report')
  report(
    @Message() { group, leaseId, shards = [], ...input }: ReportInput,
    @Ctx() call: GrpcCall,
  ): Promise<proto.WorkerLease> {
    return this.sharding.report(call, group, leaseId, { ...input, shards });
  }

  @GrpcMethod(SERVICE, 'WatchAssignment')
  @Serves(ShardingService, 'watchAssignment')
  watchAssignment(@Message() { group, leaseId }: WorkerInput, @Ctx() call: GrpcCall): Promise<void> {
    return this.sharding.watchAssignment(call, group, leaseId, call.messages(undefined, assignmentOf));
  }

  @GrpcMethod(SERVICE, 'Leave')
  @Serves(ShardingService, 'leave')
  leave(@Message() { group, leaseId }: WorkerInput, @Ctx() call: GrpcCall): Promise<void> {
    return this.sharding.leave(call, group, leaseId);
  }

  @GrpcMethod(SERVICE, 'GetOwners')
  @Serves(ShardingService, 'owners')
  async owners(@Message() { group }: GroupStateInput, @Ctx() call: GrpcCall): Promise<Buffer> {
    return ownersOf((await this.sharding.owners(call, group)).event);
  }

  @GrpcMethod(SERVICE, 'WatchOwners')
  @Serves(ShardingService, 'watchOwners')
  watchOwners(@Message() { group, revision }: GroupStateInput, @Ctx() call: GrpcCall): Promise<void> {
    return this.sharding.watchOwners(call, group, call.messages(revision, updateOf));
  }
}
