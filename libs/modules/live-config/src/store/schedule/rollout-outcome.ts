/** A scheduled change is released while nobody looks, so a rollout that fails must make it fail, and stop the steps that build on it. */
import type { MultiOperation } from '@corral/client';
import { withdrawalsSince } from '../../znodes/withdrawals.js';
import type { StoreParts } from '../store-parts.js';
import { isAmong } from './timed-keys.js';
import { ended, type TimedProposal } from './timed-proposals.js';

/** Records how the rollout of a released proposal has ended, unless it is still running. Returns whether it has failed. */
export async function recordRolloutOutcome(
  released: TimedProposal,
  { clock, reader, timed }: StoreParts,
  signal: AbortSignal,
): Promise<boolean> {
  const { approval, timing } = released;
  const { id, scope } = approval;
  const release = timing.outcome!.release!;
  const { current } = await reader.current(scope, signal);
  if (current.rollout?.candidate.release === release) return false;
  const withdrawal = (await withdrawalsSince(reader, { current, first: release, scope }, signal)).get(release);
  // A release that was in force is undone by another release, with which the later steps conflict anyway.
  if (withdrawal === undefined || withdrawal.isUndone) {
    await timed.update(released, { ...released, timing: { ...timing, awaitsRollout: undefined } }, signal);
    return false;
  }
  const failing = (proposal: TimedProposal, reason: string): MultiOperation[] =>
    timed.updating(proposal, ended(proposal, 'failed', { atMs: clock.wallClockMs(), reason }));
  // The next step of a ramp would give more users what has just failed.
  const laterSteps = (await timed.waitingIn(scope, signal)).filter(
    (each) => each.timing.reverts === undefined && each.timing.keys.some((key) => isAmong(key, timing.keys)),
  );
  const writes = [
    ...failing(released, `release ${release} was withdrawn (${withdrawal.reason})`),
    ...laterSteps.flatMap((each) => failing(each, `the earlier change ${id} of the same key has failed its rollout`)),
  ];
  await timed.write(writes, signal);
  return true;
}
