import { existsSync } from 'node:fs';
import { dirname } from 'node:path';
import { isRunning } from '../../../tools/processes.js';
import { runTool } from '../../../tools/run-tool.js';
import { createRuntimeDirectory } from '../../../tools/runtime-directory.js';
import type { DataDirectory } from '../data/data-directory.js';

/**
 * Repairs what keeps a server from creating its Unix socket after a reboot or a crash: a missing directory, or a lock file that names a process which
 * is no server. Resolves with whether another start is worthwhile.
 */
export async function freeSocket(data: DataDirectory, failure: string): Promise<boolean> {
  const lock = /(\/[^"\s]*\/\.s\.PGSQL\.\d+\.lock)/.exec(failure)?.[1];
  if (lock === undefined) return false;
  const directory = dirname(lock);
  try {
    if (existsSync(directory)) {
      const pid = Number.parseInt(await runTool(data.asOwner('head', '-n', '1', lock)), 10);
      if (isRunning(pid, /^post(gres|master)/)) return false;
      await runTool(data.asOwner('rm', lock));
    } else await createRuntimeDirectory(data.owner, directory);
    return true;
  } catch {
    return false;
  }
}
