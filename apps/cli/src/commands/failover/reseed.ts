import type { Command } from '@commander-js/extra-typings';
import type { GroupStatus } from '@corral/failover';
import { CommandFailedError } from '../../command.js';
import { notes } from '../../command-line/help-text.js';
import { hostOf } from '../../host/system-host.js';
import { viaPlatform } from '../../platform/platform-options.js';
import { withApi } from '../../platform/with-api.js';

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
