import { FAILOVER } from '@corral/api/internal';
import { Controller } from '@nestjs/common';
import { Ctx, GrpcMethod } from '@nestjs/microservices';
import type { FeedEvent } from '../../core/feeds/feed.js';
import { onceForEach } from '../../core/feeds/once-for-each.js';
import { GroupStateInput } from '../../core/input/group.input.js';
import { encodeAnswer } from '../../transport/grpc/encoded-messages.js';
import { GrpcCall } from '../../transport/grpc/grpc-call.js';
import { Message, UncheckedMessage } from '../../transport/grpc/message.decorator.js';
import { Serves, ServesOperation } from '../../transport/serves.decorator.js';
import type * as proto from './dto/failover.proto-types.js';
import { FailoverService } from './failover.service.js';

const SERVICE = FAILOVER.grpcService;

/** The fields of `Group` are those of the JSON. */
const groupOf = onceForEach(({ text }: FeedEvent) =>
  encodeAnswer(`/${SERVICE}/Watch`, JSON.parse(text) as proto.Group),
);

/** Failover groups over gRPC. */
@Controller()
export class FailoverGrpcController {
  constructor(private readonly failover: FailoverService) {}

  @GrpcMethod(SERVICE, 'Get')
  @Serves(FailoverService, 'status')
  async get(@Message() { group }: GroupStateInput, @Ctx() call: GrpcCall): Promise<Buffer> {
    return groupOf((await this.failover.status(call, group)).event);
  }

  @GrpcMethod(SERVICE, 'Watch')
  @Serves(FailoverService, 'watch')
  watch(@Message() { group, revision }: GroupStateInput, @Ctx() call: GrpcCall): Promise<void> {
    return this.failover.watch(call, group, call.messages(revision, groupOf));
  }

  @GrpcMethod(SERVICE, 'Switchover')
  @ServesOperation(FAILOVER.operations.switchover)
  switchover(
    @UncheckedMessage() { force, ...message }: { force: boolean },
    @Ctx() call: GrpcCall,
  ): Promise<proto.Transition> {
    return this.failover.runMessage(call, force ? 'failover' : 'switchover', message);
  }
}
