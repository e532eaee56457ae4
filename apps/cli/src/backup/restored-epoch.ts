import { accessSync, constants, readdirSync, readFileSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describeError, errorCodeOf } from '@corral/primitives';
import { replaceFile } from '@corral/storage';
import { CommandFailedError } from '../command.js';

const NAME = 'restored-epoch';

/** The epoch of the last restore from a backup, kept with the backup so that the next restore chooses a higher one. */
export class RestoredEpoch {
  readonly #path: string;

  constructor(backup: string) {
    this.#path = statSync(backup).isDirectory() ? join(backup, NAME) : `${backup}.${NAME}`;
  }

  /**
   * 0 before the first restore. The other backups of the directory count too, because an operator may try one after another.
   * @throws CommandFailedError if a file is invalid
   */
  read(): number {
    return Math.max(...[this.#path, ...this.#neighbours()].map((path) => this.#readOne(path)));
  }

  #neighbours(): string[] {
    const directory = dirname(this.#path);
    try {
      const paths = readdirSync(directory).flatMap((name) => (name.endsWith(`.${NAME}`) ? join(directory, name) : []));
      for (const path of paths) accessSync(path, constants.R_OK);
      return paths;
    } catch {
      // A directory that is shared with other users must not stop a restore.
      return [];
    }
  }

  #readOne(path: string): number {
    let text: string;
    try {
      text = readFileSync(path, 'utf8').trim();
    } catch (error) {
      if (errorCodeOf(error) === 'ENOENT') return 0;
      throw error;
    }
    if (/^\d{1,7}$/.test(text)) return Number(text);
    throw new CommandFailedError(
      `${path} holds no epoch; delete it, and pass the highest zxid that you know of with --after`,
    );
  }

  /** A read-only backup can still be restored. @returns a warning if the epoch could not be recorded */
  write(epoch: number): string | undefined {
    try {
      replaceFile(this.#path, Buffer.from(`${epoch}\n`));
      return undefined;
    } catch (error) {
      return `failed to write ${this.#path}: ${describeError(error)}. If you restore this backup again, pass the ensemble's last zxid with --after`;
    }
  }
}
