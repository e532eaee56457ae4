import type { FailsafeRequest } from '@corral/failover';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { FAILSAFE_PATH, type FailsafeLink, MESSAGE_HEADER, SIGNATURE_HEADER } from './failsafe-link.js';
import { type AgentState, metricsOf } from './metrics.js';

const CONNECTIONS_MAX = 256;
const REQUEST_MS_MAX = 10_000;

export interface EndpointSources {
  readonly group: string;
  readonly state: () => AgentState;
  readonly failsafe: FailsafeLink | undefined;
  readonly confirm: (request: FailsafeRequest) => boolean;
}

/** Why the database should get no reads. The agent's own inspection decides whether it replicates. Only the lag comes from the last known status. */
export function whyNoReplica({ id, isReplicating, status }: AgentState): string | undefined {
  const own = status?.candidates.find((candidate) => candidate.id === id);
  if (!isReplicating) return own?.problem ?? 'it is not replicating from the active';
  return (own?.lag ?? 0) > (own?.replication?.lagMax ?? Infinity) ? 'its lag exceeds the maximum' : own?.problem;
}

/** Serves `/primary` and `/replica` for load balancers, `/metrics` for Prometheus, and the failsafe requests of other agents. */
export function createEndpoints(sources: EndpointSources): Server {
  const server = createServer(
    { requestTimeout: REQUEST_MS_MAX, headersTimeout: REQUEST_MS_MAX },
    (request, response) => {
      request.resume();
      answer(sources, request, response).then(
        ([status, text]) =>
          response
            .writeHead(status, { 'content-type': 'text/plain; charset=utf-8', 'cache-control': 'no-store' })
            .end(`${text.trimEnd()}\n`),
        () => response.writeHead(500).end(),
      );
    },
  );
  server.maxConnections = CONNECTIONS_MAX;
  return server;
}

async function answer(
  { confirm, failsafe, group, state }: EndpointSources,
  { headers, method, url = '' }: IncomingMessage,
  response: ServerResponse,
): Promise<[status: number, text: string]> {
  const [path] = url.split('?');
  if (path === '/primary') return state().isPrimary ? [200, 'primary'] : [503, 'not the primary'];
  if (path === '/replica') {
    const problem = whyNoReplica(state());
    return problem === undefined ? [200, 'replica'] : [503, problem];
  }
  if (path === '/metrics') return [200, await metricsOf(group, state())];
  if (path !== FAILSAFE_PATH || method !== 'POST' || failsafe === undefined)
    return [404, 'the paths are /primary, /replica and /metrics'];
  const signature = failsafe.answer(headers[MESSAGE_HEADER], headers[SIGNATURE_HEADER], confirm);
  if (typeof signature === 'number') return [signature, signature === 401 ? 'wrong secret' : 'not confirmed'];
  response.setHeader(SIGNATURE_HEADER, signature);
  return [200, 'confirmed'];
}
