import type { JobHistory, JobRun } from '@corral/recipes/internal';
import { type DefineCommand, notes } from '../../command-line/command-table.js';
import { CommandFailedError } from '../../command.js';
import { outputOption, show } from '../../output/output-option.js';
import { viaPlatform } from '../../platform/platform-options.js';
import { withApi } from '../../platform/with-api.js';
import { tableOf } from '../../print-lines.js';

const HEADING = ['job', 'due', 'state', 'process', 'attempt', 'took', 'error'];

/** `corral jobs [NAME]` */
export const jobs: DefineCommand = (command) => {
  viaPlatform(command)
    .description('List the scheduled jobs with their last run, or the stored runs of one job.')
    .argument('[name]', 'the full name of a job, such as billing.nightly-report')
    .addOption(outputOption())
    .addHelpText('after', notes({ examples: ['corral jobs'] }))
    .action(async (name, options) => {
      const { jobs: all } = await withApi(options, (api) => api.coordination.jobs());
      const chosen = all.filter((job) => name === undefined || job.name === name);
      if (name !== undefined && chosen.length === 0)
        throw new CommandFailedError(`no job ${name} has run; "corral jobs" lists those that you may read`);
      const rows = chosen.flatMap((job) => rowsOf(job).slice(0, name === undefined ? 1 : undefined));
      await show(options, chosen, () => (rows.length === 0 ? ['no job has run'] : tableOf([HEADING, ...rows])));
    });
};

const timeOf = (ms: number): string => (new Date(ms).toJSON() as string | null)?.replace(/\.\d+/, '') ?? String(ms);
const durationOf = ({ beganAtMs, endedAtMs }: JobRun): string =>
  endedAtMs === undefined ? '' : `${((endedAtMs - beganAtMs) / 1000).toFixed(1)} s`;

function rowsOf({ lastRunMs, name, runs }: JobHistory): string[][] {
  if (runs.length === 0) return [[name, lastRunMs === 0 ? '' : timeOf(lastRunMs), 'not recorded']];
  return runs.map((run) => [
    name,
    timeOf(run.dueAtMs),
    run.state,
    run.process,
    String(run.attempt),
    durationOf(run),
    run.error ?? '',
  ]);
}
