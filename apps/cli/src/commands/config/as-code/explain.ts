import { type Command, Option } from '@commander-js/extra-typings';
import type { KeySetting } from '@corral/api';
import type { SubscriberInfo } from '@corral/live-config';
import { checkScope } from '@corral/live-config/internal';
import { notes } from '../../../command-line/command-table.js';
import { listed } from '../../../command-line/parsers.js';
import { outputOption, show } from '../../../output/output-option.js';
import { ofScope } from '../document-options.js';
import { withStore } from '../with-store.js';
import { printable } from './plan-lines.js';

export function defineExplain(parent: Command): void {
  ofScope(parent, 'explain', 'show where a value comes from')
    .description(
      'Show which document, release and author set a value, what it overrides, and which keys refer to it. Secrets are masked.',
    )
    .argument('<name>', 'such as db.url')
    .option('--profiles <names>', 'as instances with these profiles see it', listed)
    .addOption(
      new Option('--instance <name>', 'as this subscriber has it, and why it may use another').conflicts('profiles'),
    )
    .addOption(outputOption())
    .addHelpText('after', notes({ examples: ['corral config explain shop/web name'] }))
    .action(async (scope, name, options) => {
      const explanation = await withStore(options, (store) =>
        store.explainKey({ ...checkScope(scope), profiles: options.profiles, instance: options.instance, key: name }),
      );
      const { caveats, instance, overrides, referrers = [], resolved, setBy } = explanation;
      await show(options, explanation, () =>
        [
          `${name} = ${JSON.stringify(setBy.value)}`,
          ...(resolved === undefined ? [] : [`  resolves to ${JSON.stringify(resolved)}`]),
          ...(instance === undefined ? [] : [`  ${describeInstance(instance)}`]),
          `  set in ${inWords(setBy)}`,
          ...overrides.map((setting) => `  overrides ${JSON.stringify(setting.value)} in ${inWords(setting)}`),
          ...referrers.map((referrer) => `  used by ${referrer.name} in ${referrer.scope}`),
          ...caveats.map((caveat) => `  note: ${caveat}`),
        ].map(printable),
      );
    });
}

function describeInstance({ defaultsRelease, instanceId, profiles, release }: SubscriberInfo): string {
  const defaults = defaultsRelease === 0 ? '' : ` and release ${defaultsRelease} of the defaults`;
  const own = profiles.length === 0 ? 'no profile' : `the profiles ${profiles.join(', ')}`;
  return `${instanceId} runs release ${release}${defaults}, with ${own}`;
}

function inWords({ author, comment, createdAtMs, document, release, scope, source }: KeySetting): string {
  const more = [new Date(createdAtMs).toISOString(), source?.commit && `commit ${source.commit}`, comment];
  return `${scope}, document ${document}, release ${release} by ${author} (${more.filter(Boolean).join(', ')})`;
}
