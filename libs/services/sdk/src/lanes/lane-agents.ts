import { BAGGAGE, baggageWithLane } from '@corral/registry/internal';
import http from 'node:http';
import https from 'node:https';

interface Agents {
  readonly httpAgent?: object | undefined;
  readonly httpsAgent?: object | undefined;
}

interface RequestTaker {
  addRequest(request: http.ClientRequest, ...rest: unknown[]): void;
}

/**
 * Returns the same agents, except that they name a lane in each request. OpenTelemetry replaces the header `baggage` in `http.request`,
 * and the agent is the first to see the request after that.
 */
export function agentsInLane({ httpAgent, httpsAgent }: Agents, lane: string): Agents {
  return {
    httpAgent: agentInLane(httpAgent ?? http.globalAgent, lane),
    httpsAgent: agentInLane(httpsAgent ?? https.globalAgent, lane),
  };
}

function agentInLane(agent: object, lane: string): object {
  const addRequest: RequestTaker['addRequest'] = (request, ...rest) => {
    // The head of a request with `Expect` has been written by now.
    if (!request.headersSent) request.setHeader(BAGGAGE, baggageWithLane(request.getHeader(BAGGAGE)?.toString(), lane));
    (agent as RequestTaker).addRequest(request, ...rest);
  };
  return new Proxy(agent, { get: (_, key): unknown => (key === 'addRequest' ? addRequest : Reflect.get(agent, key)) });
}
