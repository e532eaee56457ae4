/** Creates the directories that a distribution's start script would create. They are below `/run`, which a reboot empties. */
import { chownSync, existsSync, mkdirSync } from 'node:fs';
import { dirname, isAbsolute } from 'node:path';
import { runTool } from '../../tools/run-tool.js';
import type { DataDirectory } from './data-directory.js';

/** The server's user can choose any path, so root creates only what a service manager would: one directory directly below `/run`. */
const TOP_DIRECTORY = /^(?:\/var)?\/run\/[\w-]+(?=\/|$)/;
/** Later versions keep their statistics in shared memory. */
const STATISTICS_FILES_VERSION_MAX = 14;

export async function createRuntimeDirectory(data: DataDirectory, directory: string): Promise<void> {
  const top = TOP_DIRECTORY.exec(directory)?.[0];
  if (data.owner !== undefined && top !== undefined && !existsSync(top)) {
    mkdirSync(top, { mode: 0o755 });
    chownSync(top, data.owner.uid, data.owner.gid);
  }
  await runTool(data.asOwner('mkdir', '-p', directory));
}

/** A directory that cannot be created is left to the server, whose own error names it. The socket's directory is created when a start fails for it. */
export async function createRuntimeDirectories(data: DataDirectory, signal: AbortSignal): Promise<void> {
  const directories = [
    dirname(await data.configured('external_pid_file', signal)),
    ...(data.version <= STATISTICS_FILES_VERSION_MAX ? [await data.configured('stats_temp_directory', signal)] : []),
  ];
  for (const directory of directories)
    if (isAbsolute(directory) && !existsSync(directory))
      await createRuntimeDirectory(data, directory).catch(() => undefined);
}
