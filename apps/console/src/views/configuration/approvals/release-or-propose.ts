import { asProblem } from '../../../common/api/problem.js';
import type { ReleaseResult, ScheduledChange } from '../../../common/api/types.js';
import { describeZonedTime } from '../publish/time-input.js';

/** What the answer says about the release that was made. */
export type Outcome = 'proposed' | ReleaseResult;

/** Awaits a write to a configuration. In a namespace that requires approval, the platform stores it as a proposal. @throws Problem */
export async function releaseOrPropose<T = ReleaseResult>(write: Promise<T>): Promise<T | 'proposed'> {
  try {
    return await write;
  } catch (error) {
    if (asProblem(error).kind === 'approval-required') return 'proposed';
    throw error;
  }
}

export function describeOutcome(outcome: Outcome | ScheduledChange): string {
  if (outcome === 'proposed') return 'Proposed. Another person must approve it';
  if (!('release' in outcome)) {
    const approval = outcome.status === 'pending' ? '. Another person must approve it before then' : '';
    return `Scheduled for ${describeZonedTime(outcome.atMs!)}${approval}`;
  }
  const { end, release, strategySkipped, warnings = [] } = outcome;
  const ending = end === undefined ? '' : `, until ${describeZonedTime(end.atMs!)}`;
  if (outcome.isUnchanged === true) return `Nothing has changed, so release ${release.release} stays${ending}`;
  const published = `${release.staged === true ? 'Rolling out' : 'Published'} release ${release.release}${ending}`;
  const how = strategySkipped === undefined ? published : `${published} without its strategy: ${strategySkipped}`;
  return [how, ...warnings].join('. Warning: ');
}
