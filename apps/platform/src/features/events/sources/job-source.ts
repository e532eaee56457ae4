import { decodeRuns, hasFailed, type JobRun, jobRunsPathOf } from '@corral/recipes/internal';
import type { Layout } from '@corral/registry/internal';
import { instanceOfRun } from '../../coordination/instance-of-run.js';
import type { InstanceFact } from './instance-facts.js';
import type { Source } from './source.js';

/** The fact is the last run that has gone wrong, so the runs that finish cost the timeline nothing. */
export const jobSource = ({ root }: Layout): Source<JobRun> => ({
  pattern: jobRunsPathOf('*'),
  reading: 'budgeted',
  factOf: ({ data }) => decodeRuns(data).find(hasFailed),
  describe: ({ after, before, names: [name = ''] }, facts) => {
    if (after === undefined || after.dueAtMs <= (before?.dueAtMs ?? -1)) return [];
    const { error: reason, process, state } = after;
    const [kind, outcome] =
      state === 'failed'
        ? (['job.failed', `failed on ${process}`] as const)
        : (['job.abandoned', 'was abandoned'] as const);
    const namesakes = [...facts.paths()]
      .filter((path) => path.startsWith(`${root}/`) && path.endsWith(`/${process}`))
      .map((path) => ({ service: path.slice(root.length + 1, -process.length - 1), ...facts.get<InstanceFact>(path) }))
      .filter(({ service }) => !service.includes('/'));
    return [
      {
        kind,
        subject: { kind: 'job', name },
        text: `A run of job ${name} ${outcome}: ${reason ?? 'no reason was given'}`,
        process,
        host: instanceOfRun(name, namesakes)?.host,
        reason,
      },
    ];
  },
});
