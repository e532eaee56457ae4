import type { Command } from '@commander-js/extra-typings';
import type { Rejection } from '@corral/api';
import { rejectionsOf } from '@corral/api/internal';
import type { ReleaseInfo } from '@corral/live-config';
import { checkScope, documentId } from '@corral/live-config/internal';
import { notes } from '../../command-line/help-text.js';
import { outputOption, show } from '../../output/output-option.js';
import { tableOf } from '../../table.js';
import { ofScope } from './document-options.js';
import { defineDiff } from './keys/diff.js';
import { describeRejections } from './rejections.js';
import { defineRollback } from './rollback.js';
import { defineRolloutStatus } from './rollout-status.js';
import { defineSubscribers } from './subscribers.js';
import { requireReleases, withStore } from './with-store.js';

export function defineReleases(parent: Command): void {
  ofScope(parent, 'history', 'list the releases, newest first')
    .addOption(outputOption())
    .addHelpText('after', notes({ examples: ['corral config history shop/web'] }))
    .action(async (scope, options) => {
      const releases = await withStore(options, async (store) => {
        await requireReleases(store, scope);
        const { releases: all } = await store.history(checkScope(scope));
        const { subscribers } = await store.subscribers(checkScope(scope));
        return all.map((each) => {
          const rejectedBy = rejectionsOf(subscribers, checkScope(scope), each.release);
          return { ...each, rejectedBy: rejectedBy.length === 0 ? undefined : rejectedBy };
        });
      });
      const rows = releases.map(({ author, changes, comment, createdAtMs, release, ...marks }) => [
        String(release),
        new Date(createdAtMs).toISOString(),
        author,
        changes.map(documentId).join(' '),
        [...marksOf(marks).map((mark) => `[${mark}]`), comment].join(' '),
      ]);
      await show(options, releases, () => tableOf([['release', 'time', 'author', 'documents', 'comment'], ...rows]));
    });
  defineDiff(parent);
  defineRollback(parent);
  defineRollout(parent);
}

type Marks = Partial<ReleaseInfo> & { readonly rejectedBy: readonly Rejection[] | undefined };

const marksOf = ({ approvedBy, emergency, promotedFrom, rejectedBy, rollbackOf, source, withdrawn }: Marks): string[] =>
  [
    rejectedBy !== undefined && describeRejections(rejectedBy),
    withdrawn !== undefined && `withdrawn, ${withdrawn}`,
    emergency === true && `emergency ${rollbackOf === undefined ? 'release' : 'rollback'}`,
    promotedFrom !== undefined && `promoted from ${promotedFrom}`,
    approvedBy !== undefined && `approved by ${approvedBy}`,
    source?.commit !== undefined && `commit ${source.commit}`,
  ].filter((mark) => mark !== false);

/** Defines the commands for rollouts and subscribers. */
function defineRollout(parent: Command): void {
  defineRolloutStatus(parent);
  ofScope(parent, 'promote', 'advance a rollout to its next stage')
    .addHelpText('after', notes({ examples: ['corral config promote shop/web'] }))
    .action((scope, options) => withStore(options, async (store) => void (await store.promote(checkScope(scope)))));
  ofScope(parent, 'abort', 'abort a rollout')
    .description('Abort a rollout. All subscribers return to the previous release.')
    .argument('<reason>', 'shown in the history')
    .addHelpText('after', notes({ examples: ['corral config abort shop/web "too many errors"'] }))
    .action((scope, reason, options) =>
      withStore(options, async (store) => void (await store.abort({ ...checkScope(scope), reason }))),
    );
  defineSubscribers(parent);
}
