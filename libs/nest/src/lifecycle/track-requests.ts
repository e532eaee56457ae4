import type { InProgress } from '@corral/sdk/internal';
import { defer, finalize, isObservable, tap } from 'rxjs';
import type { MessageHandler, Server } from '../microservices/types.js';

/** Counts the handlers of a microservice until they have answered. This function must be called before the handlers are added. */
export function trackMessages(server: Server, messages: InProgress): void {
  const addHandler = server.addHandler.bind(server);
  server.addHandler = (pattern: unknown, handler, ...rest) => {
    // The wrapper is a proxy, because NestJS chains the handlers of an event through their properties.
    const tracked = new Proxy<MessageHandler>(handler, {
      apply: (target, self, args: unknown[]) => {
        let hasEmitted = false;
        const end = messages.begin(() => hasEmitted || args.some(isGrpcStream));
        return untilAnswered(
          () => Reflect.apply(target, self, args),
          end,
          () => void (hasEmitted = true),
        );
      },
    });
    addHandler(pattern, tracked, ...rest);
  };
}

/** A gRPC handler gets its call as an argument, and only the call of a streaming method is a Node.js stream. */
function isGrpcStream(argument: unknown): boolean {
  const { pipe, sendMetadata } = Object(argument) as Record<string, unknown>;
  return typeof pipe === 'function' && typeof sendMetadata === 'function';
}

async function untilAnswered(handle: () => unknown, end: () => void, onValue: () => void): Promise<unknown> {
  let result: unknown;
  try {
    result = await handle();
  } finally {
    if (!isObservable(result)) end();
  }
  if (!isObservable(result)) return result;
  const stream = result;
  // A transport does not subscribe if the caller has gone.
  const unused = setImmediate(end);
  return defer(() => {
    clearImmediate(unused);
    return stream.pipe(tap(onValue), finalize(end));
  });
}
