import { onAbort } from '@corral/client/internal';
import type { Grant } from '@corral/recipes';
import type { Duty } from '../lifecycle/background-work.js';
import type { DutyContext } from './duty-context.js';

/** Runs the action whenever this process leads. */
export function election(
  { coordination, log, processName }: DutyContext,
  name: string,
  action: (leadership: Grant) => unknown,
): Duty {
  const lead = async (leadership: Grant): Promise<void> => {
    log('info', 'became leader', { election: name });
    await action(leadership);
    // Resigning now would let the next instance run the action too.
    await new Promise<void>((resolve) => onAbort(leadership.signal, resolve));
  };
  return {
    run: (signal) => coordination.lead(name, processName, lead, { signal }),
    failure: 'the work of the leader failed; resigned',
    facts: { election: name },
    stopMsMax: 5000,
    stopFailure: 'failed to resign; the leadership expires by itself',
  };
}
