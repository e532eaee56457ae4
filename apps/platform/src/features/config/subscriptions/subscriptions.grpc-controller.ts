import { CONFIG } from '@corral/api/internal';
import { Controller } from '@nestjs/common';
import { Ctx, GrpcMethod, GrpcStreamCall } from '@nestjs/microservices';
import type { FeedEvent } from '../../../core/feeds/feed.js';
import { GrpcCall } from '../../../transport/grpc/grpc-call.js';
import { Message } from '../../../transport/grpc/message.decorator.js';
import { Serves } from '../../../transport/serves.decorator.js';
import type * as proto from '../dto/config.proto-types.js';
import { effectiveMessageOf } from './config-messages.js';
import { ConfigWatchInput, TargetInput } from './inputs.js';
import { serveSubscription } from './subscription-stream.js';
import { SubscriptionsService } from './subscriptions.service.js';
import { SUBSCRIPTIONS } from './subscriptions.table.js';

const SERVICE = CONFIG.grpcService!;

/** These methods are handwritten because a released `EffectiveConfig` has its values as a JSON text, and `Subscribe` streams both ways. */
@Controller()
export class SubscriptionsGrpcController {
  constructor(private readonly config: SubscriptionsService) {}

  @GrpcMethod(SERVICE, 'Get')
  @Serves(SUBSCRIPTIONS, 'effective')
  async get(@Message() target: TargetInput, @Ctx() call: GrpcCall): Promise<Buffer | proto.EffectiveConfig> {
    return effectiveMessageOf(await this.config.run(call, 'effective', target));
  }

  @GrpcMethod(SERVICE, 'Watch')
  @Serves(SUBSCRIPTIONS, 'watch')
  watch(@Message() { revision, target }: ConfigWatchInput, @Ctx() call: GrpcCall): Promise<void> {
    const encode = (event: FeedEvent): object => effectiveMessageOf({ event, isCurrent: !call.isStale });
    return this.config.run(call, 'watch', target, call.watcher(revision, encode));
  }

  @GrpcStreamCall(SERVICE, 'Subscribe')
  @Serves(SUBSCRIPTIONS, 'watch')
  subscribe(@Ctx() call: GrpcCall): Promise<void> {
    return call.whileOpen((open) => serveSubscription(call, open, this.config));
  }
}
