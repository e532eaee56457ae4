import type { Command } from '@commander-js/extra-typings';
import { type DefineCommand, notes } from '../../command-line/command-table.js';
import { durationMs } from '../../command-line/parsers.js';
import { hostOf } from '../../host/system-host.js';
import { outputOption, show } from '../../output/output-option.js';
import { viaPlatform } from '../../platform/platform-options.js';
import { withApi } from '../../platform/with-api.js';
import { awaitRun, awaitStop } from './await-run.js';
import { jobLines, listLines, timeOf } from './job-lines.js';

const NAME = 'the full name of a job, such as billing.nightly-report';
const STOP_TIMEOUT_MS = 15_000;

/** `corral jobs list|run|pause|resume|stop|forget` */
export const jobs: DefineCommand = (group) => {
  viaPlatform(group.command('list', { isDefault: true }))
    .summary('list the jobs, or the runs of one (the default)')
    .description('List the jobs with their schedule and last run, or the stored runs of one job.')
    .argument('[name]', NAME)
    .addOption(outputOption())
    .addHelpText('after', notes({ examples: ['corral jobs list', 'corral jobs'] }))
    .action(async (name, options) => {
      if (name === undefined) {
        const { jobs: all } = await withApi(options, (api) => api.coordination.jobs());
        return show(options, all, () => listLines(all));
      }
      const job = await withApi(options, (api) => api.coordination.job({ name }));
      return show(options, [job], () => jobLines(job));
    });
  defineRun(group);
  definePause(group);
  defineStop(group);
  viaPlatform(group.command('forget'))
    .summary('remove the schedule of a job that no longer exists')
    .description(
      'Remove the schedule of a job, so that it is not overdue. A replica that has the job declares it again.',
    )
    .argument('<name>', NAME)
    .addHelpText('after', notes({ examples: ['corral jobs forget billing.nightly-report'] }))
    .action((name, options) => withApi(options, async (api) => void (await api.coordination.forgetJob({ name }))));
};

function defineRun(group: Command): void {
  viaPlatform(group.command('run'))
    .summary('run a job now')
    .description('Ask a replica to run a job now, even if it is paused. The schedule stays as it is.')
    .argument('<name>', NAME)
    .option('--wait', 'wait until the run has ended')
    .addOption(outputOption())
    .addHelpText(
      'after',
      notes({
        examples: ['corral jobs run billing.nightly-report --wait'],
        exitCodes: {
          0: 'the run was asked for; with --wait, it has finished',
          1: 'it was refused, or has not finished',
        },
      }),
    )
    .action((name, { wait, ...options }) =>
      withApi(options, async (api) => {
        const asked = (await api.coordination.runJob({ name })).runs[0]!;
        if (wait !== true) return show(options, asked, () => [`asked for a run of ${name}`]);
        const run = await awaitRun({ api, clock: hostOf(options).clock, name, dueAtMs: asked.dueAtMs });
        return show(options, run, () => [`the run has finished on ${run.process}`]);
      }),
    );
}

function definePause(group: Command): void {
  viaPlatform(group.command('pause'))
    .summary('skip the firings of a job')
    .description('Skip the firings of a job, also after a deployment. A run in progress goes on.')
    .argument('<name>', NAME)
    .option('--for <duration>', 'end the pause after this time', durationMs)
    .addOption(outputOption())
    .addHelpText('after', notes({ examples: ['corral jobs pause billing.nightly-report --for 2h'] }))
    .action(async (name, { for: forMs, ...options }) => {
      const job = await withApi(options, (api) => api.coordination.pauseJob({ name, forMs }));
      const untilMs = job.pause?.untilMs;
      await show(options, job, () => [
        `${name} is paused until ${untilMs === undefined ? 'it is resumed' : timeOf(untilMs)}`,
        ...(job.isLocked === true ? [`its run in progress goes on; "corral jobs stop ${name}" ends that`] : []),
      ]);
    });
  viaPlatform(group.command('resume'))
    .summary('end the pause of a job')
    .argument('<name>', NAME)
    .addHelpText('after', notes({ examples: ['corral jobs resume billing.nightly-report'] }))
    .action((name, options) => withApi(options, async (api) => void (await api.coordination.resumeJob({ name }))));
}

function defineStop(group: Command): void {
  viaPlatform(group.command('stop'))
    .summary('stop the run in progress')
    .description('Abort the signal of the run in progress, and wait until the run has ended. It is not repeated.')
    .argument('<name>', NAME)
    .option('--force', 'let later firings run although this one has not returned')
    .option('--timeout <duration>', 'maximum time to wait', durationMs, STOP_TIMEOUT_MS)
    .addOption(outputOption())
    .addHelpText(
      'after',
      notes({
        examples: ['corral jobs stop billing.nightly-report'],
        exitCodes: { 0: 'the run has ended', 1: 'there is no run, or it has not ended' },
      }),
    )
    .action((name, { force, timeout: timeoutMs, ...options }) =>
      withApi(options, async (api) => {
        const { dueAtMs } = (await api.coordination.stopJob({ name, force })).runs[0]!;
        const run = await awaitStop({ api, clock: hostOf(options).clock, name, dueAtMs }, timeoutMs);
        await show(options, run, () => [`the run has ended as ${run.state}`]);
      }),
    );
}
