/** Decides whether the drained instances of one service can be switched off. These functions do no I/O. */
import type { DrainReport, ServiceInstance } from '@corral/registry';
import {
  blindStopMs,
  callerNames,
  earliestIdleStopMs,
  hasOnlyConnections,
  lastCallMs,
  LATE_CALL_MS,
} from '@corral/registry/internal';
import { counted, type PlannedStep } from './plan.js';

/** An evacuation waits this long, as `corral run` does, if callers cannot confirm or the instance does not count its calls. */
const FIXED_WAIT_MS = 5000;
/**
 * An open connection that shows no call is waited for this long, because it may hide one. The wait must end, since Prometheus, probes and
 * keep-alive pools never close their connections.
 */
const CONNECTION_WAIT_MS = 30_000;

/** All times count from the moment at which the last instance was drained. */
export interface DrainState {
  /** The instances on the host, as they were at `elapsedMs`. */
  readonly instances: readonly ServiceInstance[];
  readonly report: DrainReport;
  readonly elapsedMs: number;
  /** When the callers had first confirmed. */
  readonly confirmedMs: number;
  /** Whether the operator has accepted that callers or connections may remain after the fixed wait. */
  readonly isForced: boolean;
}

type Outcome = Pick<PlannedStep, 'detail' | 'state'>;

export function drainOutcome(state: DrainState): Outcome {
  const { confirmed, unconfirmable, waitingFor } = state.report;
  const waiting = (detail: string): Outcome => ({ state: 'waiting', detail });
  const silent = waitingFor.length === 0 ? [] : [`waiting for ${callerNames(waitingFor)}`];
  if (silent.length > 0 && !state.isForced) return waiting(silent[0]!);
  const longest = state.instances.map((instance) => waitOf(instance, state)).reduce((a, b) => (b.ms > a.ms ? b : a));
  if (state.elapsedMs < longest.ms) return waiting(`waiting ${longest.reason}`);
  const obstacles = [...silent, ...state.instances.flatMap((instance) => obstacleOf(instance, state.report) ?? [])];
  const connections = state.instances.flatMap((instance) => connectionsOf(instance, state.report) ?? []);
  const lastMs = lastCallMs({ ...state, announcedMs: 0, graceMs: FIXED_WAIT_MS });
  if (obstacles.length === 0 && state.elapsedMs < Math.max(lastMs, state.confirmedMs) + CONNECTION_WAIT_MS)
    obstacles.push(...connections.map((text) => `waiting up to ${CONNECTION_WAIT_MS / 1000} s, because ${text}`));
  if (obstacles.length > 0 && !state.isForced) return waiting(obstacles.join('; '));
  const facts = [
    confirmed > 0 && `${counted(confirmed, 'caller')} confirmed`,
    state.instances.every(({ drain }) => drain?.activity === 'idle') && 'no call is in flight',
    (unconfirmable.length > 0 || longest.ms >= FIXED_WAIT_MS) && `waited ${longest.reason}`,
    obstacles.length > 0 ? `forced while ${obstacles.join('; ')}` : connections.join('; '),
  ];
  return { state: 'done', detail: facts.filter(Boolean).join('; ') };
}

/** Returns the least time that an instance needs to drain, and a reason that can be shown to people. */
function waitOf({ drain = {}, id }: ServiceInstance, state: DrainState): { ms: number; reason: string } {
  const { confirmedMs, isForced, report } = state;
  const { activity, minMs = 0 } = drain;
  const evidence = { report, confirmedMs, announcedMs: 0, graceMs: FIXED_WAIT_MS };
  const isCounting = isForced ? activity === 'idle' || activity === 'quiet' : activity !== undefined;
  // An instance's report that it is idle counts only after the last call can have arrived, and the instance could have revised the report.
  const ms = isCounting
    ? Math.max(earliestIdleStopMs(evidence), confirmedMs + LATE_CALL_MS)
    : blindStopMs({ ...evidence, graceMs: Math.max(FIXED_WAIT_MS, minMs) });
  const seconds = `${Math.ceil(Math.max(ms, minMs) / 1000)} s`;
  if (minMs >= ms) return { ms: minMs, reason: `${seconds}, the drain time of ${id}` };
  const causes = [...report.unconfirmable, ...(isCounting ? [] : [`${id} does not report that it is idle`])];
  return {
    ms,
    reason: causes.length === 0 ? 'for calls that are on their way' : `${seconds}, because ${causes.join('; ')}`,
  };
}

/** A TCP proxy, or a client that has resolved a name, keeps sending calls on its connection for as long as the server keeps that open. */
const mayReuseConnections = ({ cacheMs = 0, tcpProxies = [] }: DrainReport): boolean =>
  cacheMs > 0 || tcpProxies.length > 0;

/** Describes the connections that an instance may still have, although it shows no call. */
function connectionsOf({ drain = {}, id }: ServiceInstance, report: DrainReport): string | undefined {
  if (hasOnlyConnections(drain)) return `${id} has ${drain.detail}`;
  return drain.activity === 'quiet' && mayReuseConnections(report) ? `${id} may have idle connections` : undefined;
}

/** Describes what may still fail when the instance is switched off, however long the evacuation has waited. */
function obstacleOf({ drain = {}, id }: ServiceInstance, report: DrainReport): string | undefined {
  const { tcpProxies = [] } = report;
  if (drain.activity === 'busy') {
    const busy = `waiting for ${id}, which has ${drain.detail ?? 'calls in flight'}`;
    if (!hasOnlyConnections(drain)) return busy;
    return mayReuseConnections(report) ? `${busy}, which DNS clients or TCP proxies may still use` : undefined;
  }
  if (drain.activity === 'unknown') return `waiting for ${id} to report whether it is idle`;
  if (drain.activity !== undefined || tcpProxies.length === 0) return undefined;
  const proxies = tcpProxies.slice(0, 5).join(', ');
  return `waiting for ${id} to stop, because it does not report whether TCP connections through ${proxies} are still open`;
}
