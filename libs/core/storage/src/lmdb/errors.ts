import { messageOf } from '@corral/primitives';
import { statfsSync } from 'node:fs';
import { constants } from 'node:os';
import { dirname } from 'node:path';

/** A flush of the tree failed. Its changes can still be read from memory; nothing more is written. */
export class TreeStoreFailedError extends Error {
  override readonly name = 'TreeStoreFailedError';
  /** Whether the disk had hardly any free space when the flush failed. */
  readonly wasDiskFull: boolean;

  constructor(
    readonly file: string,
    cause: unknown,
  ) {
    const why = messageOf(cause);
    const hint = spaceHint(file);
    super(`the tree could not be written to ${file}: ${why}${hint}`, { cause });
    this.wasDiskFull = hint !== '';
  }
}

/** Whether a write of the tree, the log or another file failed for lack of space, which passes without a repair of the disk. */
export function isDiskFullError(error: unknown): boolean {
  if (error instanceof TreeStoreFailedError && error.wasDiskFull) return true;
  // LMDB gives the system's number as the code. Node.js gives it negated, and has no name for an exceeded quota.
  const { cause, code, errno } = Object(error) as { cause?: unknown; code?: unknown; errno?: number };
  const { EDQUOT, ENOSPC } = constants.errno;
  if (code === 'ENOSPC' || code === ENOSPC || code === EDQUOT || errno === -EDQUOT) return true;
  return cause !== undefined && isDiskFullError(cause);
}

/** The tree's file has the format of a newer version of Corral. */
export class TreeStoreFormatError extends Error {
  override readonly name = 'TreeStoreFormatError';

  constructor(file: string, found: number, known: number) {
    super(
      `${file} has format ${String(found)}, and this version of Corral knows formats up to ${String(known)}: ` +
        'start the newer version that wrote it',
    );
  }
}

/** The tree's file is damaged, or another kind of file. */
export class TreeFileDamagedError extends Error {
  override readonly name = 'TreeFileDamagedError';

  constructor(
    readonly file: string,
    readonly problem: string,
  ) {
    super(
      `${file} ${problem}. Keep this data directory: it may be the only copy. Restore a backup into a new data directory with ` +
        '"corral restore", or put an intact copy in place. If other members of an ensemble have the data, start this one: it resynchronizes',
    );
  }
}

const LITTLE_SPACE_BYTES = 16 * 1024 * 1024;

/** Checks the free space, because LMDB reports a full disk as an input/output error. */
function spaceHint(file: string): string {
  try {
    const { bavail, bsize } = statfsSync(dirname(file));
    const freeBytes = bavail * bsize;
    return freeBytes < LITTLE_SPACE_BYTES ? ` (the disk is full: ${String(freeBytes)} bytes are free)` : '';
  } catch {
    return '';
  }
}

/** A snapshot lacks a znode or an ACL that it refers to. */
export class SnapshotIncompleteError extends Error {
  override readonly name = 'SnapshotIncompleteError';
}
