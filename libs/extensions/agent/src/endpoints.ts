import type { FailsafeRequest, GroupStatus, Readiness } from '@corral/failover';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { Gauge, Registry } from 'prom-client';
import { FAILSAFE_PATH, type FailsafeLink, MESSAGE_HEADER, SIGNATURE_HEADER } from './failsafe-link.js';

const CONNECTIONS_MAX = 256;
const REQUEST_MS_MAX = 10_000;

export interface EndpointSources {
  readonly group: string;
  /** Without a state, the server answers only other agents. */
  readonly state?: () => AgentState;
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
  if (state !== undefined && path === '/primary')
    return state().isPrimary ? [200, 'primary'] : [503, 'not the primary'];
  if (state !== undefined && path === '/replica') {
    const problem = whyNoReplica(state());
    return problem === undefined ? [200, 'replica'] : [503, problem];
  }
  if (state !== undefined && path === '/metrics') return [200, await metricsOf(group, state())];
  if (path !== FAILSAFE_PATH || method !== 'POST' || failsafe === undefined)
    return [404, state ? 'the paths are /primary, /replica and /metrics' : 'this port is for other agents; set listen'];
  const signature = failsafe.answer(headers[MESSAGE_HEADER], headers[SIGNATURE_HEADER], confirm);
  if (typeof signature === 'number') return [signature, signature === 401 ? 'wrong signature' : 'not confirmed'];
  response.setHeader(SIGNATURE_HEADER, signature);
  return [200, 'confirmed'];
}

/** What an agent knows about itself and its group. */
interface AgentState {
  readonly id: string;
  readonly isPrimary: boolean;
  /** Whether the database was replicating at the agent's last inspection, which does not depend on the ensemble. */
  readonly isReplicating: boolean;
  readonly status: GroupStatus | undefined;
  readonly divergedCopies: () => readonly string[] | undefined;
}

type Reading = (state: AgentState, own: GroupStatus['candidates'][number] | undefined) => number | boolean | undefined;

/** The last known state is no evidence while the ensemble is unreachable. */
const readinessIn = ({ status }: AgentState): Readiness | undefined =>
  status?.stale === false ? status.readiness : undefined;

/** A group is not ready while the ensemble is unreachable, because no failover succeeds without it. */
function isReady(state: AgentState): boolean | undefined {
  if (state.status?.stale !== false) return false;
  const verdict = readinessIn(state)?.state ?? 'unknown';
  return verdict === 'unknown' ? undefined : verdict === 'ready';
}

/** Each metric has a name, a description and a function that reads its value. A gauge without a value is left out. */
const AGENT_METRICS: readonly (readonly [string, string, Reading])[] = [
  ['corral_failover_primary', 'Whether this database is the primary.', ({ isPrimary }) => isPrimary],
  [
    'corral_failover_has_active',
    'Whether the group has an active, as far as this agent knows.',
    ({ status }) => status?.active !== undefined,
  ],
  [
    'corral_failover_eligible',
    'Whether this standby could take over.',
    ({ isPrimary }, own) => !isPrimary && own !== undefined && (own.problem ?? own.ineligible) === undefined,
  ],
  [
    'corral_failover_replicating',
    'Whether this standby receives data from the active.',
    ({ isReplicating }) => isReplicating,
  ],
  ['corral_failover_lag_bytes', 'How far this standby is behind the active.', (_, own) => own?.lag],
  [
    'corral_failover_timeline',
    'The timeline of the active; it grows with each promotion.',
    ({ status }) => status?.replication?.timeline,
  ],
  [
    'corral_failover_diverged_copies',
    'Copies of diverged data on this host.',
    ({ divergedCopies }) => divergedCopies()?.length,
  ],
  ['corral_failover_ready', 'Whether a failover would succeed now; left out while that is unknown.', isReady],
  [
    'corral_failover_commits_blocked',
    "Whether the primary's commits fail, or wait for its disk or its standbys.",
    (state) => readinessIn(state) && readinessIn(state)?.commitsBlocked !== undefined,
  ],
  [
    'corral_failover_unprotected',
    'Whether the primary answers writes that reach too few standbys.',
    (state) => readinessIn(state) && readinessIn(state)?.unprotected !== undefined,
  ],
  ['corral_failover_warnings', "Warnings in the group's status.", (state) => readinessIn(state)?.warnings.length],
  [
    'corral_failover_maintenance',
    'Whether the group is in maintenance mode.',
    ({ status }) => status?.maintenance !== undefined,
  ],
  ['corral_failover_paused', 'Whether automatic failover is paused.', ({ status }) => status?.paused !== undefined],
  [
    'corral_failover_ensemble_reachable',
    'Whether this agent reaches the ensemble.',
    ({ status }) => status?.stale === false,
  ],
];

export const AGENT_METRIC_NAMES: readonly string[] = AGENT_METRICS.map(([name]) => name);

/** Returns the metrics in the text format of Prometheus. */
export function metricsOf(group: string, state: AgentState): Promise<string> {
  const registry = new Registry();
  const own = state.status?.candidates.find(({ id }) => id === state.id);
  for (const [name, help, read] of AGENT_METRICS) {
    const value = read(state, own);
    const gauge = new Gauge({ name, help, labelNames: ['group', 'candidate'], registers: [registry] });
    if (value !== undefined) gauge.set({ group, candidate: state.id }, Number(value));
  }
  return registry.metrics();
}
