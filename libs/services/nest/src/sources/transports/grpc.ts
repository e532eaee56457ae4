import type { InProgress } from '@corral/sdk/internal';
import type { Server } from '../../microservices/types.js';
import type { AdaptedSource } from '../work-source.js';
import { membersOf } from './transport.js';

interface GrpcServer {
  /** NestJS keeps the server of grpc-js in this field while it listens. */
  readonly grpcClient?: { tryShutdown(onClosed: () => void): void } | null;
  /** The registration reads the address from this field. */
  readonly url: string;
  /** `trackMessages` wraps this method. */
  readonly createUnaryServiceMethod: unknown;
}

/** A caller that Corral cannot see keeps its connection until gRPC's GOAWAY, and NestJS would cancel its calls instead of sending that. */
export function grpc(given: Server, inProgress: InProgress): AdaptedSource {
  const server = membersOf<GrpcServer>(given, ['createUnaryServiceMethod', 'url']);
  return {
    name: 'gRPC',
    kind: 'server',
    begin: () => undefined,
    // The closing counts as a stream, because it also waits for the streams whose handlers have returned.
    stop: () => server.grpcClient?.tryShutdown(inProgress.begin(() => true)),
  };
}
