import { accessSync, chmodSync, constants, existsSync, mkdirSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import { describeError, errorCodeOf } from '@corral/primitives';
import type { CoordinatorConfig } from '../../configuration/coordinator-config.js';
import type { Logger } from '@corral/primitives';
import { DirectoryLock, LockUnsupportedError } from './directory-lock.js';
import { StartFailedError } from '../start-failure.js';
import { type StorageLayout, storageLayoutOf } from './storage-layout.js';

/** The member's own directories, there and writable, and the lock on them. */
export interface PreparedDirectories {
  readonly layout: StorageLayout;
  /** One for each directory; none where the file system cannot lock. */
  readonly locks: readonly DirectoryLock[];
}

/** Makes the directories and takes the lock. @throws StartFailedError, DirectoryInUseError, or what the file system says. */
export async function prepareDirectories(config: CoordinatorConfig, log: Logger): Promise<PreparedDirectories> {
  const layout = storageLayoutOf(config);
  for (const directory of [config.dataDirectory, config.logDirectory]) requireIfNotCreated(config, directory);
  makeUsable('dataDir', config.dataDirectory, layout.homeDirectory);
  makeUsable('dataLogDir', config.logDirectory, layout.logDirectory);
  const own = new Set([layout.homeDirectory, dirname(layout.logDirectory)]);
  for (const directory of own) closeToOthers(directory, log);
  return { layout, locks: await takeLocks(own, log) };
}

/** Makes a directory of ours in the one that the configuration names. @throws StartFailedError that names the latter, as its file does */
function makeUsable(key: string, configured: string, own: string): void {
  try {
    mkdirSync(own, { recursive: true, mode: 0o700 });
    accessSync(own, constants.R_OK | constants.W_OK | constants.X_OK);
  } catch (error) {
    throw explained(error, `${key} ${configured}`, configured, own);
  }
}

/** Checks what `prepareDirectories` requires of one directory, and writes nothing. @throws StartFailedError, or what the file system says */
export function checkDirectory(config: CoordinatorConfig, configured: string, own: string): void {
  requireIfNotCreated(config, configured);
  const nearest = pathsTo(own).findLast((path) => existsSync(path)) ?? own;
  try {
    // The trailing slash makes a file fail.
    accessSync(`${nearest}/`, constants.W_OK | constants.X_OK | (nearest === own ? constants.R_OK : 0));
  } catch (error) {
    throw explained(error, configured, configured, own);
  }
}

function requireIfNotCreated({ directoriesCreated }: CoordinatorConfig, directory: string): void {
  if (directoriesCreated || existsSync(directory)) return;
  throw new StartFailedError(`${directory} does not exist, and the configuration says not to create it`);
}

function explained(error: unknown, place: string, configured: string, own: string): unknown {
  const file = pathsTo(own).find((path) => isFile(path));
  if (file !== undefined) {
    const sentence = file === configured ? 'is not a directory' : `cannot be used: ${file} is not a directory`;
    return new StartFailedError(`${place} ${sentence}`, { cause: error });
  }
  if (!NOT_ALLOWED.has(errorCodeOf(error) ?? '')) return error;
  return new StartFailedError(`${place} is not one that this user may read and write`, { cause: error });
}

/** The files in it may be from a version that let other users of this machine read them. */
function closeToOthers(directory: string, log: Logger): void {
  try {
    chmodSync(directory, 0o700);
  } catch (error) {
    log('warn', 'cannot close the directory to other users', { directory, cause: describeError(error) });
  }
}

const NOT_ALLOWED: ReadonlySet<string> = new Set(['EACCES', 'EPERM']);

/** The path, and every directory above it, from the root on. */
function pathsTo(path: string): string[] {
  return dirname(path) === path ? [path] : [...pathsTo(dirname(path)), path];
}

function isFile(path: string): boolean {
  try {
    return !statSync(path).isDirectory();
  } catch {
    return false;
  }
}

async function takeLocks(directories: ReadonlySet<string>, log: Logger): Promise<DirectoryLock[]> {
  const locks: DirectoryLock[] = [];
  for (const directory of directories) {
    try {
      locks.push(await DirectoryLock.take(directory));
    } catch (error) {
      if (!(error instanceof LockUnsupportedError)) {
        for (const lock of locks) lock.release();
        throw error;
      }
      log('warn', 'the file system cannot lock this directory; take care that only one server uses it', { directory });
    }
  }
  return locks;
}
