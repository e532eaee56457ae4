import type { Command } from '@commander-js/extra-typings';
import type { Api } from '@corral/api';
import type { GroupStatus } from '@corral/failover';
import { CommandFailedError } from '../../command.js';
import { notes } from '../../command-line/help-text.js';
import { durationMs } from '../../command-line/parsers.js';
import type { CommandHost } from '../../host/command-host.js';
import { hostOf } from '../../host/system-host.js';
import { viaPlatform } from '../../platform/platform-options.js';
import { withApi } from '../../platform/with-api.js';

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
      'Restart the databases one at a time, as after a change of a setting that requires it. The standbys come first, and the primary restarts in a switchover. The command stops at the first database that does not come back.',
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
  for (const id of named.length > 0 ? named : ids.filter((each) => each !== active.id)) {
    host.writeError(`${id}: restarting\n`);
    await failover.restartStandby({ group, id, timeoutMs });
    await untilBack(restart, id, wasReady);
  }
  if (named.length > 0) return;
  // If a failover has happened meanwhile, the new primary has restarted already, so the command only waits for the former one.
  if ((await failover.status({ group })).active?.id === active.id) {
    host.writeError(`${active.id}: switching over\n`);
    const { to } = await failover.switchover({ group, timeoutMs });
    host.writeError(`${to}: active\n`);
  }
  await untilBack(restart, active.id, wasReady);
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
