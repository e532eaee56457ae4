import {
  closeSync,
  fchmodSync,
  fchownSync,
  fsyncSync,
  openSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { dirname } from 'node:path';
import { errorCodeOf } from '@corral/primitives';

export interface Owner {
  readonly uid: number;
  readonly gid: number;
}

export function readIfExists(path: string): string | undefined {
  try {
    return readFileSync(path, 'utf8');
  } catch (error) {
    if (errorCodeOf(error) === 'ENOENT' || errorCodeOf(error) === 'ESRCH') return undefined;
    throw error;
  }
}

/** Replaces a file atomically and durably. By default, only its owner can read it. */
export function writeDurably(path: string, text: string, owner?: Owner, mode = 0o600): void {
  if (readIfExists(path) === text) return;
  // Exclusive, with a fresh name: the agent may be root in a directory that belongs to the database's user.
  const temporary = `${path}.${process.pid}-${Date.now()}.tmp`;
  writeNew(temporary, text, { mode, isDurable: true, owner });
  renameDurably(temporary, path);
}

/** Creates a file that must not exist. It has exactly this mode, whatever the umask is. */
export function writeNew(
  path: string,
  content: string | Uint8Array,
  {
    isDurable,
    mode,
    owner,
  }: { readonly mode: number; readonly isDurable: boolean; readonly owner?: Owner | undefined },
): void {
  withFile(openSync(path, 'wx', 0o600), (file) => {
    try {
      if (owner !== undefined) fchownSync(file, owner.uid, owner.gid);
      fchmodSync(file, mode);
      writeFileSync(file, content);
      if (isDurable) fsyncSync(file);
    } catch (error) {
      rmSync(path, { force: true });
      throw error;
    }
  });
}

export function renameDurably(from: string, to: string): void {
  renameSync(from, to);
  withFile(openSync(dirname(to), 'r'), fsyncSync);
}

function withFile(file: number, use: (file: number) => void): void {
  try {
    use(file);
  } finally {
    closeSync(file);
  }
}

/** For the name of a copy of diverged data. */
export const divergedSuffix = (): string => `diverged-${new Date().toISOString().replace(/[-:.]/g, '')}`;
