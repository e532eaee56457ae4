import { type Grant, GrantLostError } from '@corral/recipes';
import { OVERDUE_AFTER_MS, Settling } from '@corral/recipes/internal';
import { linkSignals, pauseUnlessAborted, untilAborted } from '@corral/timing';
import type { Duty } from '../lifecycle/background-work.js';
import type { DutyContext } from './duty-context.js';

/** A process that is not ready leaves the line after this time, unless it leads by then. */
const CAMPAIGN_MS = 2000;

/**
 * Runs the action whenever this process leads. A process that is not ready does not wait in line: it campaigns only while the election has no leader.
 * So every process that stays in line is ready, and a leader that is not ready resigns for it. A drained process counts as not ready.
 */
export function election(context: DutyContext, name: string, action: (leadership: Grant) => unknown): Duty {
  const { coordination, processName, state } = context;
  const settling = new Settling(context.clock, state);
  const campaign = async (stopping: AbortSignal): Promise<void> => {
    if (state.reasonToGiveWay !== undefined) await whileNotReady(context, name, (count) => count === 0, stopping);
    stopping.throwIfAborted();
    const turn = new AbortController();
    const { signal } = linkSignals(stopping, turn.signal);
    let settledAtMs: number | undefined;
    const lead = (leadership: Grant): Promise<void> => {
      settledAtMs = context.clock.nowMs() + settling.begin(leadership.signal);
      return runTerm(context, name, leadership, action).finally(() => (settledAtMs = undefined));
    };
    // A failed watch also ends the turn, and the next campaign reports its error.
    const endTurn = (): void => turn.abort();
    untilUnwanted(context, name, () => settledAtMs, signal).then(endTurn, endTurn);
    try {
      await coordination.lead(name, processName, lead, { signal });
    } catch (error) {
      if (!turn.signal.aborted) throw error;
    } finally {
      endTurn();
    }
  };
  return {
    run: async (signal) => {
      while (!signal.aborted) await campaign(signal);
    },
    failure: 'the work of the leader failed; resigned',
    facts: { election: name },
  };
}

/** Resolves when this process is not ready and should leave the line, or the leadership, to others. */
async function untilUnwanted(
  context: DutyContext,
  name: string,
  settledAtMs: () => number | undefined,
  signal: AbortSignal,
): Promise<void> {
  const { clock, state } = context;
  while (!signal.aborted) {
    await state.until(() => state.reasonToGiveWay !== undefined, signal);
    await pauseUnlessAborted(clock, settledAtMs() === undefined ? CAMPAIGN_MS : 0, signal);
    const atMs = settledAtMs();
    if (atMs === undefined) {
      if (state.reasonToGiveWay !== undefined) return;
      continue;
    }
    await pauseUnlessAborted(clock, Math.max(0, atMs - clock.nowMs()), signal);
    const isDone = (count: number): boolean => count > 1 || settledAtMs() !== atMs;
    if (await whileNotReady(context, name, isDone, signal)) return;
  }
}

/** Resolves with `true` when the number of contenders is as wanted, and with `false` if the process is ready first. */
async function whileNotReady(
  { coordination, state }: DutyContext,
  name: string,
  isWanted: (contenderCount: number) => boolean,
  stopping: AbortSignal,
): Promise<boolean> {
  if (state.reasonToGiveWay === undefined || stopping.aborted) return false;
  const over = new AbortController();
  const { signal } = linkSignals(stopping, over.signal);
  void state.until(() => state.reasonToGiveWay === undefined, signal).then(() => over.abort());
  try {
    for await (const count of coordination.countContenders(name, { signal })) if (isWanted(count)) return true;
  } catch (error) {
    if (!signal.aborted) throw error;
  } finally {
    over.abort();
  }
  return false;
}

async function runTerm(
  context: DutyContext,
  name: string,
  leadership: Grant,
  action: (leadership: Grant) => unknown,
): Promise<void> {
  const { clock, log, state } = context;
  const { signal } = leadership;
  const aborted = untilAborted(signal);
  const returned = new AbortController();
  const overrule = async (): Promise<void> => {
    const reason: unknown = signal.reason;
    if (reason instanceof GrantLostError && reason.reason !== 'released')
      log('warn', 'lost the leadership', { election: name, cause: reason.reason });
    else log('info', 'stopped leading', { election: name });
    await clock.sleep(OVERDUE_AFTER_MS, returned.signal);
    log('warn', 'the work of the leader has not ended after its signal', {
      election: name,
      waitedMs: OVERDUE_AFTER_MS,
    });
    await state.until(() => state.isFailing, returned.signal);
    if (!returned.signal.aborted) await leadership.release();
  };
  aborted.then(overrule).catch(() => undefined);
  log('info', 'became leader', { election: name });
  await state.handlers.during(() => action(leadership)).finally(() => returned.abort());
  // Resigning now would let the next instance run the action too.
  await aborted;
}
