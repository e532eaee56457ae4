import type { DocumentFormat } from '@corral/live-config';
import { decodeText } from '@corral/primitives';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { CommandFailedError } from '../../command.js';

/** A document in the user's editor. Only the user can read the file. */
export class EditedFile {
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
