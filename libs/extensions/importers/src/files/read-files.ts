import { describeSystemError } from '@corral/primitives';
import { getBOMEncoding } from '@exodus/bytes/encoding-lite.js';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { basename, join, relative, sep } from 'node:path';
import { ImportError, readSourceText } from '../import-error.js';
import type { SourceFile } from './imported-document.js';

/** A file, or all files below a directory but those of git, in the order of their paths. @throws ImportError */
export function readFiles(path: string): SourceFile[] {
  try {
    if (!statSync(path).isDirectory()) return [sourceFile(path, basename(path))];
    return readdirSync(path, { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map((entry) => join(entry.parentPath, entry.name))
      .map((file) => ({ file, path: relative(path, file).replaceAll(sep, '/') }))
      .filter(({ path: place }) => !place.startsWith('.git/'))
      .sort((a, b) => (a.path < b.path ? -1 : 1))
      .map(({ file, path: place }) => sourceFile(file, place));
  } catch (cause) {
    throw new ImportError(describeSystemError(cause, path) ?? (cause as Error).message, { cause });
  }
}

/** Is read when its text is asked for, since a directory may hold images and keys too. */
const sourceFile = (file: string, path: string): SourceFile => ({
  path,
  get text() {
    return readSourceText(file, () => readFileSync(file), getBOMEncoding);
  },
});
