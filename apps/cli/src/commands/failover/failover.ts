import { type Command, InvalidArgumentError, Option } from '@commander-js/extra-typings';
import { unlessMissing } from '@corral/api';
import { type DefineCommand, notes } from '../../command-line/command-table.js';
import { durationMs, wholeNumber } from '../../command-line/parsers.js';
import { CommandFailedError, Exit, UsageError } from '../../command.js';
import { connected } from '../../ensemble/connection-options.js';
import { outputOption, show } from '../../output/output-option.js';
import { viaPlatform } from '../../platform/platform-options.js';
import { withApi } from '../../platform/with-api.js';
import { defineMaintenance, defineReseed, defineRestart } from './maintenance.js';
import { statusLines, transitionInWords } from './status-lines.js';

const SWITCH_TIMEOUT_MS = 30_000;

/** `corral failover list|status|switch|pause|resume|maintenance|reseed|restart|confirm|check|run|proxy` */
export const failover: DefineCommand = (group) => {
  defineList(group);
  defineStatus(group);
  defineSwitch(group);
  definePause(group);
  defineMaintenance(group);
  defineReseed(group);
  defineRestart(group);
  viaPlatform(group.command('confirm'))
    .summary('confirm that the old active is fenced')
    .description(
      'Confirm that the old active is isolated, after automatic fencing has failed. The next candidate then becomes active. After a forced failover, confirm that the former primary is stopped, if the status says that commits wait for it.',
    )
    .argument('<group>', 'a failover group')
    .addHelpText('after', notes({ examples: ['corral failover confirm orders-db'] }))
    .action((name, options) => withApi(options, (api) => api.failover.confirmFenced({ group: name })));
  defineAgentCommands(group);
};

function definePause(group: Command): void {
  viaPlatform(group.command('pause'))
    .summary('pause automatic failover')
    .description('Pause automatic failover. The last active may still return, and switchovers still work.')
    .argument('<group>', 'a failover group')
    .addHelpText('after', notes({ examples: ['corral failover pause orders-db'] }))
    .action((name, options) => withApi(options, (api) => api.failover.pause({ group: name })));
  viaPlatform(group.command('resume'))
    .summary('resume automatic failover')
    .argument('<group>', 'a failover group')
    .addHelpText('after', notes({ examples: ['corral failover resume orders-db'] }))
    .action((name, options) => withApi(options, (api) => api.failover.resume({ group: name })));
}

function defineList(group: Command): void {
  viaPlatform(group.command('list'))
    .summary('list the groups')
    .addOption(outputOption())
    .addHelpText('after', notes({ examples: ['corral failover list'] }))
    .action(async (options) => {
      const { groups: names } = await withApi(options, (api) => api.failover.list());
      await show(options, names, () => names);
    });
}

function defineStatus(group: Command): void {
  viaPlatform(group.command('status'))
    .summary('show the candidates and readiness of a group')
    .argument('<group>', 'a failover group')
    .addOption(outputOption())
    .addHelpText(
      'after',
      notes({
        examples: ['corral failover status orders-db'],
        exitCodes: { 0: 'a candidate is active', 1: 'none is, it is silent, or its commits are blocked' },
      }),
    )
    .action(async (name, options) => {
      const status = await withApi(options, (api) => api.failover.status({ group: name }).catch(unlessMissing));
      if (status === undefined) {
        throw new CommandFailedError(`no failover group ${name}; "corral failover list" shows them`);
      }
      await show(options, status, () => statusLines(status));
      const { active, readiness } = status;
      if (active === undefined || (active.problem ?? readiness?.commitsBlocked) !== undefined) throw new Exit();
    });
}

function defineSwitch(group: Command): void {
  viaPlatform(group.command('switch'))
    .summary('switch over to another candidate')
    .description('Stop the active gracefully, and wait until another candidate is active.')
    .argument('<group>', 'a failover group')
    .option('--to <id>', 'the candidate that takes over; the best standby by default')
    .option('--force', 'switch even without an active, or to an unhealthy standby')
    .option('--accept-data-loss', 'with --force: promote a candidate that may lack acknowledged writes')
    .option('--timeout <duration>', 'maximum time to wait', durationMs, SWITCH_TIMEOUT_MS)
    .addOption(outputOption())
    .addHelpText('after', notes({ examples: ['corral failover switch orders-db --to db-2'] }))
    .action(async (name, { acceptDataLoss, force = false, timeout: timeoutMs, to, ...options }) => {
      if (acceptDataLoss === true && !force) throw new UsageError('--accept-data-loss requires --force');
      const transition = await withApi(options, (api) =>
        api.failover[force ? 'failover' : 'switchover']({ group: name, acceptDataLoss, timeoutMs, to }),
      );
      await show(options, transition, () => [transitionInWords(transition)]);
    });
}

const HOLD_MS = 30_000;
const CONNECTIONS_MAX = 10_000;

const positive =
  (parse: (text: string) => number) =>
  (text: string): number => {
    const value = parse(text);
    if (value < 1 || value > 0x7fff_ffff) throw new InvalidArgumentError('It must be from 1 to 2147483647.');
    return value;
  };

const driverOption = new Option('--driver <name>', 'the kind of database')
  .choices(['postgres', 'redis', 'command'] as const)
  .makeOptionMandatory();

/** `corral failover check|run|proxy` */
function defineAgentCommands(group: Command): void {
  group
    .command('check')
    .summary('examine a database before its agent starts')
    .description(
      'Examine the database on this host, and list what its agent would change and what would prevent a failover. It changes nothing, and needs no ensemble. Run it as the user that will run the agent.',
    )
    .addOption(driverOption)
    .requiredOption('--config <file>', 'the YAML file of this candidate')
    .addOption(outputOption())
    .addHelpText(
      'after',
      notes({
        examples: ['corral failover check --driver postgres --config db-1.yaml'],
        exitCodes: { 0: 'it found no obstacle', 1: 'the agent would not start, or a failover would fail' },
      }),
    )
    .action(async (options) => (await import('./check-database.js')).checkDatabase(options));

  connected(group.command('run'))
    .summary('run a database as a candidate')
    .description(
      'Run a database as a candidate: promote it, demote it and keep it following the active. Stopping the agent hands a primary over. SIGUSR2 ends the agent and leaves the database running, for a restart or an upgrade.',
    )
    .argument('<group>', 'a failover group')
    .addOption(driverOption)
    .requiredOption('--config <file>', 'the YAML file of this candidate')
    .addHelpText('after', notes({ examples: ['corral failover run orders-db --driver postgres --config db-1.yaml'] }))
    .action(async (name, options) => (await import('./run-agent.js')).runAgent(name, options));

  viaPlatform(group.command('proxy'))
    .summary('pass TCP connections to the active')
    .description(
      'Pass TCP connections to the active. New connections wait while there is none, and those to a former active are closed.',
    )
    .argument('<group>', 'a failover group')
    .requiredOption('--listen <address>', 'where clients connect, as HOST:PORT')
    .option('--hold <duration>', 'how long a new connection waits for an active', positive(durationMs), HOLD_MS)
    .option('--max-connections <count>', 'further connections are refused', positive(wholeNumber), CONNECTIONS_MAX)
    .option('--local-copy <dir>', 'keep the last route, for a start while Corral is down')
    .addHelpText('after', notes({ examples: ['corral failover proxy orders-db --listen 127.0.0.1:6432'] }))
    .action(async (name, options) => (await import('./run-proxy.js')).runProxy(name, options));
}
