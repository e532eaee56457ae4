/** A file is written in one of two ways: as a new file beside the old one, or in place. */
import { errorCodeOf, messageOf } from '@corral/primitives';
import { randomUUID } from 'node:crypto';
import {
  accessSync,
  closeSync,
  constants,
  existsSync,
  fchmodSync,
  fchownSync,
  fstatSync,
  fsyncSync,
  ftruncateSync,
  mkdirSync,
  openSync,
  realpathSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { basename, dirname, join } from 'node:path';
import type { FileOwner } from '../options.js';

const NEW_FILE_MODE = 0o600;
/** `chown` fails with these codes if this user may not assign the id, or if the id is not mapped into the user namespace. */
const FOREIGN_OWNER = ['EPERM', 'EINVAL'];
export const UNWRITABLE = ['EACCES', 'EPERM', 'EROFS'];

/** The mode and owner of a file. An absent field keeps the value that the file has on disk. */
export interface FileAccess extends FileOwner {
  readonly mode?: number | undefined;
}

export interface FileContent extends FileAccess {
  readonly path: string;
  readonly bytes: Buffer;
}

export interface Staged {
  readonly path: string;
  /** Whether this user could give the new file the owner and the group that the destination is to have. */
  readonly hasOwner: boolean;
}

/** Returns the mode and owner of a file, or `undefined` if there is no such file. */
export function accessOf(path: string): FileAccess | undefined {
  const stat = statSync(path, { throwIfNoEntry: false });
  // Renaming over a device such as /dev/stdout would replace it.
  if (stat?.isFile() === false) throw new Error(`${path} is not a regular file`);
  return stat && { mode: stat.mode & 0o777, uid: stat.uid, gid: stat.gid };
}

/** Writes a new file. Its name is hidden from patterns such as `*.conf`, and keeps its extension for validators that go by it. */
export function stage(file: FileContent, directory: string, { isDurable }: { readonly isDurable: boolean }): Staged {
  const present = accessOf(file.path);
  const { gid = present?.gid ?? -1, mode = present?.mode ?? NEW_FILE_MODE, uid = present?.uid ?? -1 } = file;
  const path = join(directory, `.corral-${randomUUID().slice(0, 8)}-${basename(file.path)}`);
  mkdirSync(directory, { recursive: true });
  const descriptor = openSync(path, 'wx', NEW_FILE_MODE);
  try {
    const hasOwner = succeeds(() => fchownSync(descriptor, uid, gid), FOREIGN_OWNER);
    // If the group cannot be kept, its permissions must not pass to another group.
    const hasGroup = hasOwner || succeeds(() => fchownSync(descriptor, -1, gid), FOREIGN_OWNER);
    fchmodSync(descriptor, hasGroup || file.mode !== undefined ? mode : (mode & 0o707) | ((mode & 0o7) << 3));
    writeFileSync(descriptor, file.bytes);
    if (isDurable) fsyncSync(descriptor);
    return { path, hasOwner };
  } catch (error) {
    rmSync(path, { force: true });
    throw error;
  } finally {
    closeSync(descriptor);
  }
}

export const mayOverwrite = (path: string): boolean =>
  succeeds(() => accessSync(path, constants.W_OK), [...UNWRITABLE, 'ENOENT']);

/** Writes a file in place, which keeps its inode. The file is truncated after the write, so that a reader never finds it empty. */
export function overwrite({ bytes, gid, mode, path, uid }: FileContent): void {
  const descriptor = openSync(path, constants.O_WRONLY);
  try {
    const present = fstatSync(descriptor);
    const owner = [uid ?? present.uid, gid ?? present.gid] as const;
    if (owner[0] !== present.uid || owner[1] !== present.gid) fchownSync(descriptor, ...owner);
    if (mode !== undefined && mode !== (present.mode & 0o777)) fchmodSync(descriptor, mode);
    writeFileSync(descriptor, bytes);
    ftruncateSync(descriptor, bytes.length);
    fsyncSync(descriptor);
  } finally {
    closeSync(descriptor);
  }
}

/** Runs a function, and returns false if it fails with one of these codes. */
export function succeeds(run: () => unknown, codes: readonly string[]): boolean {
  try {
    run();
    return true;
  } catch (error) {
    if (hasCode(error, codes)) return false;
    throw error;
  }
}

export const hasCode = (error: unknown, codes: readonly string[]): boolean => codes.includes(errorCodeOf(error) ?? '');

/** Finds out whether the file can be written now, and leaves it as it is. @throws the error that a write would meet, such as a full disk */
export function rehearseWrite(file: FileContent): void {
  const path = existsSync(file.path) ? realpathSync(file.path) : file.path;
  try {
    rmSync(stage(file, dirname(path), { isDurable: false }).path);
  } catch (cause) {
    if (hasCode(cause, UNWRITABLE) && mayOverwrite(path)) return;
    throw new Error(`cannot write ${file.path}: ${messageOf(cause)}`, { cause });
  }
}
