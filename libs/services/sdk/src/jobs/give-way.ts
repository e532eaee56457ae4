/** Lets the replicas that are better suited claim a firing first: the ready ones, and during a rollout the canaries. */
import { whyUnfit } from '@corral/recipes/internal';
import { pauseUnlessAborted } from '@corral/timing';
import type { DutyContext } from '../duties/duty-context.js';
import type { Discovery } from '../ports/ports.js';

/** A replica that gives way waits this long, or for half the time since its previous firing. */
export const HEAD_START_MS = 2000;
/** A job shows whether a release breaks it only if a canary runs it. A gate waits for minutes, so a longer interval is not put off. */
const YIELDED_INTERVAL_MS_MAX = 120_000;

export interface JobParts extends Omit<DutyContext, 'registrar' | 'role'> {
  readonly discovery: Discovery;
}

interface HeadStart {
  readonly headStartMs: number;
  readonly intervalMs: number | undefined;
  readonly signal: AbortSignal;
}

/**
 * Waits for the head start, and returns how much older the claim is to count. The timers of an interval fire at any time in the period, so
 * the claim then stands for the period before, and runs only if no replica has taken that.
 */
export async function giveWay(parts: JobParts, headStart: HeadStart): Promise<number> {
  const { clock, state } = parts;
  const { headStartMs, intervalMs = Infinity, signal } = headStart;
  if (state.mayRunRoles && state.reasonToGiveWay !== undefined) return letReadyOnesGoFirst(parts, headStart);
  if (!state.yieldsJobs) return 0;
  await pauseUnlessAborted(clock, headStartMs, signal);
  return intervalMs <= YIELDED_INTERVAL_MS_MAX ? intervalMs : 0;
}

async function letReadyOnesGoFirst(parts: JobParts, { headStartMs, intervalMs, signal }: HeadStart): Promise<number> {
  const { clock, discovery, processName, state, uses } = parts;
  const paused = pauseUnlessAborted(clock, headStartMs, signal);
  if (intervalMs === undefined || uses.registerService === undefined) return paused.then(() => 0);
  const { id = processName, name } = uses.registerService;
  const pool = discovery.pool(name, { confirmsDrains: false });
  await Promise.all([paused, pool.ready({ signal, timeoutMs: HEAD_START_MS }).catch(() => undefined)]);
  const rivals = pool.instances
    .filter((each) => each.id !== id && each.status !== 'DOWN' && each.status !== 'DRAINING')
    .map(({ health }) => ({ notReady: health === 'failing' ? health : undefined }));
  pool.close();
  return whyUnfit(state.reasonToGiveWay, rivals) === undefined ? 0 : intervalMs;
}
