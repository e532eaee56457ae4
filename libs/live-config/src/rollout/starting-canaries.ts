/**
 * A process that reads a value at its start gets a release only by starting on it. Naming a running process as the canary does not help if
 * a restart changes its name, as with the pods of a Deployment. So the place goes to the next process of the group that starts.
 */
import type { Ack } from '../layout/ack.js';
import { needsRestart } from '../subscription/needs-restart.js';
import { groupsOnTrial, selectedOf } from './canaries.js';
import type { Group } from './groups.js';
import { isRunning } from './soak-evidence.js';
import type { RolloutState } from './state.js';
import { releaseAt, type Trial } from './trials.js';

const isStarting = ({ details, failed }: Ack): boolean => details?.isServing === false && failed == null;

const awaitsRestart = ({ level, state }: Trial, { failed }: Ack): boolean =>
  failed != null && releaseAt(level, failed) === state.release && needsRestart(failed.error);

/** Returns the same state if nothing changes. */
export function withStartingCanaries(trial: Trial, groups: readonly Group[]): RolloutState {
  let next = trial.state;
  for (const [group, eligible] of groupsOnTrial(next, groups)) {
    const selected = selectedOf(next, group);
    const { awaitsStart = [], canaries = [], requests } = next;
    if (!awaitsStart.includes(group.application)) {
      if (selected.some((one) => awaitsRestart(trial, one)))
        next = { ...next, awaitsStart: [...awaitsStart, group.application] };
      continue;
    }
    const starter = eligible.find(isStarting);
    if (starter === undefined || selected.some((one) => isStarting(one) || isRunning(trial, one))) continue;
    // Those that it replaces have never run the release, so the stage keeps its size.
    const kept = canaries.filter((name) => !selected.some(({ instanceId }) => instanceId === name));
    next = { ...next, canaries: [...kept, starter.instanceId], requests: requests && { ...requests, namedCount: 0 } };
  }
  return next;
}
