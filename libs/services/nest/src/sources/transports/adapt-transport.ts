import { type InProgress, mayConsume } from '@corral/sdk/internal';
import { transportOf } from '../../microservices/transport-servers.js';
import type { Server } from '../../microservices/types.js';
import type { WorkSources } from '../work-sources.js';
import { custom } from './custom.js';
import { grpc } from './grpc.js';
import { kafka } from './kafka.js';
import { mqtt } from './mqtt.js';
import { nats } from './nats.js';
import { rabbitMq } from './rabbitmq.js';
import { redis } from './redis.js';

const BROKERS = { custom, kafka, mqtt, nats, rabbitMq, redis };

/** Makes a server of a microservice a source of work. This function must be called before the server gets its handlers. */
export function adaptTransport(server: Server, sources: WorkSources, inProgress: InProgress): void {
  try {
    adapt(server, sources, inProgress);
  } catch (error) {
    // NestJS reports a server through an observable, which would make the error an uncaught exception.
    server.listen = (callback: (error: unknown) => unknown): unknown => callback(error);
  }
}

function adapt(server: Server, sources: WorkSources, inProgress: InProgress): void {
  const transport = transportOf(server);
  // The protocol of TCP has no way to tell a caller to leave, so there is nothing to begin or to stop.
  if (transport === 'tcp') return;
  if (transport === 'grpc') return sources.adopt(grpc(server, inProgress));
  const addHandler = server.addHandler.bind(server);
  server.addHandler = (pattern: unknown, handler, ...rest) => addHandler(pattern, sources.afterOpen(handler), ...rest);
  sources.adopt(BROKERS[transport](server, sources));
}

/** A guest does not even connect. This function must be called before anything else wraps `listen`. */
export function disconnectIfGuest(server: Server): void {
  const transport = transportOf(server);
  if (mayConsume() || transport === 'tcp' || transport === 'grpc') return;
  server.listen = (callback: () => unknown): unknown => callback();
}
