import { FAILOVER } from '@corral/api/internal';
import { Controller } from '@nestjs/common';
import { Ctx, GrpcMethod } from '@nestjs/microservices';
import { GrpcCall } from '../../transport/grpc/grpc-call.js';
import { UncheckedMessage } from '../../transport/grpc/message.decorator.js';
import { Serves } from '../../transport/table-controller.js';
import type * as proto from './dto/failover.proto-types.js';
import { FailoverService } from './failover.service.js';

/** This method is handwritten because it serves two operations: with `force` it is a forced failover, which requires a higher role. */
@Controller()
export class FailoverGrpcController {
  constructor(private readonly failover: FailoverService) {}

  @GrpcMethod(FAILOVER.grpcService!, 'Switchover')
  @Serves(FAILOVER, 'switchover')
  switchover(
    @UncheckedMessage() { force, ...message }: { force: boolean },
    @Ctx() call: GrpcCall,
  ): Promise<proto.Transition> {
    return this.failover.runMessage(call, force ? 'failover' : 'switchover', message);
  }
}
