import { type Stats, statSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import type { SecretFileFacts } from '../facts.js';

const OTHERS_READ_OR_WRITE = 0o006;
const OTHERS_ENTER = 0o001;

/** Looks at the permissions of a file or directory; nothing if there is none. `content` is what it holds, such as `the data`. */
export function secretFile(path: string | undefined, content: string): SecretFileFacts[] {
  if (path === undefined) return [];
  const absolute = resolve(path);
  const stat = statOf(absolute);
  if (stat === undefined) return [];
  const isDirectory = stat.isDirectory();
  const isOpenToOthers = (stat.mode & OTHERS_READ_OR_WRITE) !== 0 && canOthersEnter(dirname(absolute));
  return [{ path: absolute, content, isDirectory, isOpenToOthers }];
}

/** The checks of files report why one cannot be reached. */
function statOf(path: string): Stats | undefined {
  try {
    return statSync(path);
  } catch {
    return undefined;
  }
}

/** A closed directory protects what is below it. */
function canOthersEnter(directory: string): boolean {
  if ((statSync(directory).mode & OTHERS_ENTER) === 0) return false;
  return dirname(directory) === directory || canOthersEnter(dirname(directory));
}
