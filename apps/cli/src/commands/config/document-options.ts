import { type Command, Option, type OptionValues } from '@commander-js/extra-typings';
import { WAIT_MS_MAX } from '@corral/api/internal';
import type { DocumentKey, ReleaseRequest, ReleaseResult, RolloutSpec } from '@corral/live-config';
import { checkStrategy, parseContent } from '@corral/live-config/internal';
import { Exit } from '../../command.js';
import { durationMs } from '../../command-line/parsers.js';
import { readTextFile } from '../../config-import/read-text-file.js';
import { type OutputOptions, outputOption, show } from '../../output/output-option.js';
import { viaPlatform } from '../../platform/platform-options.js';
import { awaitRelease, waitingOf } from './await-release.js';
import { type StoreOptions, withStore } from './with-store.js';

/** A command about the configuration of a scope. */
export const ofScope = (parent: Command, name: string, summary: string, { hidden = false } = {}) =>
  viaPlatform(parent.command(name, { hidden }))
    .summary(summary)
    .argument('<scope>', 'namespace/application, or a namespace for its defaults');

/** A document by its name and `--profile`, or as `corral config documents` lists it: `eu/main` is that of a profile. */
export function keyOf(name: string, profile?: string): DocumentKey {
  const [own = '', ...rest] = name.split('/');
  return profile === undefined && rest.length === 1 ? { name: rest[0]!, profile: own } : { name, profile };
}

/** What `--key-file` is for. */
export const keyFileOption = () =>
  new Option('--key-file <file>', 'encryption keys, one id:base64 per line [CORRAL_CONFIG_KEYS]');

/** The options of a command that makes a release. */
export interface ReleaseOptions extends OutputOptions {
  readonly comment?: string | undefined;
  readonly wait?: number | true | undefined;
  readonly rollout?: string | undefined;
}

export const waitOption = () =>
  new Option('--wait [duration]', 'wait for the rollout, and until 95 % of the subscribers have applied it').argParser(
    durationMs,
  );

/** A policy or a rollout, from YAML or JSON. @throws ParseError */
export const readSpec = (file: string): unknown => parseContent('yaml', readTextFile(file), file);

/** What `--rollout` asks for. @throws InvalidInputError | ParseError */
export function rolloutOf({ rollout }: Pick<ReleaseOptions, 'rollout'>): Pick<ReleaseRequest, 'rollout' | 'strategy'> {
  if (rollout === undefined || !/\.(?:ya?ml|json)$/.test(rollout)) return { strategy: rollout };
  return { rollout: checkStrategy(rollout, readSpec(rollout) as RolloutSpec) };
}

/** Adds `--comment`, `--rollout`, `--wait` and `--output`. */
export function releasing<Args extends unknown[], Own extends OptionValues>(
  command: Command<Args, Own>,
): Command<Args, Own & ReleaseOptions> {
  return command
    .option('-m, --comment <text>', 'comment for the history')
    .option('--rollout <strategy>', 'release in stages: a strategy of the namespace, or a YAML file')
    .addOption(waitOption())
    .addOption(outputOption()) as never;
}

/** How long a release waits for its subscribers, if at all. */
export const waitOf = ({ wait }: Pick<ReleaseOptions, 'wait'>): { readonly timeoutMs?: number } | undefined =>
  wait === undefined ? undefined : wait === true ? {} : { timeoutMs: Math.min(wait, WAIT_MS_MAX) };

/** Says which release was made, and who has applied it. With `--wait`, follows its rollout. */
export async function printRelease(
  options: OutputOptions & StoreOptions & Pick<ReleaseOptions, 'wait'>,
  scope: string,
  result: ReleaseResult,
): Promise<void> {
  const { release, staged = false } = result.release;
  // That of a staged release is only about its first stage.
  const acknowledgement = staged ? undefined : result.acknowledgement;
  const isDefaults = !scope.includes('/');
  await show(options, { ...result, acknowledgement }, () => [
    `${staged ? 'rolling out' : 'released'} ${scope} ${release}${isDefaults ? `: the defaults of all applications in namespace ${scope}` : ''}`,
    ...(acknowledgement === undefined ? [] : [acknowledgement.summary]),
  ]);
  if (acknowledgement?.reached === false) throw new Exit();
  if (!staged || options.wait === undefined) return;
  const waiting = waitingOf(options, options.wait);
  if ((await withStore(options, (store) => awaitRelease(store, scope, release, waiting))) !== undefined)
    throw new Exit();
}
