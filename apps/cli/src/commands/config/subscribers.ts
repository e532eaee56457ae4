import type { Command } from '@commander-js/extra-typings';
import type { EndedSubscriber, SubscriberInfo } from '@corral/live-config';
import { checkScope } from '@corral/live-config/internal';
import { CommandFailedError } from '../../command.js';
import { notes } from '../../command-line/help-text.js';
import { outputOption, show } from '../../output/output-option.js';
import { tableOf } from '../../table.js';
import { ofScope } from './document-options.js';
import { requireReleases, withStore } from './with-store.js';

export function defineSubscribers(parent: Command): void {
  ofScope(parent, 'subscribers', 'list subscribers and their releases')
    .option('--ended', 'list those that have left, were lost or were replaced')
    .addOption(outputOption())
    .addHelpText(
      'after',
      notes({ examples: ['corral config subscribers shop/web', 'corral config subscribers shop/web --ended'] }),
    )
    .action(async (scope, options) => {
      const { ended, subscribers } = await withStore(options, async (store) => {
        const found = await store.subscribers(checkScope(scope));
        if (found.subscribers.length === 0) await requireReleases(store, scope);
        return found;
      });
      if (options.ended !== true) return show(options, subscribers, () => presentTable(subscribers));
      if (ended === undefined) throw new CommandFailedError('the platform does not list ended subscribers; upgrade it');
      return show(options, ended, () => endedTable(ended));
    });
  ofScope(parent, 'remove-subscriber', 'stop waiting for a subscriber that is gone')
    .description(
      'End a subscriber, so that no release waits for it. One that is alive subscribes again. Requires the admin role.',
    )
    .argument('<name>', 'as "corral config subscribers" lists it')
    .addHelpText('after', notes({ examples: ['corral config remove-subscriber shop/web web-3'] }))
    .action((scope, name, options) =>
      withStore(options, async (store) => void (await store.removeSubscriber({ ...checkScope(scope), name }))),
    );
}

const presentTable = (subscribers: readonly SubscriberInfo[]): string[] =>
  tableOf([
    ['subscriber', 'release', 'profiles', 'host', 'incarnation', 'problem'],
    ...subscribers.map(
      ({ failed, host = '', incarnation = '', instanceId, profiles, release, restartPending, unconfirmed }) => [
        instanceId,
        unconfirmed === true ? `${release} (delivered)` : String(release),
        profiles.join(','),
        host,
        incarnation,
        failed === undefined
          ? restartPending === true
            ? 'needs a restart'
            : ''
          : `rejected ${failed.release}: ${failed.error}`,
      ],
    ),
  ]);

const endedTable = (ended: readonly EndedSubscriber[]): string[] =>
  tableOf([
    ['subscriber', 'application', 'host', 'incarnation', 'ending', 'time'],
    ...ended.map(({ application, endedAtMs, ending, host = '', incarnation, instanceId }) => [
      instanceId,
      application,
      host,
      incarnation,
      ending,
      endedAtMs === undefined ? '' : new Date(endedAtMs).toISOString(),
    ]),
  ]);
