import type { Logger } from '@corral/primitives';
import { existsSync, readFileSync, realpathSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, resolve } from 'node:path';
import { renameDurably } from '../../process/files.js';
import {
  accessOf,
  type FileContent,
  hasCode,
  mayOverwrite,
  overwrite,
  stage,
  type Staged,
  succeeds,
  UNWRITABLE,
} from './file-writing.js';

export type { FileContent };

/** The destination is a mount point. */
const MOUNTED = ['EBUSY', 'EXDEV'];

export interface WriteOptions {
  readonly writesInPlace?: boolean | undefined;
  readonly logger?: Logger | undefined;
}

export function differsOnDisk(file: FileContent): boolean {
  const present = accessOf(file.path);
  if (present === undefined || !readFileSync(file.path).equals(file.bytes)) return true;
  return (['mode', 'uid', 'gid'] as const).some((key) => (file[key] ?? present[key]) !== present[key]);
}

/** Writes a copy for validators, and returns where: beside its destination if possible, so that relative includes resolve. */
export function stageCopy(file: FileContent): string {
  return (stageBeside(file, false) ?? stage({ ...file, mode: 0o600 }, tmpdir(), { isDurable: false })).path;
}

/** `undefined` if the file is writable, and its directory is not. */
function stageBeside(file: FileContent, isDurable: boolean): Staged | undefined {
  try {
    return stage(file, dirname(resolve(file.path)), { isDurable });
  } catch (error) {
    if (hasCode(error, UNWRITABLE) && mayOverwrite(file.path)) return undefined;
    throw error;
  }
}

/** Replaces each file, atomically where possible. If one fails, none is left changed. Returns the function that restores them. */
export function replaceFiles(files: readonly FileContent[], options: WriteOptions = {}): () => void {
  const changed = files.filter(differsOnDisk).map((file) => ({ ...file, path: targetOf(file.path) }));
  const previous = changed.map((file) => ({ path: file.path, content: contentBefore(file) }));
  const restore = (): void => {
    install(
      previous.flatMap(({ content }) => (content !== undefined && differsOnDisk(content) ? content : [])),
      options,
    );
    for (const { content, path } of previous) if (content === undefined) rmSync(path, { force: true });
  };
  try {
    install(changed, options);
  } catch (error) {
    restore();
    throw error;
  }
  return restore;
}

/** What undoes writing this file. */
function contentBefore({ gid, path, uid }: FileContent): FileContent | undefined {
  const present = accessOf(path);
  const owner = (uid ?? gid) === undefined ? {} : present;
  return present && { ...owner, path, mode: present.mode, bytes: readFileSync(path) };
}

/** All are written before the first is renamed, so that a full disk changes nothing. */
function install(files: readonly FileContent[], options: WriteOptions): void {
  const staged: (Staged | undefined)[] = [];
  try {
    for (const file of files) {
      staged.push(options.writesInPlace === true && existsSync(file.path) ? undefined : stageBeside(file, true));
    }
    for (const [i, file] of files.entries()) {
      const copy = staged[i];
      const isAtomic = copy !== undefined && (copy.hasOwner || mustChangeOwner(file, options));
      if (!isAtomic || !succeeds(() => renameDurably(copy.path, file.path), MOUNTED)) overwrite(file);
    }
  } finally {
    for (const copy of staged) if (copy !== undefined) rmSync(copy.path, { force: true });
  }
}

/** For a file whose owner this user cannot give to a new one. Writing in place would keep it. */
function mustChangeOwner({ gid, path, uid }: FileContent, { logger }: WriteOptions): boolean {
  const present = accessOf(path);
  const isAsAsked = (uid ?? present?.uid) === present?.uid && (gid ?? present?.gid) === present?.gid;
  if (isAsAsked && mayOverwrite(path)) return false;
  if ((uid ?? gid) !== undefined) throw new Error(`failed to set the owner of ${path}; --file-owner requires root`);
  logger?.('warn', 'failed to keep the owner of a file; run as its owner or as root', { path });
  return true;
}

/** A symbolic link stays one. */
function targetOf(path: string): string {
  try {
    return realpathSync.native(path);
  } catch {
    return path;
  }
}
