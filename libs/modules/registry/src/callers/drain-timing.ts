/** These pure functions decide when a draining instance may stop. A process that shuts down and an evacuation apply the same rules. */
import type { InstanceDrain } from '../instance/instance-drain.js';
import type { DrainReport, InstanceActivity } from './caller.js';

/** A proxy that has confirmed, or a client whose DNS answer has just expired, may still have a call on its way for this long. */
export const LATE_CALL_MS = 1000;
const PEERS_MAX = 3;

/** What is known about the callers of a draining instance. All times count from the start of the drain. */
export interface DrainEvidence {
  readonly report: DrainReport;
  /** When the platforms were known to have the change, so that no later DNS answer names the instance. */
  readonly announcedMs: number;
  /** When the last caller confirmed, or when the wait for it ended. */
  readonly confirmedMs: number;
  /** The fixed wait, which stands in for evidence that is missing. */
  readonly graceMs: number;
}

/** When the last call through a proxy or a cached DNS answer can arrive; 0 if there are no such callers. */
export function lastCallMs({ announcedMs, confirmedMs, report: { cacheMs = 0, proxies } }: DrainEvidence): number {
  return Math.max(proxies > 0 ? confirmedMs + LATE_CALL_MS : 0, cacheMs > 0 ? announcedMs + cacheMs + LATE_CALL_MS : 0);
}

/** The earliest time at which an instance may stop if it is idle then. Before that, it may only be between two calls. */
export function earliestIdleStopMs(evidence: DrainEvidence): number {
  const { unconfirmable, waitingFor } = evidence.report;
  const hasDoubt = unconfirmable.length + waitingFor.length > 0;
  return Math.max(lastCallMs(evidence), hasDoubt ? evidence.graceMs : 0);
}

/**
 * Returns when an instance may stop if its calls in flight cannot be counted. By then, the last call that can reach it has had the fixed
 * wait to finish.
 */
export function blindStopMs(evidence: DrainEvidence): number {
  const lastMs = lastCallMs(evidence);
  return Math.max(lastMs, Math.max(0, lastMs - LATE_CALL_MS) + evidence.graceMs);
}

/**
 * Says what keeps an instance busy, or returns `undefined` if it is idle. A connection is a call in flight, unless the instance knows that
 * it carries none and `mayReuseConnections` is false. A proxy that forwards TCP sends new calls on its open connections.
 */
export function describeActivity(activity: InstanceActivity, mayReuseConnections: boolean): string | undefined {
  const { calls, connections, peers = [] } = activity;
  const distinct = [...new Set(peers)].sort();
  const more = distinct.length > PEERS_MAX ? ' and others' : '';
  const origin = distinct.length === 0 ? '' : ` from ${distinct.slice(0, PEERS_MAX).join(', ')}${more}`;
  if (calls !== undefined && calls > 0) return `${calls} ${calls === 1 ? 'call' : 'calls'} in flight${origin}`;
  if (connections === 0 || (calls !== undefined && !mayReuseConnections)) return undefined;
  return `${connections} open ${connections === 1 ? 'connection' : 'connections'}${origin}`;
}

/** Returns whether an instance has reported open connections, but no call on them. A service of 0.7.0, or over gRPC, says so only in its text. */
export function hasOnlyConnections({ detail = '', hasOnlyConnections: reported }: InstanceDrain): boolean {
  return reported ?? /^\d+ open connection/.test(detail);
}
