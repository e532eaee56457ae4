import type { Command } from '@commander-js/extra-typings';
import { type ConfigApi, isProblem, type RequestOf } from '@corral/api';
import type { KeyComparison, KeyDifference, KeyEdit, ReleaseResult } from '@corral/live-config';
import { checkScope, chooseDifferences, matchesKey } from '@corral/live-config/internal';
import { notes } from '../../../command-line/command-table.js';
import { listed } from '../../../command-line/parsers.js';
import { CommandFailedError, ExitCode, UsageError } from '../../../command.js';
import { printTarget } from '../../../contexts/choose-context.js';
import { ask } from '../../../output/ask.js';
import { show } from '../../../output/output-option.js';
import { viaPlatform } from '../../../platform/platform-options.js';
import { printable } from '../as-code/plan-lines.js';
import { keyFileOption, printRelease, releasing } from '../document-options.js';
import { dryRunOption, publishOrPlan, requestOf } from '../release-change.js';
import { withStore } from '../with-store.js';
import { compareSides, compareWith, HELD_BACK, labelOf, type Side, sidesOf } from './comparison.js';

const DESCRIPTION = `Release the values that chosen keys have in one scope in another, under the policy of that one. Shows the plan first, and on a terminal asks for confirmation.
Secrets, keys that belong to their environment, inherited keys and removals are promoted only if you give their exact names.`;

export function definePromoteKeys(parent: Command): void {
  releasing(viaPlatform(parent.command('promote-keys')))
    .summary('take chosen keys to another environment')
    .description(DESCRIPTION)
    .argument('<from>', 'a scope, which may begin with its context: staging:shop/web')
    .argument('<to>', 'the same')
    .argument('[key...]', 'keys or sections; * stands for any text')
    .option('--all', 'all keys that differ')
    .option('--profiles <names>', 'the values that these profiles see', listed)
    .addOption(dryRunOption())
    .addOption(keyFileOption())
    .addHelpText(
      'after',
      notes({
        examples: ['corral config promote-keys shop/web outlet/web port'],
        exitCodes: { [ExitCode.awaitsApproval]: 'the change waits for approval' },
      }),
    )
    .action(async (first, second, names, { all, profiles, ...given }) => {
      const patterns = all === true ? ['*', ...names] : names;
      if (patterns.length === 0)
        throw new UsageError(`name the keys, or give --all; "corral config diff ${first} ${second}" lists them`);
      const [from, to] = sidesOf([first, second], given);
      const { options, scope } = to!;
      printTarget(options);
      const { differences, release, source } = await compareSides(from!, to!, profiles);
      const result = await withStore(options, async (store) => {
        const chosen = chooseDifferences(differences, source.keys, patterns);
        reportHeldBack(differences, chosen, patterns);
        if (chosen.length === 0) return undefined;
        const promotedFrom = `${labelOf(from!)} release ${source.release}`;
        const request = requestOf(scope, options, { edits: await editsOf(chosen, from!, profiles), promotedFrom });
        if (options.dryRun === true) return publishOrPlan(store, options, request);
        const publish = (): Promise<ReleaseResult> =>
          publishUnlessChanged(store, request, { release, differences: chosen }, () =>
            compareWith(store, to!, source, profiles),
          );
        if (options.output !== 'table') return publish();
        const plan = await publishOrPlan(store, { dryRun: true }, request);
        await printRelease(options, labelOf(to!), plan);
        if ((await ask('Release it? (y)es, (n)o: ', ['y', 'n'])) === 'n')
          throw new CommandFailedError('nothing was released');
        const made = await publish();
        return { ...made, warnings: made.warnings?.filter((each) => plan.warnings?.includes(each) !== true) };
      });
      await (result === undefined
        ? show(options, {}, () => ['nothing to promote'])
        : printRelease(options, scope, result));
    });
}

/** Publishes on the release that was compared, or on a later one in which the chosen keys still differ in the same way. */
async function publishUnlessChanged(
  store: ConfigApi,
  request: RequestOf<ConfigApi['publish']>,
  { differences, release }: KeyComparison,
  compare: () => Promise<KeyComparison>,
): Promise<ReleaseResult> {
  try {
    return await store.publish({ ...request, expectedRelease: release });
  } catch (error) {
    if (!isProblem(error, 'conflict')) throw error;
    const now = await compare();
    const present = new Set(now.differences.map((each) => JSON.stringify(each)));
    if (now.release === release || !differences.every((each) => present.has(JSON.stringify(each)))) throw error;
    return publishUnlessChanged(store, request, { differences, release: now.release }, compare);
  }
}

function reportHeldBack(
  differences: readonly KeyDifference[],
  chosen: readonly KeyDifference[],
  patterns: readonly string[],
): void {
  for (const difference of differences) {
    const { heldBack, name } = difference;
    if (heldBack === undefined || chosen.includes(difference) || !patterns.some((each) => matchesKey(each, name)))
      continue;
    console.error(printable(`corral: left out ${name} (${HELD_BACK[heldBack]}); name it to promote it`));
  }
}

/** Only the chosen secrets are revealed, and the source audits each. */
async function editsOf(
  chosen: readonly KeyDifference[],
  { options, scope }: Side,
  profiles: readonly string[] | undefined,
): Promise<KeyEdit[]> {
  const edits: KeyEdit[] = [];
  for (const { edit, name: key, needsReveal } of chosen) {
    const revealed =
      needsReveal && (await withStore(options, (store) => store.revealKey({ ...checkScope(scope), key, profiles })));
    edits.push({ ...edit, ...revealed });
  }
  return edits;
}
