import { MetadataScanner, type ModulesContainer } from '@nestjs/core';
import type { Server } from './types.js';

/** Calls the listener with the server of each microservice of the application, past and future. Early versions of NestJS 11 report none. */
export function onTransportServer(modules: ModulesContainer, listener: (server: Server) => void): void {
  if (typeof modules.getRpcTargetRegistry !== 'function') return;
  modules.getRpcTargetRegistry<Partial<Server>>().subscribe((server) => {
    // A custom strategy need not extend `Server`.
    if (typeof server.addHandler === 'function') listener(server as Server);
  });
}

/** Whether the application has handlers for a microservice whose server `onTransportServer` cannot report. */
export function hasHiddenTransport(modules: ModulesContainer): boolean {
  if (typeof modules.getRpcTargetRegistry === 'function') return false;
  return hasControllerMethod(modules, 'microservices:pattern');
}

/** Whether a method of a controller has this metadata of NestJS. */
export function hasControllerMethod(modules: ModulesContainer, key: 'microservices:pattern' | 'path'): boolean {
  const controllers = [...modules.values()].flatMap((module) => [...module.controllers.values()]);
  return controllers.some(({ metatype }) => {
    const prototype = Object(metatype?.prototype) as Record<string, object>;
    const names = new MetadataScanner().getAllMethodNames(prototype);
    return names.some((name) => Reflect.hasMetadata(key, prototype[name]!));
  });
}

/** Nest's own servers, with their values of `Transport` and two methods each. A minifier renames classes, but not their members. */
const TRANSPORTS = {
  tcp: { id: 0, methods: ['bindHandler', 'getSocketInstance'] },
  redis: { id: 1, methods: ['createRedisClient', 'createRetryStrategy'] },
  nats: { id: 2, methods: ['createNatsClient', 'handleStatusUpdates'] },
  mqtt: { id: 3, methods: ['createMqttClient', 'matchMqttPattern'] },
  grpc: { id: 4, methods: ['createUnaryServiceMethod', 'getServiceNames'] },
  rabbitMq: { id: 5, methods: ['setupChannel', 'parseMessageContent'] },
  kafka: { id: 6, methods: ['assignReplyPartition', 'registerConsumerEventListeners'] },
} as const;

type TransportName = keyof typeof TRANSPORTS;

/** The id alone does not decide, because a custom transport may borrow one, and an application may give one of Nest's servers its own. */
export function transportOf(server: Server): TransportName | 'custom' {
  const isOf = (name: TransportName): boolean => {
    const { id, methods } = TRANSPORTS[name];
    const has = (method: string): boolean => method in server;
    return (server.transportId as unknown) === id ? methods.some(has) : methods.every(has);
  };
  return (Object.keys(TRANSPORTS) as TransportName[]).find(isOf) ?? 'custom';
}

/** The protocol of a server that listens on a port of its own. */
export function protocolOf(server: Server): 'grpc' | 'tcp' | undefined {
  const transport = transportOf(server);
  return transport === 'grpc' || transport === 'tcp' ? transport : undefined;
}

/** Calls the listener whenever the server has begun to listen, or has connected to its broker. NestJS has no hook for that. */
export function afterListen(server: Server, listener: () => void, onBegin?: () => void): void {
  const listen = server.listen.bind(server);
  server.listen = (callback: (...results: unknown[]) => unknown): unknown => {
    onBegin?.();
    return listen((...results) => {
      if (results[0] == null) listener();
      return callback(...results);
    });
  };
}
