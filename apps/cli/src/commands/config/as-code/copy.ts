import type { Command } from '@commander-js/extra-typings';
import type { ConfigApi, ResultOf } from '@corral/api';
import type { DesiredScope, NamespacePlan, PlanRequest, Scope } from '@corral/live-config';
import {
  checkScope,
  documentId,
  hasChanges,
  hasEncryptedValues,
  matchesKey,
  type StoredDocument,
} from '@corral/live-config/internal';
import { notes } from '../../../command-line/command-table.js';
import { CommandFailedError } from '../../../command.js';
import { printTarget } from '../../../contexts/choose-context.js';
import { ask } from '../../../output/ask.js';
import { viaPlatform } from '../../../platform/platform-options.js';
import { waitingOf } from '../await-release.js';
import { keyFileOption, releasing, rolloutOf, stagesOf } from '../document-options.js';
import { labelOf, type Side, sidesOf } from '../keys/comparison.js';
import { noConfiguration, withStore, withWriterStore } from '../with-store.js';
import { applyPlan } from './apply-plan.js';
import { APPLY_EXIT_CODES, reviewPlan, showResults } from './plan-and-apply.js';
import { nameOf, printable } from './plan-lines.js';

type ScopeContents = ResultOf<ConfigApi['scopeContents']>;

export function defineCopy(parent: Command): void {
  releasing(viaPlatform(parent.command('copy')))
    .summary('copy the documents of an application')
    .description(
      'Show the diff, and release the whole documents of one scope in another. To take single keys to another environment, use promote-keys. Secrets are encrypted again for their new place. Schemas are not copied. On a terminal, asks for confirmation.',
    )
    .argument('<from>', 'a scope, which may begin with its context: staging:shop/web')
    .argument('<to>', 'the same')
    .option('--prune', 'delete documents that the source lacks')
    .option('--with-secrets', 'between contexts, also copy and replace documents with secrets')
    .option('--dry-run', 'only show the diff')
    .addOption(keyFileOption())
    .addHelpText('after', notes({ examples: ['corral config copy shop/web staging/web'], exitCodes: APPLY_EXIT_CODES }))
    .action((first, second, given) => {
      const [from, to] = sidesOf([first, second], given) as [Side<typeof given>, Side<typeof given>];
      const { comment, dryRun, prune, wait, withSecrets, ...options } = to.options;
      // Two contexts may lead to one cluster. Taking them for two environments only refuses more.
      const isBetweenContexts = from.options.chosenContext?.name !== options.chosenContext?.name;
      printTarget(options);
      return withWriterStore(options, to.scope, async (store) => {
        const rollout = rolloutOf(options);
        const { application, namespace } = checkScope(to.scope);
        const withSource = <T>(read: (source: ConfigApi) => Promise<T>): Promise<T> =>
          first.includes(':') || second.includes(':') ? withStore(from.options, read) : read(store);
        const source = await withSource((each) => each.scopeContents(checkScope(from.scope)));
        if (source.release === 0) throw noConfiguration(first);
        const target = await store.scopeContents({ namespace, application });
        if (isBetweenContexts && withSecrets !== true) {
          refuseSecrets(from, source.documents, 'copy them to another environment');
          refuseSecrets(to, prune === true ? target.documents : replacedDocuments(source, target), 'replace them');
        }
        const documents = await withSource((each) => revealSecrets(each, checkScope(from.scope), source));
        const request: PlanRequest = {
          namespace,
          // The target's own schemas are named, so that pruning keeps them.
          scopes: [{ application, documents, schemas: target.schemas }],
          prune,
          partial: true,
          force: options.force,
          ...stagesOf(options),
        };
        const plan = await store.plan(request);
        await reviewPlan(options, plan);
        if (isBetweenContexts || checkScope(from.scope).namespace !== namespace)
          refuseEnvironmentKeys([...source.environmentKeys, ...target.environmentKeys], plan);
        const isChange = plan.scopes.some(hasChanges);
        if (dryRun === true || (!isChange && wait === undefined)) return showResults(options, plan, []);
        if (isChange && options.output === 'table' && (await ask('Release it? (y)es, (n)o: ', ['y', 'n'])) === 'n') {
          throw new CommandFailedError('nothing was released');
        }
        const origin = isBetweenContexts ? labelOf(from) : from.scope;
        const note = { comment: comment ?? `copy of ${origin} ${source.release}`, ...rollout };
        return showResults(options, plan, await applyPlan(store, request, plan, { note, ...waitingOf(options, wait) }));
      });
    });
}

function replacedDocuments(source: ScopeContents, target: ScopeContents): StoredDocument[] {
  const copied = new Set(source.documents.map(documentId));
  return target.documents.filter((document) => copied.has(documentId(document)));
}

/** A secret belongs to its environment. This runs before anything is revealed, so that not even a dry run sends one to the target. */
function refuseSecrets(side: Side, documents: readonly StoredDocument[], consequence: string): void {
  const found = documents.find(({ content }) => hasEncryptedValues(content));
  if (found === undefined) return;
  throw new CommandFailedError(
    `the document ${documentId(found)} of ${labelOf(side)} has secrets; pass --with-secrets to ${consequence}, or choose keys with "corral config promote-keys"`,
  );
}

/** A copy names no keys, so it must not change one that either policy marks as belonging to its environment. */
function refuseEnvironmentKeys(patterns: readonly string[], { scopes }: NamespacePlan): void {
  const marked = scopes
    .flatMap(({ documents }) => documents)
    .flatMap(({ values }) => values.map(({ path }) => nameOf(path)))
    .find((name) => patterns.some((pattern) => matchesKey(pattern, name)));
  if (marked !== undefined)
    throw new CommandFailedError(
      printable(`${marked} belongs to its environment; choose keys with "corral config promote-keys"`),
    );
}

/** Only documents with secrets are revealed, since a platform audits each. */
async function revealSecrets(
  store: ConfigApi,
  scope: Scope,
  { documents, release }: ScopeContents,
): Promise<DesiredScope['documents']> {
  const revealed = [];
  for (const { encrypted, name, profile, ...stored } of documents) {
    const { content, format } = hasEncryptedValues(stored.content)
      ? await store.revealDocument({ ...scope, release, name, profile })
      : stored;
    revealed.push({ name, profile, format, content, encrypted: encrypted || undefined });
  }
  return revealed;
}
