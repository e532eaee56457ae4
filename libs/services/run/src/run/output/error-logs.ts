import { closeSync, openSync, readSync, statSync } from 'node:fs';
import type { FileContent } from './files.js';

/** A relative path depends on nginx's prefix, which is unknown here. */
const ERROR_LOG = /(?:^|[\s;{}])error_log\s+["']?(\/[^\s;"']+)/g;
const READ_BYTES_MAX = 1 << 20;

/** nginx reports a failed reload only to its `error_log`. The result reads what is appended to those logs after this call. */
export function followErrorLogs(files: readonly FileContent[]): () => string {
  const paths = files.flatMap(({ bytes }) => Array.from(bytes.toString().matchAll(ERROR_LOG), ([, path]) => path!));
  const starts = [...new Set(paths)].map((path) => [path, sizeOf(path)] as const);
  return () => starts.map(([path, start]) => readFrom(path, start)).join('\n');
}

/** 0 for anything but a regular file: reading a pipe or a terminal would block. */
function sizeOf(path: string): number {
  try {
    const stat = statSync(path);
    return stat.isFile() ? stat.size : 0;
  } catch {
    return 0;
  }
}

function readFrom(path: string, start: number): string {
  const length = Math.min(sizeOf(path) - start, READ_BYTES_MAX);
  if (length <= 0) return '';
  let descriptor: number | undefined;
  try {
    descriptor = openSync(path, 'r');
    const bytes = Buffer.alloc(length);
    return bytes.toString('utf8', 0, readSync(descriptor, bytes, 0, length, start));
  } catch {
    // A log that this user may not read says nothing about the release.
    return '';
  } finally {
    if (descriptor !== undefined) closeSync(descriptor);
  }
}
