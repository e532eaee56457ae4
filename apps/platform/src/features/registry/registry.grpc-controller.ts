import { HeartbeatDto, INSTANCES, LEASES, REGISTRY, REGISTRY_SERVICE, validateMessage } from '@corral/api/internal';
import { type HostClock, unlessAborted } from '@corral/timing';
import { Controller } from '@nestjs/common';
import { Ctx, GrpcMethod, GrpcStreamCall } from '@nestjs/microservices';
import { once } from 'node:events';
import type { ServerHttp2Session } from 'node:http2';
import type { FeedEvent } from '../../core/feeds/feed.js';
import type { OpenStream } from '../../core/limits/open-streams.js';
import { sessionOf } from '../../transport/grpc/caller-session.js';
import { GrpcCall } from '../../transport/grpc/grpc-call.js';
import { Message } from '../../transport/grpc/message.decorator.js';
import { firstMessage, messagesOf, StreamBrokenError } from '../../transport/grpc/stream-aborts.js';
import { Serves } from '../../transport/table-controller.js';
import { ListInput, RegisterInput, RegisterStaticInput, ServiceWatchInput } from './dto/registry.input.js';
import type * as proto from './dto/registry.proto-types.js';
import { heartbeatIntervalMs } from './heartbeat-interval.js';
import type { HeldRegistration } from './held-registration.js';
import { InstanceLeases } from './instance-leases.js';
import { InstancesService } from './instances.service.js';
import {
  instanceMessage,
  listResponseOf,
  registerResponseOf,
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

/** If a call was cut off, its cancellation is reported within this time after its stream has ended. */
const CUT_OFF_MS = 50;

/**
 * Keeps an instance registered for as long as its stream is open. If the caller ends the stream, the instance is deregistered. If the
 * stream breaks or the platform stops, the lease continues, and the caller can resume it by its id on a new stream, at any platform.
 */
async function serveRegistration(call: GrpcCall, open: OpenStream, leases: InstanceLeases): Promise<void> {
  const { clock, stream } = call;
  const { signal } = open;
  const messages = messagesOf(stream);
  let next = await firstMessage(messages, signal);
  if (next.done === true) return;
  const held = await leases.hold(call, inputOf(next.value));
  const stopRenewing = renewEvery(held, sessionOf(stream), clock, (error) => open.abort(error));
  try {
    for (;;) {
      if (!stream.write(registerResponseOf(held.lease))) await unlessAborted(once(stream, 'drain'), signal);
      next = await unlessAborted(messages.next(), signal);
      if (next.done === true) break;
      call.limit();
      await held.change(inputOf(next.value));
    }
    // The stream of a call that is cut off ends too, and is marked as cancelled only afterwards.
    await clock.sleep(CUT_OFF_MS);
    if (stream.cancelled || signal.aborted) throw new StreamBrokenError();
    await held.end();
  } finally {
    stopRenewing();
  }
}

function inputOf(message: object): RegisterInput {
  return validateMessage(RegisterInput, withoutAnswerFields(message));
}

/**
 * Renews the lease whenever the caller answers a ping. An open stream is not enough, because a vanished host or a hung process does not
 * close its stream.
 */
function renewEvery(
  held: HeldRegistration,
  session: ServerHttp2Session,
  clock: HostClock,
  lost: (error: Error) => void,
): () => void {
  const answered = (error: Error | null): void => {
    if (error === null) held.renew().catch(lost);
  };
  const ping = (): void => {
    if (!session.destroyed) session.ping(answered);
  };
  return clock.every(heartbeatIntervalMs(held.lease.ttlMs), ping);
}
