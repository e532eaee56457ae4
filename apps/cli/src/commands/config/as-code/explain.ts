import type { Command } from '@commander-js/extra-typings';
import { type ConfigApi, unlessMissing } from '@corral/api';
import { readRelease } from '@corral/api/internal';
import type { ConfigValue, ReleaseInfo, Scope } from '@corral/live-config';
import {
  checkProfiledScope,
  describeScope,
  documentId,
  isTree,
  levelsOf,
  maskTokens,
  mergeLevels,
  type StoredDocument,
  valueAt,
} from '@corral/live-config/internal';
import { isDeepStrictEqual } from 'node:util';
import { notes } from '../../../command-line/command-table.js';
import { listed } from '../../../command-line/parsers.js';
import { CommandFailedError } from '../../../command.js';
import { outputOption, show } from '../../../output/output-option.js';
import { ofScope } from '../document-options.js';
import { withStore } from '../with-store.js';
import { printable } from './plan-lines.js';

/** A document that has the value, and the release that put it there. */
interface Setting extends Pick<
  ReleaseInfo,
  'approvedBy' | 'author' | 'comment' | 'createdAtMs' | 'release' | 'source'
> {
  readonly scope: string;
  readonly document: string;
  readonly value: ConfigValue;
}

interface Explanation {
  readonly name: string;
  readonly setBy: Setting;
  /** The strongest first. */
  readonly overrides: readonly Setting[];
  /** What may make instances see another value. */
  readonly caveats: readonly string[];
}

export function defineExplain(parent: Command): void {
  ofScope(parent, 'explain', 'show where a value comes from')
    .description('Show which document, release and author set a value, and what it overrides. Secrets are masked.')
    .argument('<name>', 'such as db.url')
    .option('--profiles <names>', 'as instances with these profiles see it', listed)
    .addOption(outputOption())
    .addHelpText('after', notes({ examples: ['corral config explain shop/web name'] }))
    .action(async (scope, name, options) => {
      const explanation = await withStore(options, (store) => explain(store, scope, name, options.profiles ?? []));
      const { caveats, overrides, setBy } = explanation;
      await show(options, explanation, () =>
        [
          `${name} = ${JSON.stringify(setBy.value)}`,
          `  set in ${inWords(setBy)}`,
          ...overrides.map((setting) => `  overrides ${JSON.stringify(setting.value)} in ${inWords(setting)}`),
          ...caveats.map((caveat) => `  note: ${caveat}`),
        ].map(printable),
      );
    });
}

function inWords({ author, comment, createdAtMs, document, release, scope, source }: Setting): string {
  const more = [new Date(createdAtMs).toISOString(), source?.commit && `commit ${source.commit}`, comment];
  return `${scope}, document ${document}, release ${release} by ${author} (${more.filter(Boolean).join(', ')})`;
}

async function explain(store: ConfigApi, target: string, name: string, asked: readonly string[]): Promise<Explanation> {
  const { application, namespace, profiles } = checkProfiledScope(target, asked);
  const rank = ({ profile }: StoredDocument): number => (profile === undefined ? -1 : profiles.indexOf(profile));
  const settings: Setting[] = [];
  const caveats: string[] = [];
  const levels = [];
  for (const scope of [{ namespace }, { namespace, application }]) {
    const { documents, release } = await readRelease(store, scope, profiles);
    levels.push(levelsOf(documents));
    // In the order of merging.
    for (const document of documents.sort((a, b) => rank(a) - rank(b) || (a.name < b.name ? -1 : 1))) {
      if (document.encrypted)
        caveats.push(
          `document ${documentId(document)} of ${describeScope(scope)} is encrypted as a whole, and may set it`,
        );
      if (valueIn(document, name) !== undefined)
        settings.unshift(await settingOf(store, scope, release, document, name));
    }
    const { rollout } = await store.status(scope);
    if (rollout !== undefined)
      caveats.push(
        `some instances run release ${rollout.release} of ${describeScope(scope)}, which is being rolled out`,
      );
  }
  const value = valueAt(mergeLevels(levels, profiles).values, name);
  const [setBy, ...overrides] = settings;
  if (value === undefined || setBy === undefined)
    throw new CommandFailedError([`${target} has no value ${name}`, ...caveats].join('; '));
  if (isTree(value) && Object.keys(value).length > 0) {
    throw new CommandFailedError(
      printable(`${name} has several values; name one, such as ${name}.${Object.keys(value)[0]}`),
    );
  }
  return { name, setBy, overrides, caveats };
}

function valueIn(document: StoredDocument, name: string): ConfigValue | undefined {
  const { value } = levelsOf([document])[0]!;
  return isTree(value) ? valueAt(value, name) : undefined;
}

/** Goes back to the release that last changed this value, or to the oldest one that is retained. */
async function settingOf(
  store: ConfigApi,
  scope: Scope,
  current: number,
  document: StoredDocument,
  name: string,
): Promise<Setting> {
  const value = valueIn(document, name)!;
  const key = { name: document.name, profile: document.profile };
  let info = await store.release({ ...scope, release: current });
  try {
    while (info.parent > 0) {
      if (info.changes.some((change) => documentId(change) === documentId(key))) {
        const before = await store.document({ ...scope, ...key, release: info.parent });
        if (!isDeepStrictEqual(valueIn(before, name), value)) break;
      }
      info = await store.release({ ...scope, release: info.parent });
    }
  } catch (error) {
    unlessMissing(error);
  }
  const { approvedBy, author, comment, createdAtMs, release, source } = info;
  const masked = JSON.parse(maskTokens(JSON.stringify(value))) as ConfigValue;
  return {
    scope: describeScope(scope),
    document: documentId(key),
    value: masked,
    release,
    author,
    comment,
    createdAtMs,
    source,
    approvedBy,
  };
}
