import type { ProblemError } from '@corral/api';
import { type CanActivate, type ExecutionContext, Injectable, SetMetadata } from '@nestjs/common';
import { onceForEach } from '../../core/feeds/once-for-each.js';
import { EarlyReturns } from '../../core/limits/early-returns.js';
import { RequestQueue } from '../../core/limits/request-queue.js';
import { Authenticator } from '../../core/security/authenticator.js';
import { admissionOf, undeclared } from '../serves.decorator.js';
import { streamOf } from './caller-session.js';
import type { EncodedRequest } from './encoded-messages.js';
import { GrpcCall } from './grpc-call.js';
import { peekMessage, StreamBrokenError } from './stream-aborts.js';

type TokenReader = (message: never) => string | undefined;

const TOKEN_READER = Symbol('TokenReader');

/** For streams of callers that cannot send metadata: their `Authorization` may stand in the first message. */
export function TokenInFirstMessage(read: TokenReader): MethodDecorator {
  return SetMetadata(TOKEN_READER, read);
}

/** Authenticates, limits and queues every gRPC call before its request is decoded. The operation authorizes it. */
@Injectable()
export class GrpcGuard implements CanActivate {
  /** Reflection is slow enough to show in a heartbeat. */
  readonly #declarationOf = onceForEach((handler: object) => ({
    admission: admissionOf(handler),
    readToken: Reflect.getMetadata(TOKEN_READER, handler) as TokenReader | undefined,
  }));

  constructor(
    private readonly authenticator: Authenticator,
    private readonly queue: RequestQueue,
    private readonly earlyReturns: EarlyReturns,
  ) {}

  canActivate(context: ExecutionContext): boolean | Promise<boolean> {
    const call = context.getArgByIndex<GrpcCall>(1);
    const { admission, readToken } = this.#declarationOf(context.getHandler());
    if (admission === undefined || admission === 'open') throw undeclared();
    call.rate = admission;
    const authorization = call.stream.metadata.get('authorization')[0]?.toString();
    if (authorization !== undefined || readToken === undefined) return this.#admit(call, authorization);
    return peekMessage(call.stream).then((message) => this.#admit(call, message && readToken(message as never)));
  }

  #admit(call: GrpcCall, authorization: string | undefined): boolean | Promise<boolean> {
    const identify = (): boolean | Promise<boolean> => {
      // Only a caller without a token is known by the certificate of its connection.
      const socket = authorization === undefined ? streamOf(call.stream).session?.socket : undefined;
      call.caller = this.authenticator.identify(authorization, call.address, socket);
      call.limit();
      return this.#awaitTurn(call);
    };
    return this.authenticator.verify(authorization)?.then(identify) ?? identify();
  }

  #awaitTurn(call: GrpcCall): boolean | Promise<boolean> {
    const { request } = call.stream as { readonly request?: EncodedRequest };
    // A writer's stream holds a lease, which may be about to expire if the stream replaces a broken one.
    if (request === undefined && call.rate === 'writes') return true;
    if (this.queue.tryStart(call.rate, call)) return true;
    return new Promise((resolve, reject) => {
      const start = (): boolean => {
        if (call.stream.cancelled) reject(new StreamBrokenError());
        else resolve(true);
        return !call.stream.cancelled;
      };
      const bytes = request?.bytes ?? 0;
      const rejectInTime = (problem: ProblemError): void => {
        if (call.stream.cancelled) return reject(problem);
        const { connection, startedAtMs: arrivedAtMs } = call;
        const rejected = { connection, arrivedAtMs, bytes, patienceMs: patienceMsOf(call) };
        this.earlyReturns.reject(rejected, problem, () => reject(problem));
      };
      this.queue.enqueue(call.rate, { requester: call, bytes, start, reject: rejectInTime });
    });
  }
}

/** Half of the time until the call's deadline, which leaves the other half for another platform. */
function patienceMsOf({ clock, startedAtMs, stream }: GrpcCall): number {
  // eslint-disable-next-line no-restricted-syntax -- grpc-js computes the deadline with this clock
  return (Number(stream.getDeadline()) - Date.now() + clock.nowMs() - startedAtMs) / 2;
}
