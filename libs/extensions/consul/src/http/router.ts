import { ProblemError } from '@corral/api';
import { invalidField } from '@corral/api/internal';
import { type Answer, NotServedError } from './answer.js';
import type { ConsulCall, RoutePolicy } from './consul-call.js';

/** A handler returns its answer, or nothing if it has sent the answer itself. */
export type Handler = (call: ConsulCall) => Answer | Promise<Answer | void> | void;

export interface Route extends RoutePolicy {
  readonly method: 'DELETE' | 'GET' | 'PUT';
  /** Overrides the default limit of a body, which is sized for a registration. */
  readonly bodyBytesMax?: number;
  readonly handle: Handler;
}

const ALTERNATIVES: readonly (readonly [RegExp, string])[] = [
  [/^\/v1\/session\b/, 'there are no sessions; use "corral lock", "corral elect" or "corral semaphore"'],
  [/^\/v1\/(?:(?:\w+\/)?connect|discovery-chain|config)\b/, 'there is no Connect; use "corral mesh"'],
  [/^\/v1\/acl\b/, 'there are no ACLs; use "corral token"'],
  [/^\/v1\/catalog\/(?:de)?register\b/, 'use /v1/agent/service/register, or "corral service register --static"'],
  [/^\/v1\/snapshot\b/, 'use "corral backup"'],
  [
    /^\/v1\/(?:agent|coordinate|event|internal|operator|peerings?|query)\b/,
    'docs/integrations/consul.md lists what it serves',
  ],
];

/** Finds the route of a call, and sets the call's `name`. @throws ProblemError, NotServedError */
export function findRoute(routes: readonly Route[], call: ConsulCall): Route {
  const { path } = call;
  const { method } = call.request;
  const first = routes.find((each) => (each.path.endsWith('/') ? path.startsWith(each.path) : path === each.path));
  if (first !== undefined) {
    const siblings = first.method === method ? [first] : routes.filter((each) => each.path === first.path);
    const route = siblings.find((each) => each.method === method);
    if (route === undefined) {
      const headers = { Allow: siblings.map((each) => each.method).join(',') };
      throw new ProblemError('method-not-allowed', `${first.path} takes ${headers.Allow}, not ${method}`, { headers });
    }
    call.name = decoded(path.slice(route.path.length));
    return route;
  }
  const alternative = ALTERNATIVES.find(([pattern]) => pattern.test(path))?.[1];
  if (alternative === undefined) throw new ProblemError('not-found', "this path is no part of Consul's API");
  throw new NotServedError(`Corral does not serve this request: ${alternative}`);
}

function decoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch (cause) {
    throw invalidField('the path', 'must be UTF-8, percent-encoded', cause);
  }
}
