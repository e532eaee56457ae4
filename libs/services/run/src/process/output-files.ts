/**
 * Descriptors for the output of a child. The pipes of Node.js are sockets, on which a program cannot open `/dev/stderr`, as
 * nginx does. Both functions return `undefined` if the system has no writable temporary directory.
 */
import { execFileSync } from 'node:child_process';
import { constants, mkdtempSync, openSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

export interface Pipe {
  readonly readEnd: number;
  readonly writeEnd: number;
}

export const openPipe = (): Pipe | undefined =>
  withScratchPath((path) => {
    execFileSync('mkfifo', [path], { stdio: 'ignore' });
    const readEnd = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
    return { readEnd, writeEnd: openSync(path, constants.O_WRONLY) };
  });

/** A file without a name. */
export const openScratchFile = (): number | undefined => withScratchPath((path) => openSync(path, 'a+', 0o600));

function withScratchPath<T>(open: (path: string) => T): T | undefined {
  let directory: string | undefined;
  try {
    directory = mkdtempSync(join(tmpdir(), 'corral-'));
    return open(join(directory, 'output'));
  } catch {
    return undefined;
  } finally {
    if (directory !== undefined) rmSync(directory, { recursive: true, force: true });
  }
}
