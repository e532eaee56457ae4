import { decodeRuns, hasFailed, type JobRun, jobRunsPathOf } from '@corral/recipes/internal';
import type { Source } from './source.js';

/** The fact is the last run that has gone wrong, so the runs that finish cost the timeline nothing. */
export const jobSource: Source<JobRun> = {
  pattern: jobRunsPathOf('*'),
  reading: 'budgeted',
  factOf: ({ data }) => decodeRuns(data).find(hasFailed),
  describe: ({ after, before, names: [name = ''] }) => {
    if (after === undefined || after.dueAtMs <= (before?.dueAtMs ?? -1)) return [];
    const { error: reason, process, state } = after;
    const [kind, outcome] =
      state === 'failed'
        ? (['job.failed', `failed on ${process}`] as const)
        : (['job.abandoned', 'was abandoned'] as const);
    return [
      {
        kind,
        subject: { kind: 'job', name },
        text: `A run of job ${name} ${outcome}: ${reason ?? 'no reason was given'}`,
        process,
        reason,
      },
    ];
  },
};
