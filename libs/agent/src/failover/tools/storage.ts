import { accessSync, constants, statfsSync } from 'node:fs';

/**
 * Why a database could not store this much more in one of these directories. The text holds no figure that changes, because each change is written to
 * the ensemble. A directory that the agent cannot see, as in another container, gives no answer.
 */
export function whyCannotStore(directories: readonly string[], neededBytes: number): string | undefined {
  for (const directory of directories) {
    try {
      const { bavail, bsize } = statfsSync(directory);
      if (bavail * bsize < neededBytes) return `the disk of ${directory} is full`;
      accessSync(directory, constants.W_OK);
    } catch (error) {
      // The kernel makes a file system read-only after its disk has failed.
      const { code } = error as NodeJS.ErrnoException;
      if (code === 'EROFS' || code === 'EIO') return `the disk of ${directory} takes no writes (${code})`;
    }
  }
  return undefined;
}
