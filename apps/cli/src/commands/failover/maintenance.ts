import type { Command } from '@commander-js/extra-typings';
import type { HandBackPlan } from '@corral/failover';
import { Exit } from '../../command.js';
import { notes } from '../../command-line/help-text.js';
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
