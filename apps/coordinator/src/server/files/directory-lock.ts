/** Keeps two servers from working in one data directory. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, constants, openSync } from 'node:fs';
import { join } from 'node:path';
import { errorCodeOf } from '@corral/primitives';

/** Another process holds the lock of the directory. */
export class DirectoryInUseError extends Error {
  override readonly name = 'DirectoryInUseError';

  constructor(readonly directory: string) {
    super(`another server is using ${directory}`);
  }
}

/** The directory cannot be locked, because the file system or the machine has no file locks. */
export class LockUnsupportedError extends Error {
  override readonly name = 'LockUnsupportedError';
}

const LOCK_FILE = 'lock';
/** `open` on macOS takes the lock itself. Node has no name for the flag. */
const MACOS_O_EXLOCK = 0x20;
/**
 * Commands that lock descriptor 3; the first that is installed is used. Each exits with 1, silently, if another process has the lock.
 * They get no environment but the PATH, because Perl warns about a locale that is not installed.
 */
const LOCK_COMMANDS = [
  ['flock', '-n', '3'],
  // 6 is LOCK_EX | LOCK_NB.
  ['perl', '-e', 'open(F, "+<&=3") && flock(F, 6) and exit 0; $!{EWOULDBLOCK} or print STDERR $!; exit 1'],
] as const;

/**
 * An exclusive lock (`flock`) on the file `lock` of a directory. The system releases it however the process ends, so nothing is left over
 * after a crash. It also holds between containers that share a volume. The file is an ordinary empty one, so tools that copy the directory
 * can copy it too.
 */
export class DirectoryLock {
  #fd: number | undefined;

  private constructor(fd: number) {
    this.#fd = fd;
  }

  /**
   * Takes the lock of an existing directory.
   * @throws DirectoryInUseError, LockUnsupportedError
   */
  static async take(directory: string): Promise<DirectoryLock> {
    const fd = openLockFile(directory);
    try {
      if (process.platform !== 'darwin') await lockOpenFile(fd, directory);
      return new DirectoryLock(fd);
    } catch (error) {
      closeSync(fd);
      throw error;
    }
  }

  /** Releases the lock. The file is not deleted, because a successor that has already opened it must lock the same file. */
  release(): void {
    if (this.#fd !== undefined) closeSync(this.#fd);
    this.#fd = undefined;
  }
}

function openLockFile(directory: string): number {
  const exclusive = process.platform === 'darwin' ? MACOS_O_EXLOCK | constants.O_NONBLOCK : 0;
  try {
    return openSync(join(directory, LOCK_FILE), constants.O_RDWR | constants.O_CREAT | exclusive, 0o600);
  } catch (error) {
    if (errorCodeOf(error) === 'EAGAIN') throw new DirectoryInUseError(directory);
    throw error;
  }
}

/**
 * Node cannot call `flock`, but a command can, on a file that it inherits. The lock belongs to the open file, which this process keeps when
 * the command has ended.
 */
async function lockOpenFile(fd: number, directory: string): Promise<void> {
  const causes: unknown[] = [];
  for (const [program, ...args] of LOCK_COMMANDS) {
    const command = spawn(program, args, {
      stdio: ['ignore', 'ignore', 'pipe', fd],
      env: { PATH: process.env['PATH'] },
    });
    let said = '';
    command.stderr?.on('data', (chunk: Buffer) => (said += chunk.toString()));
    let code: unknown;
    try {
      [code] = (await once(command, 'close')) as unknown[];
    } catch (error) {
      causes.push(error);
      continue;
    }
    if (code === 0) return;
    if (code === 1 && said === '') throw new DirectoryInUseError(directory);
    throw new LockUnsupportedError(`${program} failed: ${said.trim()}`);
  }
  throw new LockUnsupportedError('neither flock nor perl can be run; install one of them', { cause: causes[0] });
}
