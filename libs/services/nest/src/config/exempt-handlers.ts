/** A message or a job may be waiting when the application starts. Its handler reads a value anew each time, so the value must stay live. */
import type { StartReads } from '@corral/sdk/internal';
import type { DiscoveryService } from '@nestjs/core';
import { isObservable, Observable } from 'rxjs';
import type { MessageHandler, Server } from '../microservices/types.js';

type Processor = (...args: unknown[]) => unknown;

/** This function must be called before the handlers are added. */
export function exemptMessageHandlers(server: Server, reads: StartReads): void {
  // An interceptor makes NestJS call the method only when the transport subscribes.
  const exemptStream = (result: unknown): unknown =>
    isObservable(result) ? new Observable((reader) => reads.unnoted(() => result.subscribe(reader))) : result;
  const addHandler = server.addHandler.bind(server);
  server.addHandler = (pattern: unknown, handler, ...rest) => {
    const exempt = new Proxy<MessageHandler>(handler, {
      apply: (target, self, args: unknown[]): unknown =>
        reads.isStarting
          ? reads.unnoted(async () => exemptStream(await Reflect.apply(target, self, args)))
          : Reflect.apply(target, self, args),
    });
    addHandler(pattern, exempt, ...rest);
  };
}

/** `@nestjs/bullmq` passes each processor to a provider that may wrap it, in its `onModuleInit`. */
export function exemptQueueWorkers(discovery: DiscoveryService, reads: StartReads): void {
  for (const { instance, token } of discovery.getProviders()) {
    if (typeof token !== 'function' || token.name !== 'ProcessorDecoratorService') continue;
    const service = instance as { decorate(processor: Processor): Processor };
    const decorate = service.decorate.bind(service);
    service.decorate = (processor) => decorate((...args) => reads.unnoted(() => processor(...args)));
  }
}
