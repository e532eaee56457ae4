import type { IncomingMessage, Server, ServerResponse } from 'node:http';
import type { ConfigSubscription } from '@corral/live-config';
import { CHECK_USER_AGENT } from '@corral/registry/internal';

/** Checks would give a canary without users the traffic that it needs to pass. */
const CHECKERS = /^(?:kube-probe\/|ELB-HealthChecker\/|GoogleHC\/|Envoy\/HC|Consul Health Check|Prometheus\/)/u;

/** Counts the HTTP requests of the application for the gate `requests`. A request also fails if its caller gives up before the answer. */
export function countRequests(
  server: Server,
  subscription: Pick<ConfigSubscription, 'countRequest'>,
  isFailedStatus: (status: number) => boolean = (status) => status >= 500,
): void {
  function onClose(this: ServerResponse): void {
    subscription.countRequest(!this.headersSent || isFailedStatus(this.statusCode));
  }
  server.prependListener('request', ({ headers }: IncomingMessage, response: ServerResponse) => {
    const agent = headers['user-agent'] ?? '';
    if (agent !== CHECK_USER_AGENT && !CHECKERS.test(agent)) response.on('close', onClose);
  });
}
