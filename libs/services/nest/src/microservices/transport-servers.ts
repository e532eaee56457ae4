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

/** Returns the entry for the class of an object, or for one that it extends. Classes are known by name, because `instanceof` would load their package. */
export function byClassName<T>(object: object, entries: Readonly<Record<string, T>>): T | undefined {
  for (let type: object | null = object.constructor; typeof type === 'function'; type = Reflect.getPrototypeOf(type)) {
    if (Object.hasOwn(entries, type.name)) return entries[type.name];
  }
  return undefined;
}

/** The protocol of a server that listens on a port of its own. */
export function protocolOf(server: Server): 'grpc' | 'tcp' | undefined {
  return byClassName(server, { ServerGrpc: 'grpc', ServerTCP: 'tcp' } as const);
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
