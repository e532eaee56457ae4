import { type Command, Option } from '@commander-js/extra-typings';
import type { ConfigApi } from '@corral/api';
import { FORMATS, sourceFormatOf } from '@corral/importers';
import type { Scope } from '@corral/live-config';
import { checkScope, describeScope, SHARED_DOCUMENT } from '@corral/live-config/internal';
import { writeFileSync } from 'node:fs';
import { notes } from '../../command-line/command-table.js';
import { Exit, ExitCode, UsageError } from '../../command.js';
import { outputOption, show } from '../../output/output-option.js';
import { viaPlatform } from '../../platform/platform-options.js';
import { problemIn } from '../../platform/with-api.js';
import { tableOf } from '../../print-lines.js';
import { keyFileOption, ofScope, printWarnings, sharedOption } from './document-options.js';
import { placeOfFile } from './place-of-file.js';
import { readText } from './read-spec.js';
import { isRejection, requireReleases, withStore, withWriterStore } from './with-store.js';

interface Reencrypted {
  readonly scope: string;
  readonly outcome: 'failed' | 'proposed' | 'released' | 'rolling-out' | 'unchanged';
  readonly release?: number;
  readonly message?: string;
}

/** `corral config encrypt|reencrypt` */
export function defineEncryption(parent: Command): void {
  ofScope(parent, 'encrypt', 'encrypt the secrets of a file, for version control')
    .description(
      'Encrypt the values of a file that a publish would encrypt, and those under an earlier key. The result is valid only as this document of this scope. Nothing is released.',
    )
    .argument('<file>', 'rewritten in place; - reads standard input and prints the result')
    .option('--document <name>', 'the name under which it will be published; main by default')
    .addOption(sharedOption())
    .option('--profile <name>', 'the profile under which it will be published')
    .addOption(new Option('--format <format>', 'inferred from the file name by default').choices(FORMATS))
    .addOption(keyFileOption())
    .addHelpText('after', notes({ examples: ['corral config encrypt shop/web web.yaml --key-file keys.txt'] }))
    .action(async (scope, file, { document, format: given, profile, shared, ...options }) => {
      const format = given ?? (file === '-' ? 'yaml' : sourceFormatOf(file));
      if (format === 'env' || format === 'toml') {
        throw new UsageError(
          `${file} is converted when it is published, so it cannot be encrypted before; use YAML, JSON or properties`,
        );
      }
      const key = placeOfFile(file, scope, { document: shared ? SHARED_DOCUMENT : document, profile });
      const before = await readText(file);
      const { content, warnings } = await withStore(options, (store) =>
        store.encryptDocument({ ...checkScope(scope), ...key, format, content: before }),
      );
      printWarnings(warnings);
      if (file === '-') return void process.stdout.write(content);
      if (content !== before) writeFileSync(file, content);
      const outcome = content === before ? `${file} has nothing to encrypt` : `encrypted ${file}`;
      await show({ output: 'table' }, undefined, () => [outcome]);
    });
  defineReencrypt(parent);
}

function defineReencrypt(parent: Command): void {
  viaPlatform(parent.command('reencrypt'))
    .summary('encrypt the secrets of a namespace with the newest key')
    .description(
      'Release each scope that has values under an earlier key again, with the first key. The policy of the namespace applies.',
    )
    .argument('<scope>', 'a namespace for its defaults and all applications, or namespace/application')
    .addOption(keyFileOption())
    .addOption(outputOption())
    .addHelpText('after', notes({ examples: ['corral config reencrypt shop --key-file keys.txt'] }))
    .action(async (name, options) => {
      const results = await withWriterStore(options, name, async (store) => {
        const done: Reencrypted[] = [];
        for (const scope of await scopesIn(store, checkScope(name))) done.push(await reencrypt(store, scope));
        return done;
      });
      await show(options, results, () =>
        tableOf([
          ['scope', 'outcome', 'release', 'message'],
          ...results.map(({ message = '', outcome, release = '', scope }) => [
            scope,
            outcome,
            String(release),
            message,
          ]),
        ]),
      );
      if (results.some(({ outcome }) => outcome === 'failed')) throw new Exit();
      if (results.some(({ outcome }) => outcome === 'proposed')) throw new Exit(ExitCode.awaitsApproval);
    });
}

async function scopesIn(store: ConfigApi, scope: Scope): Promise<Scope[]> {
  const { application, namespace } = scope;
  const others = application === undefined ? (await store.applications({ namespace })).applications : [];
  if (others.length === 0) await requireReleases(store, describeScope(scope));
  return [scope, ...others.map((each) => ({ namespace, application: each }))];
}

/** One scope that fails does not keep the others on the earlier key. */
async function reencrypt(store: ConfigApi, target: Scope): Promise<Reencrypted> {
  const scope = describeScope(target);
  try {
    const { release } = await store.reencrypt(target);
    if (release === undefined) return { scope, outcome: 'unchanged' };
    return { scope, outcome: release.staged === true ? 'rolling-out' : 'released', release: release.release };
  } catch (error) {
    const problem = problemIn(error);
    if (!isRejection(problem)) throw error;
    return { scope, outcome: problem.kind === 'approval-required' ? 'proposed' : 'failed', message: problem.message };
  }
}
