/** Creates the directories that a distribution's start script would create. They are below `/run`, which a reboot empties. */
import { existsSync } from 'node:fs';
import { dirname, isAbsolute } from 'node:path';
import { createRuntimeDirectory } from '../../../tools/runtime-directory.js';
import type { DataDirectory } from '../data/data-directory.js';

/** Later versions keep their statistics in shared memory. */
const STATISTICS_FILES_VERSION_MAX = 14;

/** A directory that cannot be created is left to the server, whose own error names it. The socket's directory is created when a start fails for it. */
export async function createRuntimeDirectories(data: DataDirectory, signal: AbortSignal): Promise<void> {
  const directories = [
    dirname(await data.configured('external_pid_file', signal)),
    ...(data.version <= STATISTICS_FILES_VERSION_MAX ? [await data.configured('stats_temp_directory', signal)] : []),
  ];
  for (const directory of directories)
    if (isAbsolute(directory) && !existsSync(directory))
      await createRuntimeDirectory(data.owner, directory).catch(() => undefined);
}
