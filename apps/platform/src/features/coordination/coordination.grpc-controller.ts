import { Controller } from '@nestjs/common';
import { Ctx, GrpcMethod } from '@nestjs/microservices';
import type { FeedEvent } from '../../core/feeds/feed.js';
import { onceForEach } from '../../core/feeds/once-for-each.js';
import { encodeAnswer } from '../../transport/grpc/encoded-messages.js';
import { GrpcCall } from '../../transport/grpc/grpc-call.js';
import { Message } from '../../transport/grpc/message.decorator.js';
import { Serves } from '../../transport/serves.decorator.js';
import { CoordinationService } from './coordination.service.js';
import { AcquireInput, HoldersInput, LeaseInput } from './dto/coordination.input.js';
import type * as proto from './dto/coordination.proto-types.js';

const SERVICE = 'corral.coordination.v1.Coordination';

/** The fields of `Holders` are those of the JSON. */
const holdersOf = onceForEach(({ text }: FeedEvent) =>
  encodeAnswer(`/${SERVICE}/Watch`, JSON.parse(text) as proto.Holders),
);

/** Locks, semaphores and elections over gRPC. */
@Controller()
export class CoordinationGrpcController {
  constructor(private readonly coordination: CoordinationService) {}

  @GrpcMethod(SERVICE, 'Acquire')
  @Serves(CoordinationService, 'acquire')
  acquire(@Message() { kind, name, ...input }: AcquireInput, @Ctx() call: GrpcCall): Promise<proto.HeldLease> {
    return this.coordination.acquire(call, { kind, name }, input);
  }

  @GrpcMethod(SERVICE, 'Renew')
  @Serves(CoordinationService, 'renew')
  renew(@Message() { kind, name, leaseId }: LeaseInput, @Ctx() call: GrpcCall): Promise<proto.HeldLease> {
    return this.coordination.renew(call, { kind, name }, leaseId);
  }

  @GrpcMethod(SERVICE, 'Release')
  @Serves(CoordinationService, 'release')
  release(@Message() { kind, name, leaseId }: LeaseInput, @Ctx() call: GrpcCall): Promise<void> {
    return this.coordination.release(call, { kind, name }, leaseId);
  }

  @GrpcMethod(SERVICE, 'Get')
  @Serves(CoordinationService, 'holders')
  async get(@Message() { kind, name }: HoldersInput, @Ctx() call: GrpcCall): Promise<Buffer> {
    return holdersOf((await this.coordination.holders(call, { kind, name })).event);
  }

  @GrpcMethod(SERVICE, 'Watch')
  @Serves(CoordinationService, 'watch')
  watch(@Message() { kind, name, revision }: HoldersInput, @Ctx() call: GrpcCall): Promise<void> {
    return this.coordination.watch(call, { kind, name }, call.messages(revision, holdersOf));
  }
}
