/** Writing has a file of its own, because every command reads the contexts, and none should wait for the storage package to load. */
import { replaceFile } from '@corral/storage';
import { mkdirSync } from 'node:fs';
import { dirname } from 'node:path';
import { CommandFailedError } from '../command.js';
import { type Contexts, fileOf } from './context-file.js';

/** Replaces the file at once, with one that only its owner can read. */
export function writeContexts(contexts: Contexts): void {
  const file = fileOf();
  try {
    mkdirSync(dirname(file), { recursive: true, mode: 0o700 });
    replaceFile(file, Buffer.from(`${JSON.stringify(contexts, undefined, 2)}\n`), 0o600);
  } catch (error) {
    throw new CommandFailedError(`failed to write ${file}: ${(error as Error).message}`);
  }
}
