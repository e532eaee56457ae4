import type { Command } from '@commander-js/extra-typings';
import type { ConfigApi } from '@corral/api';
import type { ReleaseInfo, ReleasePlan, ReleaseResult, ScopeStatus } from '@corral/live-config';
import { checkScope } from '@corral/live-config/internal';
import { notes } from '../../command-line/command-table.js';
import { wholeNumber } from '../../command-line/parsers.js';
import { CommandFailedError, UsageError } from '../../command.js';
import { show } from '../../output/output-option.js';
import { diffLines, printable } from './as-code/plan-lines.js';
import { awaitRelease, exitUnlessServed, waitingOf } from './await-release.js';
import {
  emergencyOption,
  keyFileOption,
  ofScope,
  printRelease,
  printWarnings,
  releasing,
  rolloutOf,
  stagesOf,
} from './document-options.js';
import { type ChangeFlags, dryRunOption, releaseChange } from './release-change.js';
import { timed } from './schedule.js';
import { targetFlagOf, withStore, withWritableStore } from './with-store.js';

interface RollbackFlags extends ChangeFlags {
  readonly withSchemas?: boolean | undefined;
  readonly withSecrets?: boolean | undefined;
}

export function defineRollback(parent: Command): void {
  releasing(ofScope(parent, 'rollback', 'roll back to an earlier release'))
    .description(
      "Without a number, go back to the previous release at once, or abort the rollout that is running. Shows the values that change. It undoes somebody else's emergency only with --force.",
    )
    .argument('[release]', 'its number; 0 removes all documents', wholeNumber)
    .option('--with-schemas', 'also restore its schemas')
    .option('--with-secrets', 'also restore the secrets that were changed after it')
    .option('--emergency <reason>', 'skip approval and strategy, and abort a running rollout')
    .addOption(dryRunOption().conflicts('emergency'))
    .addOption(keyFileOption())
    .addHelpText('after', notes({ examples: ['corral config rollback shop/web 1'] }))
    .action(async (scope, release, options) => {
      const { canary, comment, emergency, rollout, withSchemas } = options;
      if (emergency !== undefined && (comment ?? withSchemas ?? rollout ?? canary) !== undefined)
        throw new UsageError(
          '--emergency cannot be combined with --comment, --with-schemas or --rollout, or with --canary',
        );
      const result = await withWritableStore(options, scope, async (store) => {
        const status = release === undefined ? await store.status(checkScope(scope)) : undefined;
        if (status?.rollout !== undefined) return abort(store, scope, status, options);
        const made = await rollBack(store, scope, release, options);
        if (made !== undefined && 'release' in made && made.release.staged !== true)
          await sayInForce(store, scope, made.release.release, options);
        return made;
      });
      if (result !== undefined) await printRelease(options, scope, result);
    });
}

export function defineRevert(parent: Command): void {
  releasing(timed(ofScope(parent, 'revert', 'undo the keys of one release')))
    .description(
      'Give the keys that a release has changed their earlier values, and keep all other changes. It is refused if one of those keys has changed since.',
    )
    .argument('<release>', 'its number', wholeNumber)
    .addOption(dryRunOption())
    .addOption(emergencyOption())
    .addOption(keyFileOption())
    .addHelpText('after', notes({ examples: ['corral config revert shop/web 2'] }))
    .action(async (scope, release, options) => {
      // A dry run and a scheduled change print their values themselves.
      if (options.dryRun !== true && options.at === undefined) await showRevert(scope, release, options);
      await releaseChange(scope, options, { revert: release });
    });
}

/** The revert does not depend on its plan, and reports its own errors. */
async function showRevert(scope: string, revert: number, flags: ChangeFlags): Promise<void> {
  const { emergency } = flags;
  const planning = withStore(flags, (store) =>
    store.planRelease({ ...checkScope(scope), changes: [], revert, emergency }),
  );
  const plan = await planning.catch(() => undefined);
  if (plan !== undefined) showPlan(`reverting release ${revert}`, { ...plan, warnings: [] });
}

async function rollBack(
  store: ConfigApi,
  name: string,
  given: number | undefined,
  flags: RollbackFlags,
): Promise<ReleasePlan | ReleaseResult | undefined> {
  const { comment, dryRun = false, emergency, withSchemas, withSecrets } = flags;
  const scope = checkScope(name);
  const planning = planRollback(store, name, given, flags);
  // With a number, the rollback does not depend on its plan, and reports its own errors.
  const plan = await (dryRun || given === undefined ? planning : planning.catch(() => undefined));
  if (dryRun) return plan;
  const release = given ?? plan!.rollbackOf!;
  if (given === undefined && plan?.documents.length === 0) {
    printWarnings(plan.warnings);
    await checkIsTakenBack(store, name, plan, flags);
    await show(flags, plan, () => [
      `the last change of ${name} has been taken back already; to go further back, name a release`,
    ]);
    return awaitInForce(store, name, plan.base, flags);
  }
  if (plan !== undefined) showPlan(`going back to release ${release}`, plan);
  if (release === 0 && emergency === undefined) await warnOfEmptying(store, name, flags);
  const expectedRelease = given === undefined ? plan?.base : undefined;
  const made = await (emergency === undefined
    ? store.rollback({ ...scope, release, comment, withSchemas, withSecrets, expectedRelease, ...rolloutOf(flags) })
    : store.emergencyRollback({ ...scope, release, reason: emergency, force: flags.force, withSecrets }));
  // A program reads the warnings from the result, whereas a person has seen those of the plan already.
  if (flags.output !== 'table') return made;
  return { ...made, warnings: made.warnings?.filter((each) => plan?.warnings.includes(each) !== true) };
}

async function planRollback(
  store: ConfigApi,
  name: string,
  release: number | undefined,
  flags: RollbackFlags,
): Promise<ReleasePlan> {
  const { emergency, withSchemas, withSecrets } = flags;
  return store.planRelease({
    ...checkScope(name),
    rollback: { release, withSchemas, withSecrets },
    ...stagesOf(flags),
    emergency,
  });
}

/** The plan goes to standard error, because scripts read the release from standard output. */
function showPlan(heading: string, { documents, warnings }: ReleasePlan): void {
  console.error(`corral: ${heading}`);
  for (const line of documents.length === 0 ? ['no value changes'] : diffLines(documents))
    console.error(`  ${printable(line)}`);
  printWarnings(warnings);
}

/** A release that only encrypts anew hides the change before it, which is then still in force. @throws CommandFailedError */
async function checkIsTakenBack(
  store: ConfigApi,
  name: string,
  plan: ReleasePlan,
  flags: RollbackFlags,
): Promise<void> {
  const newest = await originOf(store, name, plan.base).catch(() => undefined);
  if (newest?.release !== plan.base || newest.parent !== plan.rollbackOf) return;
  const before = (await originOf(store, name, newest.parent)).parent;
  const remedy =
    before === 0
      ? ''
      : `; to take back the change before it, run: corral config rollback ${name} ${before}${targetFlagOf(flags)}`;
  throw new CommandFailedError(
    `nothing was rolled back, because release ${plan.base} of ${name} changed no value${remedy}`,
  );
}

async function abort(store: ConfigApi, name: string, status: ScopeStatus, flags: RollbackFlags): Promise<undefined> {
  const { comment, dryRun = false, emergency } = flags;
  const after = dryRun
    ? status
    : await store.abort({ ...checkScope(name), reason: emergency ?? comment ?? 'rolled back by hand' });
  await show(flags, after, () => [
    `${dryRun ? 'would abort' : 'aborted'} the rollout of ${name} ${status.rollout!.release}; release ${after.release} is in force`,
  ]);
  return dryRun ? undefined : awaitInForce(store, name, after.release, flags);
}

async function awaitInForce(store: ConfigApi, name: string, release: number, flags: RollbackFlags): Promise<undefined> {
  await sayInForce(store, name, release, flags);
  if (flags.wait === undefined || release === 0) return;
  exitUnlessServed(await awaitRelease(store, name, release, waitingOf(flags, flags.wait)));
}

/** A rollback may only abort a rollout, or find nothing to do, so an operator must learn what runs now and what lies before it. */
async function sayInForce(store: ConfigApi, name: string, release: number, options: RollbackFlags): Promise<void> {
  // The rollback has been made, so a history that cannot be read must not fail the command.
  const origin = await originOf(store, name, release).catch(() => undefined);
  const values =
    origin === undefined || origin.release === release ? '' : `, with the values of release ${origin.release}`;
  const flags = `${options.emergency === undefined ? '' : ' --emergency REASON'}${targetFlagOf(options)}`;
  const further = origin?.parent
    ? `to go one step further back, run: corral config rollback ${name} ${origin.parent}${flags}`
    : `no release comes before it; see "corral config history ${name}"`;
  console.error(`corral: release ${release} of ${name} is in force${values}; ${further}`);
}

/** Finds the release that first had the documents of this one. */
async function originOf(store: ConfigApi, name: string, release: number): Promise<ReleaseInfo> {
  const info = await store.release({ ...checkScope(name), release });
  const earlier = info.rollbackOf ?? (info.changes.length === 0 ? info.parent : 0);
  return earlier === 0 ? info : originOf(store, name, earlier);
}

/** Warns that release 0 empties the scope, because 0 is easily mistaken for the previous release. */
async function warnOfEmptying(store: ConfigApi, scope: string, flags: RollbackFlags): Promise<void> {
  const { release } = await store.status(checkScope(scope));
  if (release === 0) return;
  console.error(
    `corral: release 0 has no documents, so this empties ${scope}; "corral config rollback ${scope} ${release}${targetFlagOf(flags)}" restores them`,
  );
}
