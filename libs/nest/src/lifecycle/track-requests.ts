import type { RequestOutcome } from '@corral/live-config';
import { outcomeOfStatus, statusOfError } from '@corral/live-config/internal';
import type { InProgress, ProcessState } from '@corral/sdk/internal';
import { defer, finalize, isObservable, tap } from 'rxjs';
import type { MessageHandler, Server } from '../microservices/types.js';

type Counter = Pick<ProcessState, 'countRequest'>;

interface Observer {
  readonly next: () => void;
  readonly error: (error: unknown) => void;
  readonly end: () => void;
}

/** A message without an answer after this time counts as failed, as an HTTP request does, because its handler may never end. */
const ANSWER_MS_MAX = 10_000;
/** Health checks would give a canary without users the traffic that it needs to pass. */
const HEALTH_CHECK = /"service":"(?:grpc\.health\.v1\.)?Health"/u;

/**
 * Counts the handlers of a microservice until they have answered, and their outcomes for the gates of rollouts. This function must be called
 * before the handlers are added.
 */
export function trackMessages(server: Server, messages: InProgress, outcomes?: Counter): void {
  const addHandler = server.addHandler.bind(server);
  server.addHandler = (pattern: unknown, handler, ...rest) => {
    const counter = HEALTH_CHECK.test(JSON.stringify(pattern)) ? undefined : outcomes;
    counter?.countRequest('served', 0);
    // The wrapper is a proxy, because NestJS chains the handlers of an event through their properties.
    const tracked = new Proxy<MessageHandler>(handler, {
      apply: (target, self, args: unknown[]) => {
        let hasEmitted = false;
        const isStream = (): boolean => hasEmitted || args.some(isGrpcStream);
        const end = messages.begin(isStream);
        let status = 200;
        let isCounted = false;
        const count = (outcome: RequestOutcome): void => {
          if (!isCounted) counter?.countRequest(outcome);
          isCounted = true;
        };
        const late = counter && setTimeout(() => isStream() || count('failed'), ANSWER_MS_MAX).unref();
        return untilAnswered(() => Reflect.apply(target, self, args), {
          next: () => void (hasEmitted = true),
          error: (error) => void (status = statusOfError(error)),
          end: () => {
            end();
            clearTimeout(late);
            count(outcomeOfStatus(status));
          },
        });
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

async function untilAnswered(handle: () => unknown, { end, error, next }: Observer): Promise<unknown> {
  let result: unknown;
  try {
    result = await handle();
  } catch (cause) {
    error(cause);
    throw cause;
  } finally {
    if (!isObservable(result)) end();
  }
  if (!isObservable(result)) return result;
  const stream = result;
  // A transport does not subscribe if the caller has gone.
  const unused = setImmediate(end);
  return defer(() => {
    clearImmediate(unused);
    return stream.pipe(tap({ next, error }), finalize(end));
  });
}
