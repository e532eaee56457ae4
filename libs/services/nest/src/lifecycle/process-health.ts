import { CorralProcess, noteThrownError, ProcessState } from '@corral/sdk/internal';
import { type ArgumentsHost, Inject, Injectable, type OnModuleInit } from '@nestjs/common';
import { HttpAdapterHost, ModulesContainer } from '@nestjs/core';
import { ExceptionsHandler } from '@nestjs/core/exceptions/exceptions-handler.js';
import { ExternalExceptionsHandler } from '@nestjs/core/exceptions/external-exceptions-handler.js';
import type { Server } from 'node:http';
import { afterListen, onTransportServer } from '../microservices/transport-servers.js';

/** Tells the state of the process about the servers of a Nest application. */
@Injectable()
export class ProcessHealth extends ProcessState implements OnModuleInit {
  constructor(
    @Inject(HttpAdapterHost) private readonly http: HttpAdapterHost,
    @Inject(CorralProcess) readonly identity: CorralProcess,
    @Inject(ModulesContainer) modules: ModulesContainer,
  ) {
    super();
    onTransportServer(modules, (server) => afterListen(server, this.expectServer(server)));
  }

  onModuleInit(): void {
    const server = this.http.httpAdapter?.getHttpServer() as Server | undefined;
    if (typeof server?.on !== 'function') return;
    this.attachHttp(server);
    observeThrownErrors();
  }
}

interface Handler {
  next: (error: unknown, host: ArgumentsHost) => unknown;
}

interface RequestHolder {
  readonly raw?: object;
  readonly req?: RequestHolder;
  readonly request?: RequestHolder;
  readonly reply?: RequestHolder;
}

let isObserving = false;

/**
 * Tells the gates of rollouts about errors that do not show in the status, as with GraphQL. Nest has no hook for that: an interceptor would
 * miss guards and slow every request, and a filter would displace the application's own. So its two handlers of exceptions are wrapped.
 */
export function observeThrownErrors(): void {
  if (isObserving) return;
  isObserving = true;
  for (const prototype of [ExceptionsHandler.prototype, ExternalExceptionsHandler.prototype] as Handler[]) {
    const { next } = prototype;
    prototype.next = function (this: Handler, error, host): unknown {
      const request = requestOf(host);
      if (typeof request === 'object' && request !== null) noteThrownError(request.raw ?? request, error);
      return next.call(this, error, host);
    };
  }
}

/** The third argument of a resolver is its context, where each driver of GraphQL has the request under another name. */
function requestOf(host: ArgumentsHost): RequestHolder | undefined {
  if (host.getType<string>() !== 'graphql') return host.getArgByIndex(0);
  const context = host.getArgByIndex<RequestHolder | undefined>(2);
  return context?.req ?? context?.reply?.request ?? context?.request;
}
