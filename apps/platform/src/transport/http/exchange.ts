/** A request and the reply to it as controllers see them. `request.id` is its id in logs and problems. */
import type { ProblemKind } from '@corral/api';
import type { FastifyReply, FastifyRequest } from 'fastify';

declare module 'fastify' {
  interface FastifyRequest {
    /** The kind of the problem that it is answered with. */
    problem: ProblemKind | undefined;
  }
}

/** A request; every part of its path that is a parameter is a text. */
export type HttpRequest = FastifyRequest<{ Params: Readonly<Record<string, string>> }>;

/** The reply to it. */
export type HttpReply = FastifyReply;

/** The path that was asked for, without its query. */
export function pathOf({ url }: HttpRequest): string {
  const end = url.indexOf('?');
  return end < 0 ? url : url.slice(0, end);
}
