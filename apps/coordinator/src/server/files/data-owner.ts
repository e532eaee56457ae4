import { closeSync, existsSync, fstatSync, openSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { SESSION_ID_FILE } from '../sessions/session-passwords.js';
import { StartFailedError } from '../start-failure.js';

/**
 * Keeps root from starting on the data of another user's server, which could not read the files that root leaves. The owner of the directory
 * proves nothing, because a container may always run as root on a volume of another user. A file that every start replaces shows who ran last.
 * @throws StartFailedError
 */
export function refuseDataOfOtherUser(dataDirectory: string): void {
  const file = join(dataDirectory, 'corral', SESSION_ID_FILE);
  if (process.geteuid?.() !== 0 || !existsSync(file)) return;
  const { uid } = statSync(file);
  if (uid === 0 || uid === findOwnerOfNewFile(`${file}.${process.pid}`)) return;
  throw new StartFailedError(
    `${dataDirectory} is the data of the user with id ${uid}, who could not start again after root; start as that user, or give the data to root with "chown -R root ${dataDirectory}"`,
  );
}

/** Some file systems, such as NFS and the shared folders of Docker Desktop, show another owner for what root has written. */
function findOwnerOfNewFile(path: string): number {
  const descriptor = openSync(path, 'w');
  try {
    return fstatSync(descriptor).uid;
  } finally {
    closeSync(descriptor);
    rmSync(path);
  }
}
