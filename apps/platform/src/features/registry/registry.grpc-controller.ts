import { HeartbeatDto, INSTANCES, LEASES, REGISTRY, REGISTRY_SERVICE } from '@corral/api/internal';
import { Controller } from '@nestjs/common';
import { Ctx, GrpcMethod, GrpcStreamCall } from '@nestjs/microservices';
import type { FeedEvent } from '../../core/feeds/feed.js';
import { GrpcCall } from '../../transport/grpc/grpc-call.js';
import { Message } from '../../transport/grpc/message.decorator.js';
import { Serves } from '../../transport/serves.decorator.js';
import { ListInput, RegisterStaticInput, ServiceWatchInput } from './dto/registry.input.js';
import type * as proto from './dto/registry.proto-types.js';
import { InstanceLeases } from './instance-leases.js';
import { InstancesService } from './instances.service.js';
import { serveRegistration } from './registration-stream.js';
import {
  instanceMessage,
  listResponseOf,
  staleWatchResponseOf,
  watchResponseOf,
  withoutAnswerFields,
} from './registry-messages.js';
import { RegistryService } from './registry.service.js';

/**
 * These methods are handwritten because their released messages differ from the requests and results of the declared operations. An
 * instance is a nested message, a watch has a `oneof`, and the stream of `Register` is itself the lease.
 */
@Controller()
export class RegistryGrpcController {
  constructor(
    private readonly registry: RegistryService,
    private readonly instances: InstancesService,
    private readonly leases: InstanceLeases,
  ) {}

  @GrpcStreamCall(REGISTRY_SERVICE, 'Register')
  @Serves(LEASES, 'register')
  register(@Ctx() call: GrpcCall): Promise<void> {
    return call.whileOpen((open) => serveRegistration(call, open, this.leases));
  }

  @GrpcMethod(REGISTRY_SERVICE, 'Heartbeat')
  @Serves(LEASES, 'heartbeat')
  async heartbeat(@Message() registration: HeartbeatDto, @Ctx() call: GrpcCall): Promise<proto.HeartbeatResponse> {
    return { ttlMs: (await this.leases.run(call, 'heartbeat', registration)).lease.ttlMs };
  }

  @GrpcMethod(REGISTRY_SERVICE, 'RegisterStatic')
  @Serves(REGISTRY, 'registerStatic')
  async registerStatic(
    @Message(withoutAnswerFields) { instance }: RegisterStaticInput,
    @Ctx() call: GrpcCall,
  ): Promise<proto.RegisterStaticResponse> {
    return { instance: instanceMessage(await this.registry.run(call, 'registerStatic', { ...instance })) };
  }

  @GrpcMethod(REGISTRY_SERVICE, 'List')
  @Serves(INSTANCES, 'list')
  async list(@Message() request: ListInput, @Ctx() call: GrpcCall): Promise<Buffer> {
    return listResponseOf(await this.instances.run(call, 'list', request));
  }

  @GrpcMethod(REGISTRY_SERVICE, 'Watch')
  @Serves(INSTANCES, 'watch')
  watch(@Message() request: ServiceWatchInput, @Ctx() call: GrpcCall): Promise<void> {
    const encode = (event: FeedEvent): Buffer => (call.isStale ? staleWatchResponseOf : watchResponseOf)(event);
    return this.instances.run(call, 'watch', request, call.watcher(request.revision, encode));
  }
}
