import { type ChildProcess, execFile, execFileSync, type SpawnOptions } from 'node:child_process';
import { appendFileSync, readFileSync, readlinkSync } from 'node:fs';
import { connect } from 'node:net';
import { promisify } from 'node:util';
import { TestProcess } from '../../../harness/test-process.js';

export function childrenOf(pid: number): number[] {
  try {
    return readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').match(/\d+/g)?.map(Number) ?? [];
  } catch {
    return [];
  }
}

export const descendantsOf = (pid: number): number[] =>
  childrenOf(pid).flatMap((child) => [child, ...descendantsOf(child)]);

export function signalAll(pids: readonly number[], signal: NodeJS.Signals): void {
  for (const pid of pids) {
    try {
      process.kill(pid, signal);
    } catch {
      // The process has already ended.
    }
  }
}

/** Whether the port refuses connections. A killed server keeps its port until the kernel has scheduled it once more. */
export const isRefused = (port: number): Promise<boolean> =>
  new Promise((resolve) => {
    const socket = connect({ host: '127.0.0.1', port }, () => (socket.destroy(), resolve(false)));
    socket.on('error', (error: NodeJS.ErrnoException) => resolve(error.code === 'ECONNREFUSED'));
  });

export function nameOf(pid: number): string {
  try {
    return readFileSync(`/proc/${pid}/comm`, 'utf8').trim();
  } catch {
    return '';
  }
}

/** The process of a pid file and its descendants, if it still works in `directory`. */
export function treeOfPidFile(file: string, directory: string): number[] {
  try {
    const pid = Number.parseInt(readFileSync(file, 'utf8'), 10);
    return readlinkSync(`/proc/${pid}/cwd`).startsWith(directory) ? [pid, ...descendantsOf(pid)] : [];
  } catch {
    return [];
  }
}

/** Returns the user `postgres` if the tests run as root, because PostgreSQL refuses to run as root. */
export function databaseUser(): { readonly uid: number; readonly gid: number } | undefined {
  const id = (flag: string): number => Number(execFileSync('id', [flag, 'postgres'], { encoding: 'utf8' }));
  return process.getuid?.() === 0 ? { uid: id('-u'), gid: id('-g') } : undefined;
}

/** The command as the database's user runs it, with that user's groups. */
export const asDatabaseUser = (...command: string[]): string[] =>
  process.getuid?.() === 0 ? ['setpriv', '--reuid=postgres', '--regid=postgres', '--init-groups', ...command] : command;

/** Runs a command to its end. It must not block, because the cuttable paths run in this process. */
export async function run([program = '', ...args]: readonly string[], variables: object = {}): Promise<string> {
  const env = { PATH: process.env['PATH'], LANG: 'C.UTF-8', ...variables };
  return (await promisify(execFile)(program, args, { cwd: '/', env, timeout: 120_000 })).stdout;
}

/** A signal would skip the handlers of `exit`, which stop the servers and unmount their disks. */
export function cleanUpOnSignals(): void {
  for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => process.exit(1));
}

/** A process that can be started again. Its output goes to a file. */
export class Daemon {
  onOutput: ((text: string) => void) | undefined;
  #child: ChildProcess | undefined;

  constructor(
    public command: readonly string[],
    readonly log: string,
    readonly options: SpawnOptions = {},
  ) {}

  get pid(): number | undefined {
    return this.#child?.exitCode === null && this.#child.signalCode === null ? this.#child.pid : undefined;
  }

  /** Starts the process, unless it is running. */
  start(): void {
    if (this.pid !== undefined) return;
    const [program = '', ...args] = this.command;
    const onOutput = (text: string): void => {
      try {
        appendFileSync(this.log, text);
      } catch {
        // A watchdog may write after the directory is gone.
      }
      this.onOutput?.(text);
    };
    this.#child = new TestProcess(program, args, { ...this.options, onOutput }).child;
  }

  async stop(signal: NodeJS.Signals): Promise<void> {
    const child = this.#child;
    if (child === undefined || this.pid === undefined) return;
    const ended = new Promise((resolve) => child.once('exit', resolve));
    child.kill(signal);
    await ended;
  }
}
