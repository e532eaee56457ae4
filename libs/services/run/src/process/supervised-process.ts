import { type ChildProcess, spawn, type StdioOptions } from 'node:child_process';
import { closeSync } from 'node:fs';
import { Socket } from 'node:net';
import { constants } from 'node:os';
import type { Readable } from 'node:stream';
import { finished } from 'node:stream/promises';
import { StringDecoder } from 'node:string_decoder';
import { setTimeout as delay } from 'node:timers/promises';
import { openPipe } from './output-files.js';
import { OutputTail } from './output-tail.js';
import { ProcessTree } from './process-tree.js';

const POLL_MS = 25;
const SAME_SIGNAL_MS = 100;
/** A process in an uninterruptible system call outlasts SIGKILL. */
const KILL_MS_MAX = 2000;

export interface ProcessOptions {
  readonly env?: NodeJS.ProcessEnv | undefined;
  /** Keeps it in the supervisor's process group, and so on its terminal. Otherwise it leads a group. */
  readonly sharesTerminal: boolean;
  /** Keeps the end of its output. A terminal stays its standard output. */
  readonly keepsOutput?: boolean | undefined;
  /** Sends it SIGTERM if the supervisor is killed. */
  readonly endsWithSupervisor?: boolean | undefined;
}

export interface ProcessExit {
  /** As a shell reports it: 126 and 127 if it could not be started, and 128 plus the number of a signal. */
  readonly code: number;
  /** `nginx exited with code 1` */
  readonly description: string;
  readonly hasStarted: boolean;
}

/** A child process with the supervisor's standard streams, and the processes that it starts. */
export class SupervisedProcess {
  readonly pid: number | undefined;
  /** Never rejects. */
  readonly exited: Promise<ProcessExit>;
  readonly output = new OutputTail();
  readonly #child: ChildProcess | undefined;
  readonly #tree: ProcessTree | undefined;
  readonly #taps: readonly (OutputTap | undefined)[];
  readonly #watchdog: ChildProcess | undefined;
  #exit: ProcessExit | undefined;
  #stopped: Promise<ProcessExit> | undefined;

  constructor([program = '', ...args]: readonly string[], options: ProcessOptions) {
    const { endsWithSupervisor, env, keepsOutput, sharesTerminal } = options;
    // Opening these makes a shared pipe non-blocking, which few programs expect. The spawn undoes that, so it must come later.
    const { stderr, stdout } = process;
    const out = keepsOutput && !stdout.isTTY ? new OutputTap(stdout, this.output) : undefined;
    const err = keepsOutput ? new OutputTap(stderr, this.output) : undefined;
    let exited: Promise<ProcessExit>;
    try {
      const stdio: StdioOptions = ['inherit', out?.stdio ?? 'inherit', err?.stdio ?? 'inherit'];
      this.#child = spawn(program, args, { env, stdio, detached: !sharesTerminal });
      exited = exitOf(program, this.#child);
    } catch (error) {
      exited = Promise.resolve(notStarted(program, error as Error));
    }
    out?.start(this.#child?.stdout);
    err?.start(this.#child?.stderr);
    this.#taps = [out, err];
    this.exited = exited.then((exit) => (this.#exit = exit));
    this.pid = this.#child?.pid;
    if (this.pid === undefined) return;
    this.#tree = new ProcessTree(this.pid, !sharesTerminal);
    if (endsWithSupervisor) this.#watchdog = startWatchdog(sharesTerminal ? this.pid : -this.pid);
  }

  /** Set once it has exited. */
  get exit(): ProcessExit | undefined {
    return this.#exit;
  }

  /** Whether it or a process that it has started still runs. */
  get isAnyAlive(): boolean {
    return this.#tree?.isAlive === true;
  }

  /** The ids of the processes that `noteProcesses` has seen and that still run, and of their descendants. */
  get survivors(): readonly number[] {
    return this.#tree?.survivors ?? [];
  }

  observeProcesses(): void {
    this.#tree?.observe();
  }

  noteProcesses(): void {
    this.#tree?.note();
  }

  /** Signals the process alone: its workers may give the signal another meaning. */
  signal(signal: NodeJS.Signals): void {
    if (this.pid !== undefined) this.#child?.kill(signal);
  }

  signalAll(signal: NodeJS.Signals): void {
    this.#tree?.signal(signal);
  }

  /** Signals the process, and then sends SIGTERM to what it leaves behind. At the timeout all get SIGKILL. It is idempotent. */
  stop(signal: NodeJS.Signals, timeoutMs: number): Promise<ProcessExit> {
    return (this.#stopped ??= this.#stop(signal, timeoutMs));
  }

  async #stop(signal: NodeJS.Signals, timeoutMs: number): Promise<ProcessExit> {
    const killer = setTimeout(() => this.signalAll('SIGKILL'), timeoutMs);
    const giveUpAtMs = performance.now() + timeoutMs + KILL_MS_MAX;
    this.#tree?.scan();
    // systemd and pm2 may signal every process of a service. The watchdog then dies of that signal, which shows that the program has got
    // it too. A second one would end many programs in their cleanup.
    if (this.#watchdog !== undefined) await Promise.race([this.exited, delay(SAME_SIGNAL_MS)]);
    if (this.#watchdog?.signalCode !== signal) this.signal(signal);
    const exit = await this.exited;
    this.signalAll('SIGTERM');
    while (this.isAnyAlive && performance.now() < giveUpAtMs) await delay(POLL_MS);
    clearTimeout(killer);
    if (this.#watchdog?.pid !== undefined) this.#watchdog.kill('SIGKILL');
    for (const tap of this.#taps) await tap?.close();
    return exit;
  }
}

export function exitOf(program: string, child: ChildProcess): Promise<ProcessExit> {
  return new Promise((resolve) => {
    child.on('error', (error) => {
      if (child.pid === undefined) resolve(notStarted(program, error));
    });
    child.once('exit', (code, signal) =>
      resolve({
        code: code ?? 128 + constants.signals[signal!],
        description: code === null ? `${program} was ended by ${signal}` : `${program} exited with code ${code}`,
        hasStarted: true,
      }),
    );
  });
}

function notStarted(program: string, error: NodeJS.ErrnoException): ProcessExit {
  const isAbsent = error.code === 'ENOENT';
  const description = `failed to start ${program}: ${isAbsent ? 'no such command' : error.message}`;
  return { code: isAbsent ? 127 : 126, description, hasStarted: false };
}

/** A shell that waits for the end of a pipe from this process. It takes a fortieth of the memory of another Node.js. */
function startWatchdog(target: number): ChildProcess {
  const script = 'read -r _; kill -s TERM -- "$1"';
  // The watchdog's name must not match `pkill -f corral`, which would pass for a signal to the program.
  const watchdog = spawn('/bin/sh', ['-c', script, 'watchdog', String(target)], {
    env: {},
    stdio: ['pipe', 'ignore', 'ignore'],
    detached: true,
  });
  // An image without a shell ends all its processes together anyway.
  return watchdog.on('error', () => undefined);
}

/** Bounds the wait for a daemon that has inherited the pipe. */
const FLUSH_MS_MAX = 1000;

/** Passes one output stream of a child on unchanged, and keeps its end. */
class OutputTap {
  readonly #pipe = openPipe();
  readonly #target: NodeJS.WriteStream;
  readonly #tail: OutputTail;
  #source: Readable | undefined;

  constructor(target: NodeJS.WriteStream, tail: OutputTail) {
    this.#target = target;
    this.#tail = tail;
  }

  /** For the `stdio` of the child. */
  get stdio(): number | 'pipe' {
    return this.#pipe?.writeEnd ?? 'pipe';
  }

  /** Call it after the spawn, with the child's stream if it has one. */
  start(stream: Readable | null | undefined): void {
    if (this.#pipe !== undefined) closeSync(this.#pipe.writeEnd);
    this.#source = this.#pipe ? new Socket({ fd: this.#pipe.readEnd, writable: false }) : (stream ?? undefined);
    const decoder = new StringDecoder();
    this.#source?.on('data', (chunk: Buffer) => this.#tail.add(decoder.write(chunk)));
    this.#source?.on('error', () => undefined).pipe(this.#target, { end: false });
  }

  /** Passes on what an exited child has left in the pipe, however slow the reader is, and closes the pipe. */
  async close(): Promise<void> {
    const source = this.#source;
    if (source === undefined) return;
    source.unpipe(this.#target);
    source.on('data', (chunk: Buffer) => this.#target.write(chunk)).resume();
    await finished(source, { signal: AbortSignal.timeout(FLUSH_MS_MAX) }).catch(() => undefined);
    source.destroy();
  }
}
