import { type Command, InvalidArgumentError } from '@commander-js/extra-typings';
import type { FlagRule, FlagStep, ListedFlag } from '@corral/live-config';
import { checkScope, describeSplit } from '@corral/live-config/internal';
import { type DefineCommand, notes } from '../../command-line/command-table.js';
import { listed } from '../../command-line/parsers.js';
import { outputOption, show } from '../../output/output-option.js';
import { tableOf } from '../../print-lines.js';
import { flagLines } from '../config/as-code/plan-lines.js';
import { emergencyOption, keyFileOption, ofScope, printRelease, releasing } from '../config/document-options.js';
import { readKeys } from '../config/keys/comparison.js';
import { type ChangeFlags, dryRunOption, publishOrPlan, releaseChange, requestOf } from '../config/release-change.js';
import { timed } from '../config/schedule.js';
import { withStore } from '../config/with-store.js';
import { timeOf } from '../jobs/job-lines.js';

const RULE = 'such as tenant=acme, email=*@example.com or region=eu-*; repeatable';

/** `corral flag list|on|off|share` */
export const flag: DefineCommand = (group) => {
  ofScope(group, 'list', 'list the flags, who has them, and their use')
    .option('--profiles <names>', 'as instances with these profiles see them', listed)
    .addOption(keyFileOption())
    .addOption(outputOption())
    .addHelpText('after', notes({ examples: ['corral flag list shop/web'] }))
    .action(async (scope, options) => {
      const { flags = [] } = await readKeys({ scope, options }, options.profiles);
      await show(options, flags, () =>
        flags.length === 0
          ? ['no flags']
          : tableOf([['flag', 'who has it', 'last use', 'answers', 'notes'], ...flags.map(rowOf)]),
      );
    });
  stepCommand(group, 'on', 'switch a flag on, and change its rules')
    .description(
      'Switch a flag on, for the users that its rules and its share select. A flag without either is on for everyone. The first rule of a flag that was off gives it to those users only.',
    )
    .option('--add <rule>', `give it to the users with an attribute, ${RULE}`, rules)
    .option('--remove <rule>', 'remove a rule; repeatable', rules)
    .option('--share <percent>', 'also set the share of the other users', percent)
    .option('--create', 'create the flag')
    .addHelpText('after', notes({ examples: ['corral flag on shop/web new-checkout --create --add tenant=acme'] }))
    .action((scope, name, { add, create, remove, share, ...options }) =>
      releaseStep(scope, name, options, { isOn: true, isNew: create, add, remove, share }),
    );
  stepCommand(group, 'share', 'give a flag to a share of the users')
    .description(
      'Set the share of the users without a rule who get a feature. Those who have it keep it when the share grows. A flag that is off stays off.',
    )
    .argument('<percent>', 'from 0 to 100, with at most two decimals', percent)
    .addHelpText('after', notes({ examples: ['corral flag share shop/web new-checkout 10'] }))
    .action((scope, name, share, options) => releaseStep(scope, name, options, { share }));
  stepCommand(group, 'off', 'switch a flag off, and keep its rules')
    .addHelpText('after', notes({ examples: ['corral flag off shop/web new-checkout'] }))
    .action((scope, name, options) => releaseStep(scope, name, options, { isOn: false }));
};

const stepCommand = (parent: Command, name: string, summary: string) =>
  releasing(timed(ofScope(parent, name, summary)))
    .argument('<flag>', 'such as new-checkout')
    .option('--profile <name>', 'change the flag of a profile')
    .addOption(dryRunOption())
    .addOption(emergencyOption())
    .addOption(keyFileOption());

async function releaseStep(
  scope: string,
  name: string,
  options: ChangeFlags & { readonly profile?: string | undefined },
  step: FlagStep,
): Promise<void> {
  const edits = [{ name: `flags.${name.replace(/^flags\./u, '')}`, profile: options.profile, flag: step }];
  if (options.at !== undefined) return releaseChange(scope, options, { edits });
  const result = await withStore(options, async (store) => {
    const outcome = await publishOrPlan(store, options, requestOf(scope, options, { edits }));
    if (!('release' in outcome) || outcome.isUnchanged === true || options.output !== 'table') return outcome;
    // A step does not say who has the feature afterwards. The release has been made, so a failure to read that must not fail the command.
    const { parent: from, release: to } = outcome.release;
    const diff = await store.diff({ ...checkScope(scope), from, to }).catch(() => undefined);
    for (const line of diff?.documents.flatMap(flagLines) ?? []) console.error(line);
    return outcome;
  });
  await printRelease(options, scope, result);
}

const rowOf = ({ isInherited, name, profile, split, stale, summary, usedAtMs, value }: ListedFlag): string[] => [
  name,
  summary,
  usedAtMs === undefined ? 'none reported' : timeOf(usedAtMs),
  value === undefined ? "the program's default" : describeSplit(split),
  [isInherited && 'from the defaults', profile && `profile ${profile}`, stale && `stale: ${stale}`]
    .filter(Boolean)
    .join(', '),
];

function percent(text: string): number {
  const share = /^\d+(?:\.\d\d?)?%?$/u.test(text) ? Number.parseFloat(text) : NaN;
  if (!(share <= 100)) throw new InvalidArgumentError('Give a percentage from 0 to 100, such as 10 or 0.5.');
  return share;
}

function rules(text: string, before: readonly FlagRule[] = []): readonly FlagRule[] {
  const [, attribute, head, value, tail] = /^([^=]+)=(\*?)([^*,]+)(\*?)$/u.exec(text) ?? [];
  if (attribute === undefined || value === undefined || (head && tail))
    throw new InvalidArgumentError(
      'Write it as tenant=acme, with one value, and at most one * at its start or its end.',
    );
  return [...before, { attribute, operator: head ? 'ends_with' : tail ? 'starts_with' : 'is', value }];
}
