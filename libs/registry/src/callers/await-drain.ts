import type { Timers } from '@corral/client';
import { pause, withinTimeout } from '@corral/client/internal';
import type { Logger } from '@corral/primitives';
import type { DrainReport } from './caller.js';
import { namesOf } from './tally.js';

/** A proxy confirms that it sends no new calls. Those that it has sent get this long. */
export const PROXY_CALLS_MS = 1000;
/** Servers that do not answer for so long are taken for unreachable. */
const ASK_MS_MAX = 4000;
const ASK_AGAIN_MS = 20;

export interface DrainWait {
  /** One survey of the callers. */
  readonly ask: (signal: AbortSignal | undefined) => Promise<DrainReport>;
  /** The fixed wait for callers that cannot confirm. */
  readonly graceMs: number;
  /** The longest wait for those that can. */
  readonly confirmWithinMs: number;
  readonly timers: Timers;
  readonly logger: Logger;
  /** Ends the wait at once. */
  readonly signal: AbortSignal;
}

/** Waits until an instance that has just become DRAINING can stop, and logs what that rests on. Never rejects. */
export async function awaitDrain({ ask, confirmWithinMs, graceMs, logger, signal, timers }: DrainWait): Promise<void> {
  const startedMs = timers.nowMs();
  const elapsedMs = (): number => Math.round(timers.nowMs() - startedMs);
  const wait = (ms: number): Promise<void> => pause(timers, Math.max(0, ms), signal).catch(() => undefined);
  let report: DrainReport = { confirmed: 0, proxies: 0, waitingFor: [], unconfirmable: [] };
  do {
    const timeoutMs = Math.max(1, Math.min(ASK_MS_MAX, confirmWithinMs - elapsedMs()));
    try {
      report = await withinTimeout({ timers }, 'survey', { signal, timeoutMs }, (call) => ask(call.signal));
    } catch (error) {
      report = {
        ...report,
        unconfirmable: [`failed to ask the callers: ${error instanceof Error ? error.message : String(error)}`],
      };
      break;
    }
    if (report.waitingFor.length > 0) await wait(ASK_AGAIN_MS);
  } while (report.waitingFor.length > 0 && elapsedMs() < confirmWithinMs);
  if (signal.aborted) return;
  const { confirmed, proxies, unconfirmable, waitingFor } = report;
  if (waitingFor.length > 0) {
    logger('warn', 'callers failed to confirm the drain', { callers: namesOf(waitingFor), waitedMs: elapsedMs() });
    return wait(graceMs - elapsedMs());
  }
  const isConfirmed = unconfirmable.length === 0;
  if (isConfirmed) logger('info', 'all callers confirmed the drain', { callers: confirmed, tookMs: elapsedMs() });
  else logger('info', 'draining for a fixed time', { graceMs, confirmed, reason: unconfirmable.join('; ') });
  return wait(Math.max(isConfirmed ? 0 : graceMs - elapsedMs(), proxies > 0 ? PROXY_CALLS_MS : 0));
}
