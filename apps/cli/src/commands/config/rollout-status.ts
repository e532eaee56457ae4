import type { Command } from '@commander-js/extra-typings';
import { stuckInWords } from '@corral/api/internal';
import type { ScopeStatus } from '@corral/live-config';
import { checkScope, durationInWords, HANG_MS, JOB_PREFIX, surveyOf, watchInWords } from '@corral/live-config/internal';
import { notes } from '../../command-line/help-text.js';
import { outputOption, show } from '../../output/output-option.js';
import { tableOf } from '../../table.js';
import { printable } from './as-code/plan-lines.js';
import { ofScope } from './document-options.js';
import { requireReleases, withStore } from './with-store.js';

const VERDICTS = { fail: 'worse', idle: 'no traffic', pass: 'no worse', unknown: 'undecided' };

export function defineRolloutStatus(parent: Command): void {
  ofScope(parent, 'rollout', 'show the running rollout, or how the last one ended')
    .addOption(outputOption())
    .addHelpText('after', notes({ examples: ['corral config rollout shop/web'] }))
    .action(async (scope, options) => {
      const [status, stuck] = await withStore(options, async (store) => {
        await requireReleases(store, scope);
        const read = await store.status(checkScope(scope));
        const { lastRollout } = read;
        if (lastRollout === undefined || lastRollout.outcome === 'completed') return [read] as const;
        const withdrawn = { ...checkScope(scope), release: lastRollout.release };
        return [read, stuckInWords(await store.subscribers(checkScope(scope)), withdrawn)] as const;
      });
      await show(options, status, () =>
        statusLines(status)
          .concat(status.watch ? watchInWords(status.watch) : [])
          .concat(stuck ?? [])
          .map(printable),
      );
    });
}

function statusLines({ lastRollout, rollout }: ScopeStatus): string[] {
  if (rollout === undefined) {
    if (lastRollout === undefined) return ['there has been no rollout'];
    return [
      `release ${lastRollout.release} was ${lastRollout.outcome.replace('-', ' ')}: ${lastRollout.reason}`,
      ...(lastRollout.evidence ?? []),
    ];
  }
  const { canaries = [], release, seats = [], stage, stages, status } = rollout;
  const lines = [`release ${release} is ${status.replace('-', ' ')} in stage ${stage + 1} of ${stages.length}`];
  if (seats.length > 0)
    lines.push(
      ...tableOf([['group', 'canary', 'state'], ...seats.map(({ group, name, state }) => [group, name, state])]),
    );
  else if (canaries.length > 0) lines.push(`named canaries: ${canaries.join(', ')}`);
  const rows = (surveyOf(rollout)?.groups ?? []).map(
    ({ before, canaries: own, group, isUncounted, others, result }) => [
      group,
      failures(own),
      before === undefined ? failures(others) : `${failures(before)}, before the release`,
      isUncounted === true ? 'not counted' : VERDICTS[result],
    ],
  );
  if (rows.length === 0) return lines;
  const groups = surveyOf(rollout)!.groups;
  return [
    ...lines,
    ...tableOf([['group', 'canaries failed', 'others failed', 'verdict'], ...rows]),
    ...groups.flatMap(routeLines),
  ];
}

type Comparison = NonNullable<ReturnType<typeof surveyOf>>['groups'][number];

function routeLines({ group, objection, others, routes = [], unseen = [] }: Comparison): string[] {
  const peers = others.total > 0 ? 'others' : 'before';
  const rows = routes.map(({ canaries, others: theirs, route }) => {
    const times = [canaries, theirs].map(({ p90Ms }) =>
      p90Ms === undefined || route.startsWith(JOB_PREFIX) ? '-' : p90Ms > HANG_MS ? 'hangs' : durationInWords(p90Ms),
    );
    return [route, failures(canaries), failures(theirs), ...times];
  });
  const head = [`route of ${group}`, 'canaries failed', `${peers} failed`, 'canaries p90', `${peers} p90`];
  return [
    ...(rows.length === 0 ? [] : tableOf([head, ...rows])),
    ...(objection === undefined ? [] : [`against ${group}: ${objection}`]),
    ...(unseen.length === 0 ? [] : [`on the canaries of ${group}, ${unseen.join(', ')}`]),
  ];
}

const failures = ({
  failed,
  refused,
  total,
}: {
  readonly failed: number;
  readonly refused?: number | undefined;
  readonly total: number;
}): string =>
  total === 0
    ? 'no requests'
    : `${failed} of ${total} (${((100 * failed) / total).toFixed(1)} %)${refused ? `, ${refused} refused` : ''}`;
