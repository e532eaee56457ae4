import type { RequestOutcome } from '@corral/live-config';
import { HANG_MS, outcomeOfStatus } from '@corral/live-config/internal';
import { currentLane, MISDIRECTED } from '@corral/registry/internal';
import type { InProgress, ProcessState } from '@corral/sdk/internal';
import { defer, finalize, isObservable, tap } from 'rxjs';
import { serveMessagesInLanes } from '../microservices/message-lanes.js';
import { markIfMisdirected, RECEIPT_FIELD, statusOfRpcError } from '../microservices/rpc-errors.js';
import type { MessageHandler, Server } from '../microservices/types.js';

type Counter = Pick<ProcessState, 'countRequest'> & Partial<Pick<ProcessState, 'traffic'>>;

interface UnaryCall {
  /** Whether the caller has given up, as it does at its deadline. */
  readonly cancelled: boolean;
  readonly metadata: object;
}

type UnaryMethod = (call: UnaryCall, callback: (error: unknown, ...rest: unknown[]) => void) => unknown;

/** The context of a message over TCP. */
interface SocketContext {
  getSocketRef?(): { sendMessage(message: unknown): void };
}

/** Is called with the status of an event when its handler has ended. */
type EndEvent = (status: number) => void;

interface Observer {
  readonly next: () => void;
  readonly error: (error: unknown) => void;
  readonly end: () => void;
}

/** Health checks would give a canary without users the traffic that it needs to pass. */
const HEALTH_CHECK = /"service":"(?:grpc\.health\.v1\.)?Health"/u;

/**
 * Counts the handlers of a microservice until they have answered, and their outcomes for the gates of rollouts. This function must be called
 * before the handlers are added.
 */
export function trackMessages(server: Server, messages: InProgress, outcomes?: Counter, onCall?: () => void): void {
  serveMessagesInLanes(server);
  const unaryCalls = watchUnaryCalls(server);
  const events = watchEvents(server);
  const addHandler = server.addHandler.bind(server);
  server.addHandler = (pattern: unknown, handler, ...rest) => {
    const isHealthCheck = HEALTH_CHECK.test(JSON.stringify(pattern));
    const counter = isHealthCheck ? undefined : outcomes;
    counter?.countRequest('served', 0);
    const [isForEvents] = rest;
    const route = routeNameOf(pattern);
    // The wrapper is a proxy, because NestJS chains the handlers of an event through their properties.
    const tracked = new Proxy<MessageHandler>(handler, {
      apply: (target, self, args: unknown[]) => {
        if (!isHealthCheck) onCall?.();
        let hasEmitted = false;
        const unaryCall = args.find((each): each is UnaryCall => unaryCalls.has(each as UnaryCall));
        const isStream = (): boolean => hasEmitted || (unaryCall === undefined && args.some(isGrpcCall));
        const end = messages.begin(isStream);
        let status = 200;
        // A message of a lane may fail because of its preview, which says nothing about a release.
        const isInLane = currentLane() !== undefined;
        let [isCounted, hasHung] = [false, false];
        const beganAtMs = performance.now();
        const count = (outcome: RequestOutcome, durationMs: number): void => {
          if (isInLane) return;
          if (!isCounted || (hasHung && outcome === 'failed')) counter?.countRequest(outcome, 1, route, durationMs);
          else if (hasHung) counter?.traffic?.countRequest(outcome, 1, route, durationMs);
          hasHung = durationMs === Infinity;
          isCounted = true;
        };
        // Nobody waits for an event, so its handler may work for minutes.
        const endEvent = args.map((each) => events.get(each as object)).find(Boolean);
        const isEvent = isForEvents === true || endEvent !== undefined;
        const isTimed = counter !== undefined && !isEvent;
        // A handler may never end, so a message without an answer counts as hanging before that, as an HTTP request does.
        const late = isTimed ? setTimeout(() => isStream() || count('served', Infinity), HANG_MS).unref() : undefined;
        return untilAnswered(() => Reflect.apply(target, self, args), {
          next: () => void (hasEmitted = true),
          error: (error) => void (status = statusOfRpcError(error)),
          end: () => {
            endEvent?.(status);
            end();
            clearTimeout(late);
            // A stream of gRPC lasts for as long as its client likes.
            const durationMs = unaryCall === undefined && args.some(isGrpcCall) ? 0 : performance.now() - beganAtMs;
            count(unaryCall?.cancelled === true && !hasEmitted ? 'failed' : outcomeOfStatus(status), durationMs);
          },
        });
      },
    });
    addHandler(pattern, tracked, ...rest);
  };
}

function routeNameOf(pattern: unknown): string {
  const { rpc, service } = Object(pattern) as Record<string, unknown>;
  if (typeof rpc === 'string' && typeof service === 'string') return `${service}/${rpc}`;
  return `message ${typeof pattern === 'string' ? pattern : JSON.stringify(pattern)}`;
}

/** grpc-js gives a unary method the same kind of call as one that streams its answer, so only the server can tell them apart. */
function watchUnaryCalls(server: Server): WeakSet<UnaryCall> {
  const calls = new WeakSet<UnaryCall>();
  const grpc = server as { createUnaryServiceMethod?: (handler: unknown) => UnaryMethod };
  const create = grpc.createUnaryServiceMethod?.bind(server);
  if (create === undefined) return calls;
  grpc.createUnaryServiceMethod = (handler) => {
    const method = create(handler);
    return (call, callback) => {
      calls.add(call);
      return method(call, (error, ...rest) => callback(markIfMisdirected(error, call.metadata), ...rest));
    };
  };
  return calls;
}

/** Nest also passes an event to a handler that is declared with `@MessagePattern`, and only the server knows which of the two has come. */
function watchEvents(server: Server): WeakMap<object, EndEvent> {
  const contexts = new WeakMap<object, EndEvent>();
  const handleEvent = (server as Partial<Server>).handleEvent?.bind(server);
  if (handleEvent === undefined) return contexts;
  server.handleEvent = (pattern, packet, context, ...rest) => {
    // A custom transport may pass no context.
    if (Object(context) === context)
      contexts.set(context, (status) => sendReceipt(server, packet, context as SocketContext, status));
    return handleEvent(pattern, packet, context, ...rest);
  };
  return contexts;
}

function sendReceipt(server: Server, packet: object, context: SocketContext, status: number): void {
  const id: unknown = Reflect.get(packet, RECEIPT_FIELD);
  if (typeof id !== 'string') return;
  const { serializer } = server as unknown as { serializer: { serialize(packet: object): unknown } };
  const receipt = { id, isDisposed: true, ...(status === MISDIRECTED && { err: { status } }) };
  context.getSocketRef?.().sendMessage(serializer.serialize(receipt));
}

/** A gRPC handler gets its call as an argument. */
function isGrpcCall(argument: unknown): boolean {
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
