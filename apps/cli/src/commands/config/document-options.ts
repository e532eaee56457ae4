import { type Command, InvalidArgumentError, Option, type OptionValues } from '@commander-js/extra-typings';
import type { WaitOutcome } from '@corral/api';
import type {
  AcknowledgementReport,
  DocumentKey,
  MergeOptions,
  PlanRequest,
  ReleasePlan,
  ReleaseRequest,
  ReleaseResult,
  RolloutSpec,
} from '@corral/live-config';
import { checkStrategy, utcText } from '@corral/live-config/internal';
import { CommandFailedError } from '../../command.js';
import { durationMs, listed } from '../../command-line/parsers.js';
import { withoutControls } from '../../output/coloured-diff.js';
import { type OutputOptions, outputOption, show } from '../../output/output-option.js';
import { viaPlatform } from '../../platform/platform-options.js';
import { driftLines, groupLine, printable, releasePlanLines, skippedInWords } from './as-code/plan-lines.js';
import { awaitRelease, exitUnlessServed, pendingRestartOf, reportIfInForce, waitingOf } from './await-release.js';
import { readSpec } from './read-spec.js';
import { type StoreOptions, withStore } from './with-store.js';

/** A command about the configuration of a scope. */
export const ofScope = (parent: Command, name: string, summary: string, { hidden = false } = {}) =>
  viaPlatform(parent.command(name, { hidden }))
    .summary(summary)
    .argument('<scope>', 'namespace/application, or a namespace for its defaults');

/**
 * Returns the key of a document. The profile comes from `--profile`, or from a name such as `eu/main`, as `corral config documents` lists
 * it.
 */
export function keyOf(name: string, profile?: string): DocumentKey {
  const [own = '', ...rest] = name.split('/');
  return profile === undefined && rest.length === 1 ? { name: rest[0]!, profile: own } : { name, profile };
}

export const keyFileOption = () =>
  new Option('--key-file <file>', 'encryption keys, one id:base64 per line [CORRAL_CONFIG_KEYS]');

/** The options of a command that makes a release. */
export interface ReleaseOptions extends OutputOptions {
  readonly comment?: string | undefined;
  readonly wait?: number | true | undefined;
  readonly confirmed?: boolean | undefined;
  readonly rollout?: string | undefined;
  readonly canary?: boolean | undefined;
  readonly allowRefusals?: boolean | undefined;
  readonly allowSlower?: boolean | undefined;
  readonly watch?: number | undefined;
  readonly force?: boolean | undefined;
}

export const waitOption = () =>
  new Option(
    '--wait [duration]',
    'wait until 95 % of the subscribers have applied it, and none rejects it; by default, while there is progress',
  ).argParser(durationMs);

export const emergencyOption = (description = 'skip approval and strategy, and abort a running rollout') =>
  new Option('--emergency <reason>', description).conflicts(['comment', 'rollout', 'canary']);

export const confirmedOption = () =>
  new Option('--confirmed', 'wait, and do not count subscribers to which it is only delivered').implies({ wait: true });

export const canaryOption = () =>
  new Option('--canary', 'try it on a few replicas first, and roll back if they fail').conflicts('rollout');

export const forceOption = () =>
  new Option('--force', 'accept a change that seems unable to take effect, as one that running replicas reject');

export const reapplyOption = () =>
  new Option('--reapply', 'make the values equal to the file, also those that were changed elsewhere');

/** The flags that say which source a file or a folder is, and how its conflicts are resolved. */
export type MergeFlags = Pick<PlanRequest, keyof MergeOptions | 'source'>;

function sourceName(text: string): string {
  if (!/^[\w.-]+$/u.test(text)) throw new InvalidArgumentError('Use letters, digits, dots, dashes and underscores.');
  return text;
}

export const takeOption = () =>
  new Option('--take <keys>', 'resolve the conflicts of these keys with the side of the file').argParser(listed);

export const keepOption = () =>
  new Option('--keep <keys>', 'resolve the conflicts of these keys with their present values').argParser(listed);

/** Adds the flags of `MergeFlags`. */
export function merging<Args extends unknown[], Own extends OptionValues>(
  command: Command<Args, Own>,
  defaultName: string,
): Command<Args, Own & MergeFlags> {
  return command
    .option('--source <name>', `the name under which it is remembered; by default ${defaultName}`, sourceName)
    .option('--renamed-from <name>', 'its earlier name, whose keys it takes over')
    .addOption(takeOption())
    .addOption(keepOption())
    .addOption(reapplyOption()) as unknown as Command<Args, Own & MergeFlags>;
}

type StageFlags = Pick<ReleaseOptions, 'allowRefusals' | 'allowSlower' | 'canary' | 'force' | 'rollout' | 'watch'>;

/** Returns the fields of a release that say how it is rolled out. @throws as `stagesOf` */
export const rolloutOf = (
  flags: StageFlags,
): Pick<ReleaseRequest, 'allowRefusals' | 'allowSlower' | 'force' | 'rollout' | 'strategy' | 'watchMs'> => ({
  force: flags.force,
  ...stagesOf(flags),
  allowRefusals: flags.allowRefusals,
  allowSlower: flags.allowSlower,
  watchMs: flags.watch,
});

/** Returns the strategy name or the rollout file that the flags give. @throws InvalidInputError | ParseError */
export function stagesOf({ canary, rollout }: StageFlags): Pick<ReleaseRequest, 'rollout' | 'strategy'> {
  if (canary === true) return { strategy: 'canary' };
  if (rollout === undefined || !/\.(?:ya?ml|json)$/.test(rollout)) return { strategy: rollout };
  return { rollout: checkStrategy(rollout, readSpec(rollout) as RolloutSpec) };
}

/** Adds the flags of `ReleaseOptions`. */
export function releasing<Args extends unknown[], Own extends OptionValues>(
  command: Command<Args, Own>,
): Command<Args, Own & ReleaseOptions> {
  return command
    .option('-m, --comment <text>', 'comment for the history')
    .addOption(canaryOption())
    .option('--allow-refusals', 'the canaries are meant to answer more requests with 4xx')
    .option('--allow-slower', 'the release is meant to make requests slower')
    .option(
      '--watch <duration>',
      'watch the release for this long instead of 10m, and let --wait include that; it exits with 5 if a suspicion still stands',
      durationMs,
    )
    .option('--rollout <strategy>', 'release in stages: a strategy of the namespace, or a YAML file')
    .addOption(forceOption())
    .addOption(waitOption())
    .addOption(confirmedOption())
    .addOption(outputOption()) as never;
}

export function printWarnings(warnings: readonly string[] = []): void {
  for (const warning of warnings) console.error(`corral: warning: ${withoutControls(warning)}`);
}

/**
 * Prints which release was made. With `--wait`, it follows the release until that is in force. The wait is separate from the publishing
 * request, because the command could not tell whether there is a release if the platform stopped during that request.
 */
export async function printRelease(
  options: OutputOptions & StoreOptions & Pick<ReleaseOptions, 'confirmed' | 'wait'>,
  scope: string,
  result: ReleasePlan | ReleaseResult,
): Promise<void> {
  if (!('release' in result)) return show(options, result, () => releasePlanLines(scope, result));
  const { release, staged = false } = result.release;
  const isUnchanged = result.isUnchanged === true;
  const { output, wait } = options;
  const isDefaults = !scope.includes('/');
  const print = (acknowledgement?: AcknowledgementReport): Promise<void> =>
    show(options, { ...result, acknowledgement }, () => [
      isUnchanged
        ? `nothing to release: ${scope} stays at release ${release}`
        : `${staged ? 'rolling out' : 'released'} ${scope} ${release}${isDefaults ? `: the defaults of all applications in namespace ${scope}` : ''}`,
      ...(result.end === undefined
        ? []
        : [`it is reverted at ${utcText(result.end.atMs!)}, unless ${result.end.id} is cancelled`]),
      ...(result.strategySkipped === undefined ? [] : [skippedInWords(result.strategySkipped)]),
      ...driftLines(result.kept).map(printable),
    ]);
  printWarnings(result.warnings);
  // Scripts read the release from standard output, so the canaries are shown with the progress.
  if (output === 'table') for (const group of result.groups ?? []) console.error(printable(groupLine(group)));
  if (wait === undefined || release === 0) return print();
  const waiting = waitingOf(options, wait);
  const { failedRelease } = result;
  const inForce =
    isUnchanged &&
    failedRelease === undefined &&
    (await withStore(options, (store) => reportIfInForce(store, scope, release, waiting)));
  if (inForce) {
    const pending = await withStore(options, (store) => pendingRestartOf(store, scope));
    await print(pending === undefined ? inForce : { ...inForce, reached: false });
    await waiting.say(inForce.summary);
    if (pending !== undefined) throw new CommandFailedError(printable(pending));
    return;
  }
  // A program gets a single value, which normally includes the acknowledgement. A rollout is printed before the wait, because the program
  // may have to promote it.
  const printsFirst = staged || output === 'table';
  if (printsFirst) await print();
  let outcome: WaitOutcome | undefined;
  try {
    outcome = await withStore(options, (store) => awaitRelease(store, scope, failedRelease ?? release, waiting));
  } finally {
    if (!printsFirst) await print(outcome?.acknowledgement);
  }
  exitUnlessServed(outcome);
}

export const sharedOption = (): Option<'--shared'> =>
  new Option('--shared', 'a shared value of the namespace, which applications get only by referring to it').conflicts(
    'document',
  );
