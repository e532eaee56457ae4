import type { Command } from '@commander-js/extra-typings';
import { unlessMissing } from '@corral/api';
import { CommandFailedError, Exit, UsageError } from '../../command.js';
import type { DefineCommand } from '../../command-line/command-table.js';
import { notes } from '../../command-line/help-text.js';
import { durationMs } from '../../command-line/parsers.js';
import { outputOption, show } from '../../output/output-option.js';
import { viaPlatform } from '../../platform/platform-options.js';
import { withApi } from '../../platform/with-api.js';
import { defineAgentCommands } from './agent-commands.js';
import { defineMaintenance } from './maintenance.js';
import { defineReseed } from './reseed.js';
import { defineRestart } from './restart.js';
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
