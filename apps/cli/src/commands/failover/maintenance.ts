import type { Command } from '@commander-js/extra-typings';
import type { Api } from '@corral/api';
import type { GroupStatus, HandBackPlan } from '@corral/failover';
import { notes } from '../../command-line/command-table.js';
import { durationMs } from '../../command-line/parsers.js';
import { CommandFailedError, Exit } from '../../command.js';
import type { CommandHost } from '../../host/command-host.js';
import { hostOf } from '../../host/system-host.js';
import { outputOption, show } from '../../output/output-option.js';
import { viaPlatform } from '../../platform/platform-options.js';
import { withApi } from '../../platform/with-api.js';
import { printable } from '../config/as-code/plan-lines.js';

/** `corral failover maintenance start|end` */
export function defineMaintenance(parent: Command): void {
  const group = parent.command('maintenance').summary('work on the databases by hand').helpCommand(false);
  viaPlatform(group.command('start'))
    .summary('make the agents only watch')
    .description(
      'Start maintenance mode, and wait until every agent only watches its database. You may then stop, restore, upgrade or promote the databases by hand.',
    )
    .argument('<group>', 'a failover group')
    .addHelpText('after', notes({ examples: ['corral failover maintenance start orders-db'] }))
    .action((name, options) => withApi(options, (api) => api.failover.startMaintenance({ group: name })));
  viaPlatform(group.command('end'))
    .summary('hand the databases back to the agents')
    .description(
      'Check the databases, and hand them back to the agents. A running primary is adopted without a restart.',
    )
    .argument('<group>', 'a failover group')
    .option('--dry-run', 'only show what the agents would do')
    .option('--accept-data-loss', 'go on although the primary may lack acknowledged writes')
    .addOption(outputOption())
    .addHelpText(
      'after',
      notes({
        examples: ['corral failover maintenance end orders-db --dry-run'],
        exitCodes: {
          0: 'the maintenance has ended, or would end',
          1: 'there is an obstacle, or a risk that you have not accepted',
        },
      }),
    )
    .action(async (name, { acceptDataLoss, dryRun, ...options }) => {
      const plan = await withApi(options, (api) =>
        api.failover.endMaintenance({ group: name, acceptDataLoss, dryRun }),
      );
      await show(options, plan, () => planLines(plan));
      if (plan.obstacles.length > 0 || (plan.risks.length > 0 && acceptDataLoss !== true)) throw new Exit();
    });
}

const planLines = ({ obstacles, risks, steps }: HandBackPlan): string[] =>
  [...steps, ...risks.map((risk) => `risk: ${risk}`), ...obstacles.map((obstacle) => `obstacle: ${obstacle}`)].map(
    printable,
  );

/** `corral failover reseed` */
export function defineReseed(group: Command): void {
  viaPlatform(group.command('reseed'))
    .summary("replace a standby's data with a new copy")
    .description(
      "Have a standby discard its data and copy the active's, and show the progress until it replicates again. The copy goes on if you interrupt the command.",
    )
    .argument('<group>', 'a failover group')
    .argument('<id>', 'the standby whose data is discarded')
    .option('--force', 'reseed even if commits must wait until the standby has its copy')
    .addHelpText('after', notes({ examples: ['corral failover reseed orders-db db-2'] }))
    .action((name, id, { force, ...options }) =>
      withApi(options, async ({ failover }) => {
        const { token } = await failover.reseed({ group: name, id, force });
        const { writeError } = hostOf(options);
        let shown: string | undefined;
        for await (const status of failover.watch({ group: name })) {
          const { isDone, text } = progressIn(status, id, token);
          if (text !== shown) writeError(`${id}: ${text}\n`);
          shown = text;
          if (isDone) return;
        }
      }),
    );
}

/** @throws CommandFailedError if the copy has failed, or can no longer be followed */
function progressIn(
  { candidates }: GroupStatus,
  id: string,
  token: number,
): { readonly isDone: boolean; readonly text: string } {
  const candidate = candidates.find((each) => each.id === id);
  const { problem, replication, reseed } = candidate ?? {};
  if (candidate === undefined)
    throw new CommandFailedError(`the agent of ${id} has ended; it goes on with the copy when it starts again`);
  // The first status of a watch may be older than the answer to the request.
  if (reseed === undefined || reseed.token < token) return { isDone: false, text: 'copied 0%' };
  if (reseed.state === 'failed') throw new CommandFailedError(`${id} failed to copy the active: ${reseed.error ?? ''}`);
  if (reseed.state === 'copying') return { isDone: false, text: `copied ${reseed.percent}%` };
  if (replication?.role === 'standby') return { isDone: true, text: 'replicating from the active' };
  return { isDone: false, text: problem ?? 'starting from the copy' };
}

const STEP_TIMEOUT_MS = 300_000;

interface RollingRestart {
  readonly failover: Api['failover'];
  readonly group: string;
  /** The time limit of each step. */
  readonly timeoutMs: number;
  readonly host: CommandHost;
}

/** `corral failover restart` */
export function defineRestart(parent: Command): void {
  viaPlatform(parent.command('restart'))
    .summary('restart the databases one at a time')
    .description(
      'Restart the databases one at a time, as after a minor upgrade or a change of a setting that requires it. The standbys come first, and the primary follows after a switchover. The command stops at the first database that does not come back.',
    )
    .argument('<group>', 'a failover group')
    .argument('[ids...]', 'restart only these standbys')
    .option('--timeout <duration>', 'maximum time for each step', durationMs, STEP_TIMEOUT_MS)
    .addHelpText(
      'after',
      notes({ examples: ['corral failover restart orders-db', 'corral failover restart orders-db db-2'] }),
    )
    .action((group, ids, { timeout: timeoutMs, ...options }) =>
      withApi(options, ({ failover }) => restartInTurn({ failover, group, timeoutMs, host: hostOf(options) }, ids)),
    );
}

async function restartInTurn(restart: RollingRestart, named: readonly string[]): Promise<void> {
  const { failover, group, host, timeoutMs } = restart;
  const { active, candidates, readiness, replication } = await failover.status({ group });
  if (active === undefined) throw new CommandFailedError(`no candidate of ${group} is active`);
  const ids = candidates.map(({ id }) => id);
  const absent = replication?.members.filter((id) => !ids.includes(id)) ?? [];
  if (named.length === 0 && absent.length > 0)
    throw new CommandFailedError(
      `${absent.join(', ')} would be left out; start its agent, or name the standbys to restart`,
    );
  // Readiness is awaited only if the group was ready before, because some groups, such as one of two servers, never are.
  const wasReady = readiness?.state === 'ready';
  for (const id of named.length > 0 ? named : ids.filter((each) => each !== active.id))
    await restartStandby(restart, id, wasReady);
  if (named.length > 0) return;
  // If a failover has happened meanwhile, the new primary has restarted already, so the command only waits for the former one.
  if ((await failover.status({ group })).active?.id === active.id) {
    host.writeError(`${active.id}: switching over\n`);
    const { to } = await failover.switchover({ group, timeoutMs });
    host.writeError(`${to}: active\n`);
  }
  await untilBack(restart, active.id, wasReady);
  if (candidates.find(({ id }) => id === active.id)?.replication?.demotesInPlace === true)
    await restartStandby(restart, active.id, wasReady);
}

async function restartStandby(restart: RollingRestart, id: string, mustBeReady: boolean): Promise<void> {
  const { failover, group, host, timeoutMs } = restart;
  host.writeError(`${id}: restarting\n`);
  await failover.restartStandby({ group, id, timeoutMs });
  await untilBack(restart, id, mustBeReady);
}

function whyNotBack({ candidates, readiness }: GroupStatus, id: string, mustBeReady: boolean): string | undefined {
  const { problem, replication } = candidates.find((candidate) => candidate.id === id) ?? {};
  if (replication?.role !== 'standby') return problem ?? 'it does not replicate from the active';
  return mustBeReady && readiness?.state !== 'ready' ? (readiness?.reasons.join('; ') ?? 'unknown') : undefined;
}

/** Waits until the standby replicates, and the group is as ready as it was. @throws CommandFailedError after the time limit */
async function untilBack(
  { failover, group, host, timeoutMs }: RollingRestart,
  id: string,
  mustBeReady: boolean,
): Promise<void> {
  const late = new AbortController();
  const timer = host.clock.setTimeout(() => late.abort(), timeoutMs);
  let reason: string | undefined = 'the status could not be read';
  try {
    for await (const status of failover.watch({ group }, { signal: late.signal })) {
      reason = whyNotBack(status, id, mustBeReady);
      if (reason === undefined) return host.writeError(`${id}: replicating from the active\n`);
    }
  } finally {
    host.clock.clearTimeout(timer);
  }
  throw new CommandFailedError(`stopped, because the group has not recovered from the restart of ${id}: ${reason}`);
}
