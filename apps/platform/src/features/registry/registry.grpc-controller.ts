import { REGISTRY } from '@corral/api/internal';
import { Controller } from '@nestjs/common';
import { Ctx, GrpcMethod, GrpcStreamCall } from '@nestjs/microservices';
import { GrpcCall } from '../../transport/grpc/grpc-call.js';
import { Message } from '../../transport/grpc/message.decorator.js';
import { Serves, ServesOperation } from '../../transport/serves.decorator.js';
import { HeartbeatDto, HeartbeatsDto } from './dto/heartbeats.dto.js';
import { ListInput, RegisterStaticInput, ServiceWatchInput } from './dto/registry.input.js';
import type * as proto from './dto/registry.proto-types.js';
import { serveRegistration } from './registration-stream.js';
import {
  instanceMessage,
  listResponseOf,
  staleWatchResponseOf,
  watchResponseOf,
  withoutAnswerFields,
} from './registry-messages.js';
import { isFiltered } from './instance-list.js';
import { RegistryService } from './registry.service.js';

const SERVICE = REGISTRY.grpcService;

/** The registry over gRPC. */
@Controller()
export class RegistryGrpcController {
  constructor(private readonly registry: RegistryService) {}

  @GrpcStreamCall(SERVICE, 'Register')
  @Serves(RegistryService, 'hold')
  register(@Ctx() call: GrpcCall): Promise<void> {
    return call.whileOpen((open) => serveRegistration(call, open, this.registry));
  }

  @GrpcMethod(SERVICE, 'Heartbeat')
  @Serves(RegistryService, 'heartbeat')
  async heartbeat(@Message() registration: HeartbeatDto, @Ctx() call: GrpcCall): Promise<proto.HeartbeatResponse> {
    const { ttlMs } = await this.registry.heartbeat(call, registration);
    return { ttlMs };
  }

  @GrpcMethod(SERVICE, 'BatchHeartbeat')
  @Serves(RegistryService, 'heartbeats')
  batchHeartbeat(
    @Message() { heartbeats }: HeartbeatsDto,
    @Ctx() call: GrpcCall,
  ): Promise<proto.BatchHeartbeatResponse> {
    return this.registry.heartbeats(call, heartbeats);
  }

  @GrpcMethod(SERVICE, 'RegisterStatic')
  @ServesOperation(REGISTRY.operations.registerStatic)
  async registerStatic(
    @Message(withoutAnswerFields) { instance }: RegisterStaticInput,
    @Ctx() call: GrpcCall,
  ): Promise<proto.RegisterStaticResponse> {
    return { instance: instanceMessage(await this.registry.run(call, 'registerStatic', { ...instance })) };
  }

  @GrpcMethod(SERVICE, 'List')
  @Serves(RegistryService, 'instances')
  async list(@Message() input: ListInput, @Ctx() call: GrpcCall): Promise<Buffer> {
    const filter = isFiltered(input) ? input : undefined;
    const { feed, isConnected } = await this.registry.instances(call, input.service, undefined, undefined, filter);
    return listResponseOf(feed.state!, input, isConnected);
  }

  @GrpcMethod(SERVICE, 'Watch')
  @Serves(RegistryService, 'watch')
  watch(@Message() { service, revision, ...filter }: ServiceWatchInput, @Ctx() call: GrpcCall): Promise<void> {
    const follow = call.messages(revision, (event) => (call.isStale ? staleWatchResponseOf : watchResponseOf)(event));
    return this.registry.watch(call, service, follow, filter, revision);
  }
}
