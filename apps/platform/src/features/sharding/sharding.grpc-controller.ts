import { onceForEach } from '@corral/serving';
import { Controller } from '@nestjs/common';
import { Ctx, GrpcMethod } from '@nestjs/microservices';
import type { FeedEvent } from '../../core/feeds/feed.js';
import { encodeAnswer } from '../../transport/grpc/encoded-messages.js';
import { GrpcCall } from '../../transport/grpc/grpc-call.js';
import { Message } from '../../transport/grpc/message.decorator.js';
import { Serves } from '../../transport/table-controller.js';
import { OwnersInput } from './dto/sharding.input.js';
import type * as proto from './dto/sharding.proto-types.js';
import { OwnersService, SHARD_OWNERS } from './owners.service.js';

const SERVICE = SHARD_OWNERS.grpcService!;

const updateOf = onceForEach(({ kind, text }: FeedEvent) => {
  const owners = JSON.parse(text) as proto.Owners;
  const update: proto.OwnersUpdate = kind === 'full' ? { full: owners } : { changes: owners };
  return encodeAnswer(`/${SERVICE}/WatchOwners`, update);
});

/** This method is handwritten because its released message wraps the items of the stream in a `oneof`. */
@Controller()
export class ShardingGrpcController {
  constructor(private readonly owners: OwnersService) {}

  @GrpcMethod(SERVICE, 'WatchOwners')
  @Serves(SHARD_OWNERS, 'watch')
  watchOwners(@Message() request: OwnersInput, @Ctx() call: GrpcCall): Promise<void> {
    return this.owners.run(call, 'watch', request, call.watcher(request.revision, updateOf));
  }
}
