/** Carries the lane of a request over Nest's TCP and gRPC transports. A broker carries none, because a lane takes no messages from it. */
import { BAGGAGE, baggageWithLane, beginVisit, laneInBaggage, runInLane, runInVisit } from '@corral/registry/internal';
import type { EventEmitter } from 'node:events';
import { protocolOf } from './transport-servers.js';
import type { ReadPacket, Server } from './types.js';

/** The part of gRPC's `Metadata` that is used here. */
export interface GrpcMetadata {
  get(key: string): unknown[];
  set(key: string, value: string): void;
  clone(): GrpcMetadata;
}

type GrpcMethod = (call: EventEmitter & { readonly metadata: GrpcMetadata }, ...rest: unknown[]) => unknown;

interface TcpServer {
  handleMessage(socket: unknown, message: unknown): Promise<unknown>;
}

interface GrpcServer {
  createServiceMethod(...args: unknown[]): GrpcMethod;
}

/** A plain server of NestJS reads only the fields that it knows, so the packet names its lane in a further one. */
export const packetInLane = (packet: ReadPacket, lane: string | undefined): ReadPacket =>
  lane === undefined ? packet : ({ ...packet, [BAGGAGE]: baggageWithLane(undefined, lane) } as ReadPacket);

/** The metadata is copied, because a program may use it for calls of other requests too. */
export function metadataInLane(metadata: GrpcMetadata, lane: string | undefined): GrpcMetadata {
  if (lane === undefined) return metadata;
  const copy = metadata.clone();
  copy.set(BAGGAGE, baggageWithLane(metadata.get(BAGGAGE).join(','), lane));
  return copy;
}

/** Lets a server run each handler in the lane that its message names. The function must be called before the server listens. */
export function serveMessagesInLanes(server: Server): void {
  const protocol = protocolOf(server);
  if (protocol === 'tcp') serveTcp(server as unknown as TcpServer);
  if (protocol === 'grpc') serveGrpc(server as unknown as GrpcServer);
}

function serveTcp(server: TcpServer): void {
  const handleMessage = server.handleMessage.bind(server);
  server.handleMessage = (socket, message) => {
    const lane = laneInBaggage((message as Record<string, unknown> | null | undefined)?.[BAGGAGE]);
    return lane === undefined ? handleMessage(socket, message) : runInLane(lane, () => handleMessage(socket, message));
  };
}

function serveGrpc(server: GrpcServer): void {
  const createServiceMethod = server.createServiceMethod.bind(server);
  server.createServiceMethod = (...args) => {
    const method = createServiceMethod(...args);
    return (call, ...rest) => {
      const lane = laneInBaggage(call.metadata.get(BAGGAGE));
      if (lane === undefined) return method(call, ...rest);
      const { end, visit } = beginVisit(lane);
      // grpc-js emits `cancelled` when the stream of a call closes, also after its answer.
      call.once('cancelled', end).once('close', end);
      // The messages of a stream come from the connection, which belongs to no lane.
      const emit = call.emit.bind(call);
      call.emit = (event: string | symbol, ...values: unknown[]) => runInVisit(visit, () => emit(event, ...values));
      return runInVisit(visit, () => method(call, ...rest));
    };
  };
}
