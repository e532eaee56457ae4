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

/** Makes a starting process the canary of each group whose canaries need a restart. Returns the same state if nothing changes. */
export function withStartingCanaries(
  trial: Trial,
  groups: readonly Group[],
  isKnownIdle: (group: Group, one: Ack) => boolean,
): RolloutState {
  let next = trial.state;
  for (const [group, eligible] of groupsOnTrial(next, groups)) {
    const selected = selectedOf(next, group);
    const { awaitsStart = [], canaries = [], requests } = next;
    if (!awaitsStart.includes(group.application)) {
      if (selected.some((one) => awaitsRestart(trial, one)))
        next = { ...next, awaitsStart: [...awaitsStart, group.application] };
      continue;
    }
    const hasCanary = selected.some((one) => isStarting(one) || (isRunning(trial, one) && !isKnownIdle(group, one)));
    const starter = hasCanary ? undefined : eligible.find(isStarting);
    if (!hasCanary && starter === undefined) continue;
    // The canaries that lose their place have never run the release, so the stage keeps its size.
    const replaced = selected
      .filter((one) => (hasCanary ? awaitsRestart(trial, one) : !isRunning(trial, one)))
      .map(({ instanceId }) => instanceId);
    const kept = canaries.filter((name) => !replaced.includes(name));
    if (starter === undefined && kept.length === canaries.length) continue;
    next = {
      ...next,
      canaries: kept.concat(starter?.instanceId ?? []),
      requests: requests && { ...requests, namedCount: 0 },
    };
  }
  return next;
}
