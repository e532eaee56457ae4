import { chownSync, existsSync, mkdirSync } from 'node:fs';
import { type Account, asUser } from './account.js';
import { runTool } from './run-tool.js';

/** The server's user can choose any path, so root creates only what a service manager would: one directory directly below `/run`. */
const TOP_DIRECTORY = /^(?:\/var)?\/run\/[\w-]+(?=\/|$)/;

/** Whether the directory is missing and below `/run`, which a reboot empties. */
export const isLostInReboot = (directory: string): boolean => TOP_DIRECTORY.test(directory) && !existsSync(directory);

/** Creates a directory for a server's socket or pid file, as the distribution's unit would. */
export async function createRuntimeDirectory(owner: Account | undefined, directory: string): Promise<void> {
  const top = TOP_DIRECTORY.exec(directory)?.[0];
  if (owner !== undefined && top !== undefined && !existsSync(top)) {
    mkdirSync(top, { mode: 0o755 });
    chownSync(top, owner.uid, owner.gid);
  }
  await runTool(asUser(owner, { program: 'mkdir', args: ['-p', directory], cwd: '/' }));
}
