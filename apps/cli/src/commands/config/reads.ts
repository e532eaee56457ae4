import type { Command } from '@commander-js/extra-typings';
import type { ScopeList } from '@corral/api';
import { checkScope, describeScope, documentId } from '@corral/live-config/internal';
import { notes } from '../../command-line/command-table.js';
import { listed, wholeNumber } from '../../command-line/parsers.js';
import { CommandFailedError } from '../../command.js';
import { withoutControls } from '../../output/coloured-diff.js';
import { outputOption, show } from '../../output/output-option.js';
import { viaPlatform } from '../../platform/platform-options.js';
import { problemIn } from '../../platform/with-api.js';
import { tableOf } from '../../print-lines.js';
import { keyFileOption, keyOf, ofScope } from './document-options.js';
import { describeRejections, noConfiguration, requireReleases, withStore } from './with-store.js';

export function defineReads(parent: Command): void {
  viaPlatform(parent.command('list'))
    .summary('list namespaces and applications')
    .addOption(outputOption())
    .addHelpText('after', notes({ examples: ['corral config list'] }))
    .action(async (options) => {
      const { scopes } = await withStore(options, (store) => store.scopes());
      await show(options, scopes, () =>
        tableOf([
          ['scope', 'release', 'state'],
          ...scopes.map((each) => [describeScope(each.scope), String(each.release), stateOf(each)]),
        ]),
      );
    });
  ofScope(parent, 'documents', 'list the documents of an application')
    .option('--release <n>', 'list the documents of this release', wholeNumber)
    .addOption(outputOption())
    .addHelpText('after', notes({ examples: ['corral config documents shop/web'] }))
    .action(async (scope, options) => {
      const documents = await withStore(options, async (store) => {
        const { documents: found } = await store.documents({ ...checkScope(scope), release: options.release });
        if (found.length === 0) await requireReleases(store, scope);
        return found;
      });
      await show(options, documents, () =>
        tableOf([
          ['document', 'format', 'bytes'],
          ...documents.map((document) => [documentId(document), document.format, String(document.sizeBytes)]),
        ]),
      );
    });
  defineGet(parent);
}

function stateOf(status: ScopeList['scopes'][number]): string {
  const { lastRelease, lastRollout, rejectedBy, removal, rollout } = status;
  if (removal !== undefined) return 'removed';
  const isWithdrawn = lastRollout?.release === lastRelease && lastRollout.outcome !== 'completed';
  return [
    rejectedBy !== undefined && describeRejections(rejectedBy),
    rollout !== undefined && `release ${rollout.release} is being rolled out`,
    isWithdrawn && `release ${lastRelease} was withdrawn`,
  ]
    .filter((part) => part !== false)
    .join('; ');
}

function defineGet(parent: Command): void {
  ofScope(parent, 'get', 'print a document or the merged configuration')
    .description('Print a document as it was published. Without a name, print the merged configuration.')
    .argument('[document]', 'its name, such as main, or eu/main for that of a profile')
    .option('--profile <name>', 'the document of a profile')
    .option('--profiles <names>', 'merge with these profiles', listed)
    .option('--release <n>', 'an earlier release of the document', wholeNumber)
    .addOption(keyFileOption())
    .addOption(outputOption())
    .addHelpText(
      'after',
      notes({ examples: ['corral config get shop/web main', 'corral config get shop/web --profiles eu'] }),
    )
    .action(async (scope, name, { profile, profiles, release, ...options }) => {
      if (name === undefined) {
        const { defaultsRelease, release, values } = await withStore(options, (store) =>
          store.effective({
            ...checkScope(scope),
            profiles: profile === undefined ? profiles : [...(profiles ?? []), profile],
          }),
        );
        if (release + defaultsRelease === 0) throw noConfiguration(scope);
        return show({ output: options.output === 'table' ? 'yaml' : options.output }, values, () => []);
      }
      const document = await withStore(options, (store) =>
        store.document({ ...checkScope(scope), ...keyOf(name, profile), release }),
      ).catch((error: unknown) => {
        throw withAlternative(error, scope);
      });
      return show(options, document, () => {
        const text = document.content.replace(/\n$/, '');
        // A file or a pipe gets the document exactly.
        return [process.stdout.isTTY ? withoutControls(text) : text];
      });
    });
}

/** Without any member, a platform has no documents, but still the merged configurations that it has served. */
function withAlternative(error: unknown, scope: string): unknown {
  const problem = problemIn(error);
  const isFromPlatform = problem?.cause instanceof Error && problem.cause.name === 'PlatformProblemError';
  if (!isFromPlatform || problem.kind !== 'ensemble-away' || problem.extras.members?.reason !== undefined) return error;
  const alternative = `"corral config get ${scope} --read-only" prints the merged configuration, if the platform has served it before`;
  return new CommandFailedError(`${problem.message}\n${alternative}`, { cause: problem });
}
