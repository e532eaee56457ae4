import { ProblemError } from '@corral/api';
import {
  authorizationIn,
  type DiscoveryMessage,
  type DiscoveryVariant,
  type ProxyConnection,
  ProxyMessages,
  proxyOf,
} from '@corral/xds';
import { Controller } from '@nestjs/common';
import { Ctx, GrpcStreamCall } from '@nestjs/microservices';
import { Ensemble, UNREACHABLE } from '../../core/ensemble/ensemble.js';
import { OpenConnections } from '../../core/limits/open-connections.js';
import { GrpcCall } from '../../transport/grpc/grpc-call.js';
import { TokenInFirstMessage } from '../../transport/grpc/grpc.guard.js';
import { firstMessage } from '../../transport/grpc/stream-aborts.js';
import { Serves } from '../../transport/table-controller.js';
import { MeshService, XDS } from './mesh.service.js';

const SERVICE = 'envoy.service.discovery.v3.AggregatedDiscoveryService';
/** A platform without the ensemble ends the stream of each proxy within this time, so that the proxy can find a current one. */
const CUT_OFF_CHECK_MS = 10_000;

const tokenIn = ({ node }: DiscoveryMessage): string | undefined => authorizationIn(node);

/** The aggregated discovery service (xDS v3) for Envoy and proxyless gRPC. It is handwritten because it streams both ways. */
@Controller()
export class XdsGrpcController {
  constructor(
    private readonly mesh: MeshService,
    private readonly ensemble: Ensemble,
    private readonly connections: OpenConnections,
  ) {}

  @GrpcStreamCall(SERVICE, 'StreamAggregatedResources')
  @Serves(XDS, 'follow')
  @TokenInFirstMessage(tokenIn)
  stream(@Ctx() call: GrpcCall): Promise<void> {
    return this.#serve(call, 'state-of-the-world');
  }

  @GrpcStreamCall(SERVICE, 'DeltaAggregatedResources')
  @Serves(XDS, 'follow')
  @TokenInFirstMessage(tokenIn)
  streamChanges(@Ctx() call: GrpcCall): Promise<void> {
    return this.#serve(call, 'incremental');
  }

  #serve(call: GrpcCall, variant: DiscoveryVariant): Promise<void> {
    return call.whileOpen(async (stream) => {
      const duplex = call.stream as ProxyConnection['call'];
      const messages = new ProxyMessages(duplex);
      const next = await firstMessage(messages, stream.signal);
      if (next.done === true) return;
      const first = next.value as DiscoveryMessage;
      const connection = { call: duplex, variant, messages, first, stream, admit: () => call.limit() };
      const proxy = proxyOf(first.node);
      // A proxy cannot tell that its resources are stale, and keeps them while it connects again.
      const stopChecking = this.ensemble.clock.background.every(CUT_OFF_CHECK_MS, () => {
        if (!this.ensemble.isCutOff) return;
        if (call.connection !== undefined) this.connections.drain(call.connection);
        stream.abort(new ProblemError('ensemble-away', `${UNREACHABLE}; connect to another platform`));
      });
      await this.mesh.run(call, 'follow', { proxy, connection }).finally(stopChecking);
    });
  }
}
