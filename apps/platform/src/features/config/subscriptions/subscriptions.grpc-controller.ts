import { CONFIG } from '@corral/api/internal';
import { Controller } from '@nestjs/common';
import { Ctx, GrpcMethod, GrpcStreamCall } from '@nestjs/microservices';
import { GrpcCall } from '../../../transport/grpc/grpc-call.js';
import { Message } from '../../../transport/grpc/message.decorator.js';
import { Serves } from '../../../transport/serves.decorator.js';
import type * as proto from '../dto/config.proto-types.js';
import { effectiveMessageOf, feedTargetOf } from './config-messages.js';
import { ConfigWatchInput, TargetInput } from './inputs.js';
import { serveSubscription } from './subscription-stream.js';
import { SubscriptionsService } from './subscriptions.service.js';

const SERVICE = CONFIG.grpcService;

/** Effective configurations over gRPC. */
@Controller()
export class SubscriptionsGrpcController {
  constructor(private readonly config: SubscriptionsService) {}

  @GrpcMethod(SERVICE, 'Get')
  @Serves(SubscriptionsService, 'effective')
  async get(@Message() target: TargetInput, @Ctx() call: GrpcCall): Promise<Buffer | proto.EffectiveConfig> {
    return effectiveMessageOf(await this.config.effective(call, feedTargetOf(target)));
  }

  @GrpcMethod(SERVICE, 'Watch')
  @Serves(SubscriptionsService, 'watch')
  watch(@Message() { revision, target }: ConfigWatchInput, @Ctx() call: GrpcCall): Promise<void> {
    return this.config.watch(call, feedTargetOf(target), undefined, ({ feed, isConnected }) =>
      call.messages(revision, (event) => effectiveMessageOf({ event, isCurrent: isConnected() }))(feed),
    );
  }

  @GrpcStreamCall(SERVICE, 'Subscribe')
  @Serves(SubscriptionsService, 'watch')
  subscribe(@Ctx() call: GrpcCall): Promise<void> {
    return call.whileOpen((open) => serveSubscription(call, open, this.config));
  }
}
