/** The one place where tests and benchmarks start long-running processes. */
import { type ChildProcess, spawn, type SpawnOptions } from 'node:child_process';
import { EventEmitter, once } from 'node:events';
import { basename } from 'node:path';
import { createInterface } from 'node:readline';
import { StringDecoder } from 'node:string_decoder';
import { atTestExit, logOnFailure } from './spec-hooks.js';

const OUTPUT_TIMEOUT_MS = 100_000;

/** How a process ended. Both fields are null if it could not be started. */
export interface ProcessEnd {
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
}

/** The options of `spawn`. By default, the input is closed and both outputs are collected. */
export interface TestProcessOptions extends SpawnOptions {
  /** Variables added to the inherited environment. `env` replaces that environment instead. */
  readonly environment?: NodeJS.ProcessEnv | undefined;
  /** Receives both outputs as they arrive. */
  readonly onOutput?: (text: string) => void;
}

const running = new Set<ChildProcess>();
atTestExit(() => {
  for (const child of running) child.kill('SIGKILL');
});

/** The environment of this process without NODE_OPTIONS: the test runner's flags are not for programs under test. */
export function inheritedEnvironment(): NodeJS.ProcessEnv {
  const { NODE_OPTIONS: _ofTestRunner, ...environment } = process.env;
  return environment;
}

/**
 * A child process and its output. The output is printed when a test fails, and the process is killed when the spec file ends.
 *
 * @example
 * const server = new TestProcess('node', ['server.js', '--port=0']);
 * const [, port] = await server.untilOutput(/listening on (\d+)/);
 * await server.stop();
 */
export class TestProcess {
  readonly child: ChildProcess;
  /** The command line, without directories. */
  readonly title: string;
  /** The lines of standard output. */
  readonly lines: string[] = [];
  readonly #ended: Promise<ProcessEnd>;
  readonly #changes = new EventEmitter().setMaxListeners(0);
  readonly #printed = { output: '', stdout: '', stderr: '' };
  #end: ProcessEnd | undefined;

  constructor(command: string, args: readonly string[] = [], options: TestProcessOptions = {}) {
    const { env = inheritedEnvironment(), environment, onOutput, ...spawnOptions } = options;
    const child = spawn(command, args, {
      stdio: ['ignore', 'pipe', 'pipe'],
      ...spawnOptions,
      env: { ...env, ...environment },
    });
    this.child = child;
    this.title = `${[command, ...args].map((word) => basename(word)).join(' ')} (pid ${child.pid})`;
    const record = (stream: 'stdout' | 'stderr', text: string): void => {
      this.#printed[stream] += text;
      this.#printed.output += text;
      onOutput?.(text);
      this.#changes.emit('change');
    };
    this.onLine((line) => this.lines.push(line));
    for (const stream of ['stdout', 'stderr'] as const) {
      const decoder = new StringDecoder();
      child[stream]?.on('data', (chunk: Buffer) => record(stream, decoder.write(chunk)));
    }
    // A process that has exited reads no input; its exit code and output say why.
    child.stdin?.on('error', () => undefined);
    child.on('error', (error) => record('stderr', `${String(error)}\n`));
    this.#ended = new Promise((resolve) => {
      child.once('close', (code, signal) => {
        running.delete(child);
        this.#end = { code: child.pid === undefined ? null : code, signal };
        resolve(this.#end);
        this.#changes.emit('change');
      });
    });
    running.add(child);
    logOnFailure(this);
  }

  /** @throws if the process could not be started, since a signal to process 0 would reach the test runner */
  get pid(): number {
    if (this.child.pid === undefined) throw new Error(`failed to start ${this.title}: ${this.output}`);
    return this.child.pid;
  }

  /** Standard output and standard error, in the order of arrival. */
  get output(): string {
    return this.#printed.output;
  }

  get stdout(): string {
    return this.#printed.stdout;
  }

  get stderr(): string {
    return this.#printed.stderr;
  }

  /** Set once the process has exited and its output is complete. */
  get end(): ProcessEnd | undefined {
    return this.#end;
  }

  /** Undefined while the process runs, and if a signal ended it. */
  get exitCode(): number | undefined {
    return this.child.exitCode ?? undefined;
  }

  /** Calls `listener` with each further line of standard output. */
  onLine(listener: (line: string) => void): void {
    if (this.child.stdout !== null) createInterface(this.child.stdout).on('line', listener);
  }

  /** Waits until the output matches. @throws with the output, if the process ends first or the time runs out */
  async untilOutput(pattern: RegExp, timeoutMs = OUTPUT_TIMEOUT_MS): Promise<RegExpExecArray> {
    const deadline = AbortSignal.timeout(timeoutMs);
    for (;;) {
      const match = pattern.exec(this.output);
      if (match !== null) return match;
      if (this.#end !== undefined) throw new Error(`the process ended without ${String(pattern)}:\n${this.output}`);
      await once(this.#changes, 'change', { signal: deadline }).catch((cause: unknown) => {
        throw new Error(`not printed in time: ${String(pattern)}:\n${this.output}`, { cause });
      });
    }
  }

  /** Waits until the process has exited and its output is complete. With `killAfterMs`, kills it after that time. */
  async ended(killAfterMs?: number): Promise<ProcessEnd> {
    const timer = killAfterMs === undefined ? undefined : setTimeout(() => this.signal('SIGKILL'), killAfterMs);
    return this.#ended.finally(() => clearTimeout(timer));
  }

  /** Sends a signal, such as SIGSTOP, without waiting. Does nothing after the exit. */
  signal(signal: NodeJS.Signals): void {
    if (this.child.pid !== undefined) this.child.kill(signal);
  }

  /** Sends a signal and waits for the end. It is idempotent. */
  async stop(signal: NodeJS.Signals = 'SIGTERM'): Promise<ProcessEnd> {
    this.signal(signal);
    return this.#ended;
  }

  /** `kill -9`. */
  async kill(): Promise<ProcessEnd> {
    return this.stop('SIGKILL');
  }
}
