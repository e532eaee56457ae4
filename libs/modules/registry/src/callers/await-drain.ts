/**
 * An instance that simply stops fails the calls in flight, and those of callers that still have it in their lists. So it first becomes
 * DRAINING, and then waits for evidence: its callers confirm that they have the new list, and the instance sees its last call end. Missing
 * evidence never counts as a confirmation. A fixed wait stands in for it, and a deadline keeps a silent caller from blocking the shutdown.
 *
 * `../registration/drain-registration.ts` sets the status and deregisters afterwards. `caller-surveys.ts` asks the callers, `local-callers.ts`
 * answers for them, and `drain-timing.ts` turns the answers into the time to stop. "Callers and drains" in the package's README explains
 * how a survey reaches the callers.
 */

import type { Timers } from '@corral/client';
import { withinTimeout } from '@corral/client/internal';
import { type Logger, messageOf } from '@corral/primitives';
import { pause } from '@corral/timing';
import type { DrainReport, InstanceActivity } from './caller.js';
import { blindStopMs, describeActivity, type DrainEvidence, earliestIdleStopMs } from './drain-timing.js';
import { namesOf } from './tally.js';

/** Servers that do not answer within this time count as unreachable. */
const ASK_MS_MAX = 4000;
const ASK_AGAIN_MS = 20;
const ASK_LATER_MS = 200;
const ACTIVITY_POLL_MS = 100;
/** A caller that Corral cannot see counts as gone after this silence. One that never goes must leave the program a part of Docker's 10 s. */
const UNSEEN_CALLER = { silenceMs: 1000, waitMsMax: 6000 };

export interface DrainWait {
  /** One survey of the callers. */
  readonly ask: (signal: AbortSignal | undefined) => Promise<DrainReport>;
  /**
   * Reads what the instance is working on, or returns `undefined` if it cannot tell. Without this function, the drain relies on the
   * callers' own counts of their calls in flight. Only pools report those, so any other caller requires the fixed wait.
   */
  readonly activity?: (() => InstanceActivity | undefined) | undefined;
  /** The fixed wait for callers that cannot confirm, and for calls that cannot be counted. */
  readonly graceMs: number;
  /** The longest wait for confirmations and for calls in flight. Cached DNS answers extend it. */
  readonly confirmWithinMs: number;
  /** The longest wait for callers that restart in turn to drop the instance, as those of a template do. Default: `confirmWithinMs`. */
  readonly restartsWithinMs?: number | undefined;
  /** The longest wait for a request that has had no answer yet. Default: `confirmWithinMs`. */
  readonly requestsWithinMs?: number | undefined;
  /** The longest wait for connections on which every request seems to have had its answer. Default: `confirmWithinMs`. */
  readonly answeredWithinMs?: number | undefined;
  /** Receives the longest time that the whole wait can take, whenever that changes. */
  readonly onDeadline?: ((totalMs: number) => void) | undefined;
  readonly timers: Timers;
  readonly logger: Logger;
  /** Ends the wait at once. */
  readonly signal: AbortSignal;
}

/** Waits until an instance that has just become DRAINING can stop, and logs the evidence for that decision. The promise never rejects. */
export async function awaitDrain(drain: DrainWait): Promise<void> {
  const { activity, confirmWithinMs, graceMs, logger, requestsWithinMs = 0, signal, timers } = drain;
  const startedMs = timers.nowMs();
  const elapsedMs = (): number => Math.round(timers.nowMs() - startedMs);
  const waitUntil = (ms: number): Promise<void> =>
    pause(timers, Math.max(0, ms - elapsedMs()), signal).catch(() => undefined);
  const evidence = await askCallers(drain, elapsedMs);
  if (signal.aborted) return;
  logCallers(evidence, logger);
  const { cacheMs = 0, proxies } = evidence.report;
  const blindMs = blindStopMs(evidence);
  const deadlineMs = Math.max(confirmWithinMs, blindMs);
  drain.onDeadline?.(deadlineMs);
  await waitUntil(earliestIdleStopMs(evidence));
  if (activity === undefined && proxies === 0 && cacheMs === 0) return;
  while (!signal.aborted) {
    const found = activity?.();
    if (found === undefined) {
      logger('info', 'cannot count the calls in flight, so they get a fixed time', { graceMs });
      return waitUntil(blindMs);
    }
    const inFlight = describeActivity(found, proxies > 0);
    const isStillCalled = (found.sinceClosedMs ?? Infinity) < UNSEEN_CALLER.silenceMs;
    if (inFlight === undefined && !(isStillCalled && elapsedMs() < Math.min(deadlineMs, UNSEEN_CALLER.waitMsMax)))
      return;
    const limitMs =
      found.isAnswered === true
        ? Math.max(blindMs, drain.answeredWithinMs ?? confirmWithinMs)
        : Math.max(deadlineMs, found.hasOpenRequest === true ? requestsWithinMs : 0);
    if (elapsedMs() >= limitMs) return logger('warn', 'the drain ends while the instance is busy', { inFlight });
    await waitUntil(Math.min(limitMs, elapsedMs() + ACTIVITY_POLL_MS));
  }
}

/** Repeats the survey until every caller that can confirm has done so, the time is over, or the servers fail to answer. */
async function askCallers(drain: DrainWait, elapsedMs: () => number): Promise<DrainEvidence> {
  const { ask, confirmWithinMs, graceMs, restartsWithinMs = 0, signal, timers } = drain;
  let limitMs = confirmWithinMs;
  let report: DrainReport = { confirmed: 0, proxies: 0, waitingFor: [], unconfirmable: [] };
  let announcedMs: number | undefined;
  do {
    const timeoutMs = Math.max(1, Math.min(ASK_MS_MAX, limitMs - elapsedMs()));
    try {
      report = await withinTimeout({ timers }, 'survey', { signal, timeoutMs }, (call) => ask(call.signal));
      announcedMs ??= elapsedMs();
    } catch (error) {
      const cause = messageOf(error);
      report = { ...report, unconfirmable: [`failed to ask the callers: ${cause}`] };
      break;
    }
    const wantedMs = Math.max(confirmWithinMs, report.waitingFor.some(isRestarting) ? restartsWithinMs : 0);
    if (wantedMs > limitMs) drain.onDeadline?.(wantedMs);
    limitMs = wantedMs;
    const pauseMs = elapsedMs() < confirmWithinMs ? ASK_AGAIN_MS : ASK_LATER_MS;
    if (report.waitingFor.length > 0) await pause(timers, pauseMs, signal).catch(() => undefined);
  } while (report.waitingFor.length > 0 && elapsedMs() < limitMs);
  return { report, graceMs, announcedMs: announcedMs ?? 0, confirmedMs: elapsedMs() };
}

/** Such a caller is known to be on its way, so waiting for it ends by itself. A silent one may be frozen for ever. */
const isRestarting = ({ kind, state }: DrainReport['waitingFor'][number]): boolean =>
  kind === 'template' && state !== 'silent';

function logCallers({ confirmedMs, graceMs, report }: DrainEvidence, logger: Logger): void {
  const { cacheMs, confirmed, unconfirmable, waitingFor } = report;
  if (waitingFor.length > 0) {
    const remedy = waitingFor.some(isRestarting) && {
      remedy: 'raise the time limit of the shutdown, or give them --upstream instead of a template',
    };
    const fields = { callers: namesOf(waitingFor), waitedMs: confirmedMs, ...remedy };
    logger('warn', 'callers failed to confirm the drain', fields);
  } else if (unconfirmable.length === 0) {
    logger('info', 'all callers confirmed the drain', { callers: confirmed, tookMs: confirmedMs });
  } else {
    const dns = cacheMs === undefined ? {} : { dnsTtlMs: cacheMs };
    logger('info', 'draining for a fixed time', { graceMs, ...dns, confirmed, reason: unconfirmable.join('; ') });
  }
}
