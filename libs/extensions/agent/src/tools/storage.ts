import { unlessAborted } from '@corral/timing';
import { accessSync, constants, statfsSync } from 'node:fs';
import { open } from 'node:fs/promises';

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

/** Finds out whether disks hang. A standby that receives nothing writes nothing, so its database would not notice. */
export class DiskProbe {
  /** At most one probe runs, because each one that hangs occupies a thread. */
  #running: Promise<void> | undefined;

  /** Resolves when the disks of these directories have finished or refused a write. It only updates the directories' times. */
  untilAnswered(directories: readonly string[], signal: AbortSignal): Promise<void> {
    const probe = async (): Promise<void> => {
      for (const directory of directories) await touchDurably(directory).catch(() => undefined);
    };
    this.#running ??= probe().finally(() => (this.#running = undefined));
    return unlessAborted(this.#running, signal);
  }
}

async function touchDurably(directory: string): Promise<void> {
  const handle = await open(directory, constants.O_RDONLY | constants.O_DIRECTORY);
  try {
    await handle.utimes(new Date(), new Date());
    await handle.sync();
  } finally {
    await handle.close();
  }
}
