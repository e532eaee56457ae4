/** A message or a job may be waiting when the application starts. Its handler reads a value anew each time, so the value must stay live. */
import type { StartReads } from '@corral/sdk/internal';
import type { DiscoveryService } from '@nestjs/core';
import { isObservable, Observable } from 'rxjs';
import { wrapProcessors } from '../microservices/queue-libraries.js';
import type { MessageHandler, Server } from '../microservices/types.js';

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

/** The wrapper is a proxy, because BullMQ passes an `AbortSignal` only to a processor that declares three parameters. */
export function exemptQueueWorkers(discovery: DiscoveryService, reads: StartReads): void {
  wrapProcessors(
    discovery,
    (processor) =>
      new Proxy(processor, {
        apply: (target, self, args): unknown => reads.unnoted((): unknown => Reflect.apply(target, self, args)),
      }),
  );
}
