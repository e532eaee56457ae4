import { asProblem } from '../../../common/api/problem.js';
import type { ReleaseResult } from '../../../common/api/types.js';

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

export function describeOutcome(outcome: Outcome): string {
  if (outcome === 'proposed') return 'Proposed. Another person must approve it';
  const { release, strategySkipped, warnings = [] } = outcome;
  if (outcome.isUnchanged === true) return `Nothing has changed, so release ${release.release} stays`;
  const published = `${release.staged === true ? 'Rolling out' : 'Published'} release ${release.release}`;
  const how = strategySkipped === undefined ? published : `${published} without its strategy: ${strategySkipped}`;
  return [how, ...warnings].join('. Warning: ');
}
