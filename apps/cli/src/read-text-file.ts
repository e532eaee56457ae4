import { decodeText, describeSystemError, messageOf } from '@corral/primitives';
import { getBOMEncoding } from '@exodus/bytes/encoding-lite.js';
import { readFileSync } from 'node:fs';
import { CommandFailedError } from './command.js';

/** The text of a file, or of `bytes` that stand for it. @throws CommandFailedError that names the file and what is wrong */
export function readTextFile(file: string, bytes?: Uint8Array): string {
  try {
    const all = bytes ?? readFileSync(file);
    return decodeText(all, file, getBOMEncoding(all));
  } catch (cause) {
    throw new CommandFailedError(describeSystemError(cause, file) ?? `${file}: ${messageOf(cause)}`, { cause });
  }
}
