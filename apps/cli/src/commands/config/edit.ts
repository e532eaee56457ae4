import type { Command } from '@commander-js/extra-typings';
import type { DocumentFormat, ReleaseResult } from '@corral/live-config';
import { checkScope, isBlank, type StoredDocument, unifiedDiff } from '@corral/live-config/internal';
import { decodeText } from '@corral/primitives';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { notes } from '../../command-line/command-table.js';
import { CommandFailedError } from '../../command.js';
import { ask } from '../../output/ask.js';
import { colouredDiff } from '../../output/coloured-diff.js';
import { show } from '../../output/output-option.js';
import { problemIn } from '../../platform/with-api.js';
import { printLines } from '../../print-lines.js';
import { emergencyOption, keyFileOption, keyOf, ofScope, printRelease, releasing } from './document-options.js';
import { requestOf } from './release-change.js';
import { documentIfAny, isRejection, withStore, withWritableStore } from './with-store.js';
import { warnOfDoubts } from './yaml-doubts.js';

const DESCRIPTION = `Open a document in $VISUAL or $EDITOR, show the diff, and publish it. On a
terminal, asks for confirmation. If the document is invalid, it can be edited again. If another
release was made meanwhile, nothing is overwritten.`;

export function defineEdit(parent: Command): void {
  releasing(ofScope(parent, 'edit', 'change a document in your editor'))
    .description(DESCRIPTION)
    .argument('[document]', 'document name; created if missing', 'main')
    .option('--profile <name>', 'the document of a profile')
    .addOption(emergencyOption())
    .addOption(keyFileOption())
    .addHelpText('after', notes({ examples: ['corral config edit shop/web', 'corral config edit shop/web logging'] }))
    .action(async (scope, name, { profile, ...options }) => {
      const key = keyOf(name, profile);
      const [before, expectedRelease] = await withWritableStore(options, scope, async (store) => {
        const { release } = await store.status(checkScope(scope));
        const stored = await documentIfAny(store, scope, key);
        // A document that is encrypted whole is edited in the clear, and publishing encrypts it again.
        return [
          stored?.encrypted === true ? await store.revealDocument({ ...checkScope(scope), ...key }) : stored,
          release,
        ];
      });
      const { content = '', format = 'yaml' }: Partial<StoredDocument> = before ?? {};
      const file = new EditedFile(key.name, format, content);
      for (;;) {
        const edited = await file.edit();
        if (edited === content) {
          file.remove();
          return show(options, {}, () => ['nothing was changed']);
        }
        if (isBlank(format, edited)) {
          file.remove();
          throw new CommandFailedError(
            `the text is empty; to remove the document, run: corral config delete ${scope} ${name}`,
          );
        }
        warnOfDoubts(format, edited, name);
        if (options.output === 'table') await printLines(colouredDiff(unifiedDiff(content, edited)));
        const answer = await ask('Release it? (y)es, (e)dit again, (n)o: ', ['y', 'e', 'n']);
        if (answer === 'e') continue;
        if (answer === 'n') throw new CommandFailedError(`nothing was released; your text is in ${file.path}`);
        let result: ReleaseResult;
        try {
          const change = { changes: [{ ...key, format, content: edited }], expectedRelease };
          result = await withStore(options, (store) => store.publish(requestOf(scope, options, change)));
        } catch (error) {
          const problem = problemIn(error);
          if (!isRejection(problem)) throw error;
          if (problem.kind === 'approval-required') {
            file.remove();
            throw error;
          }
          const kept = `${problem.message}; your text is in ${file.path}`;
          if (problem.kind === 'conflict') throw new CommandFailedError(kept, { cause: error });
          console.error(`corral: ${problem.message}`);
          if ((await ask('Edit again? (y)es, (n)o: ', ['y', 'n'], 'n')) === 'n') {
            throw new CommandFailedError(`nothing was released; your text is in ${file.path}`, { cause: error });
          }
          continue;
        }
        file.remove();
        return printRelease(options, scope, result);
      }
    });
}

/** A document in the user's editor. Only the user can read the file. */
class EditedFile {
  readonly path: string;
  readonly #content: string;

  constructor(name: string, format: DocumentFormat, content: string) {
    this.#content = content;
    this.path = join(mkdtempSync(join(tmpdir(), 'corral-edit-')), `${name}.${format === 'text' ? 'txt' : format}`);
    writeFileSync(this.path, content, { mode: 0o600 });
  }

  /** Waits until the editor is closed, and resolves with the text. */
  async edit(): Promise<string> {
    const editor = process.env['VISUAL'] || process.env['EDITOR'] || 'vi';
    // The variable may hold options too, as in "code --wait".
    const child = spawn('/bin/sh', ['-c', `${editor} "$1"`, 'sh', this.path], { stdio: 'inherit' });
    const [code] = (await once(child, 'exit')) as [number | null];
    const text = decodeText(readFileSync(this.path), this.path);
    if (code === 0) return text;
    if (text === this.#content) this.remove();
    throw new CommandFailedError(`failed to edit: ${editor} ended with ${code ?? 'a signal'}; set EDITOR`);
  }

  remove(): void {
    rmSync(dirname(this.path), { recursive: true });
  }
}
