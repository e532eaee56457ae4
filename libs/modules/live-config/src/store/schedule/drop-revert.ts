import { type DroppedRevert, isWaiting } from '../../records/scheduled-change.js';
import { ConflictError } from '../../values/errors.js';
import type { Scope } from '../../values/names.js';
import { ended, type TimedProposals } from './timed-proposals.js';

/** The scheduler updates a revert after each release of its scope, so one attempt may not be enough. */
const ATTEMPTS_MAX = 5;

interface Context {
  readonly scope: Scope;
  readonly timed: TimedProposals;
  readonly atMs: number;
  readonly signal: AbortSignal | undefined;
}

/** Ends a revert, unless it has ended already. @throws ConflictError if it has run, or keeps changing */
export async function dropRevert({ id, reason, status }: DroppedRevert, context: Context): Promise<void> {
  const { atMs, scope, signal, timed } = context;
  for (let attempt = 1; ; attempt += 1) {
    const before = await timed.get(scope, id, signal);
    if (before.timing.status === 'released' || attempt > ATTEMPTS_MAX)
      throw new ConflictError(before.timing.checkedRelease);
    if (!isWaiting(before.timing) || (await timed.update(before, ended(before, status, { atMs, reason }), signal)))
      return;
  }
}
