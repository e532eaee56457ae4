import type { Command } from '@commander-js/extra-typings';
import type { HoldingKind } from '@corral/api';
import { notes } from '../../command-line/command-table.js';
import { outputOption, show } from '../../output/output-option.js';
import { viaPlatform } from '../../platform/platform-options.js';
import { withApi } from '../../platform/with-api.js';
import { tableOf } from '../../print-lines.js';

/** `list` and `status`, which locks, elections and semaphores have in common. */
export function defineHeld(group: Command, kind: HoldingKind, example: string): void {
  const [name, plural] = [group.name(), `${kind}s`];
  viaPlatform(group.command('list'))
    .summary(`list the ${plural} in use`)
    .addOption(outputOption())
    .addHelpText('after', notes({ examples: [`corral ${name} list`] }))
    .action(async (options) => {
      const { names } = await withApi(options, (api) => api.coordination.list({ kind }));
      await show(options, names, () => names);
    });
  viaPlatform(group.command('status'))
    .summary('show holders and waiters')
    .argument('<name>', `a znode below /${plural}, or a path that begins with /`)
    .addOption(outputOption())
    .addHelpText('after', notes({ examples: [`corral ${name} status ${example}`] }))
    .action(async (held, options) => {
      const {
        holders,
        revoked = [],
        waiting,
      } = await withApi(options, (api) => api.coordination.holders({ kind, name: held }));
      const contenders = [
        ...holders.map((one) => ({ state: 'holds', ...one })),
        ...revoked.map((one) => ({ state: 'revoked', ...one })),
        ...waiting.map((one) => ({ state: 'waits', ...one })),
      ];
      await show(options, contenders, () =>
        contenders.length === 0
          ? [`no process holds ${held}`]
          : tableOf([
              ['state', 'process', 'token', 'znode'],
              ...contenders.map(({ id, path = '', state, token }) => [state, id, String(token), path]),
            ]),
      );
    });
}
