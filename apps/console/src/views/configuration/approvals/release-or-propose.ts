import type { ReleaseResult } from '@corral/live-config';
import { asProblem } from '../../../common/api/problem.js';
import { request, type RequestOptions } from '../../../common/api/request.js';

/** What the answer says about the release that was made. */
export type Outcome = 'proposed' | Partial<ReleaseResult>;

/** A write to a configuration. In a namespace that requires approval, the platform stores it as a proposal. @throws Problem */
export async function releaseOrPropose(to: string, options: RequestOptions): Promise<Outcome> {
  try {
    return (await request<Partial<ReleaseResult> | undefined>(to, options)) ?? {};
  } catch (error) {
    if (asProblem(error).kind === 'approval-required') return 'proposed';
    throw error;
  }
}

export function describeOutcome(outcome: Outcome): string {
  if (outcome === 'proposed') return 'Proposed. Another person must approve it';
  const { release, strategySkipped, warnings = [] } = outcome;
  const published = `${release?.staged === true ? 'Rolling out' : 'Published'} release ${release?.release}`;
  const how = strategySkipped === undefined ? published : `${published} without its strategy: ${strategySkipped}`;
  return [how, ...warnings].join('. Warning: ');
}
