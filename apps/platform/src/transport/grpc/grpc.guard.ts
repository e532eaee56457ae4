import { onceForEach } from '@corral/serving';
import { type CanActivate, type ExecutionContext, Injectable, SetMetadata } from '@nestjs/common';
import { AdmissionControl } from '../../core/admission/admission-control.js';
import { admissionOf } from '../table-controller.js';
import type { GrpcCall } from './grpc-call.js';
import { peekMessage, StreamBrokenError } from './stream-aborts.js';

type TokenReader = (message: never) => string | undefined;

const TOKEN_READER = Symbol('TokenReader');

/** Lets a stream take its `Authorization` from the first message, for callers that cannot send metadata. */
export function TokenInFirstMessage(read: TokenReader): MethodDecorator {
  return SetMetadata(TOKEN_READER, read);
}

/** Passes every gRPC call through `AdmissionControl` before its request is decoded. The operation authorizes the call later. */
@Injectable()
export class GrpcGuard implements CanActivate {
  /** The metadata of each handler is cached, because reflection is slow enough to show in the CPU time of a heartbeat. */
  readonly #declarationOf = onceForEach((handler: object) => ({
    admission: admissionOf(handler),
    readToken: Reflect.getMetadata(TOKEN_READER, handler) as TokenReader | undefined,
  }));

  constructor(private readonly control: AdmissionControl) {}

  canActivate(context: ExecutionContext): boolean | Promise<boolean> {
    const call = context.getArgByIndex<GrpcCall>(1);
    const { admission, readToken } = this.#declarationOf(context.getHandler());
    // No gRPC method is open to callers without a token.
    call.admission = admission === 'open' ? undefined : admission;
    const authorization = call.stream.metadata.get('authorization')[0]?.toString();
    if (authorization !== undefined || readToken === undefined) return this.#admit(call, authorization);
    return peekMessage(call.stream).then((message) => this.#admit(call, message && readToken(message as never)));
  }

  #admit(call: GrpcCall, authorization: string | undefined): boolean | Promise<boolean> {
    return this.control.admit(call, authorization)?.then(() => this.#awaitTurn(call)) ?? this.#awaitTurn(call);
  }

  #awaitTurn(call: GrpcCall): boolean | Promise<boolean> {
    // A writer's stream skips the queue, because it holds a lease, which may be about to expire if the stream replaces a broken one.
    if (call.admission === 'writes' && (call.stream as { readonly request?: unknown }).request === undefined)
      return true;
    const turn = this.control.awaitTurn(call);
    return turn?.then((isPresent) => isPresent || Promise.reject(new StreamBrokenError())) ?? true;
  }
}
