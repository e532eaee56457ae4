/** A program of the build under test: started as a user starts it, killed as brutally as the test likes. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { repositoryRoot } from './repository.js';

/** A test process that dies before it stops them must not leave them behind. */
const running = new Set<ChildProcess>();
process.once('exit', () => {
  for (const child of running) child.kill('SIGKILL');
});

/** A process, and all that it has printed. */
export class RunningProgram {
  /** What it has printed to standard output; a line of its own for each. */
  readonly lines: string[] = [];
  readonly #child: ChildProcess;
  readonly #ended: Promise<unknown>;
  #output = '';

  /** `file` is a path from the root of the repository, such as `apps/cli/bin/corral.js`. */
  constructor(file: string, args: readonly string[], environment: Readonly<Record<string, string>> = {}) {
    // Jest's own flags are not for programs under test.
    const { NODE_OPTIONS: _ignored, ...inherited } = process.env;
    const child = spawn(process.execPath, [join(repositoryRoot(), file), ...args], {
      env: { ...inherited, NO_COLOR: '1', ...environment },
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    running.add(child);
    for (const stream of [child.stdout, child.stderr]) {
      stream.setEncoding('utf8').on('data', (text: string) => (this.#output += text));
    }
    createInterface(child.stdout).on('line', (line) => this.lines.push(line));
    this.#child = child;
    this.#ended = once(child, 'close').finally(() => running.delete(child));
  }

  get pid(): number {
    return this.#child.pid ?? 0;
  }

  /** All that it has printed, errors included. */
  get output(): string {
    return this.#output;
  }

  /** The exit code; `undefined` while it runs, and after a signal has ended it. */
  get exitCode(): number | undefined {
    return this.#child.exitCode ?? undefined;
  }

  /** Sends a signal, such as SIGSTOP, without waiting. */
  signal(signal: NodeJS.Signals): void {
    this.#child.kill(signal);
  }

  /** Sends a signal, unless it has ended, and waits for the end. */
  async stop(signal: NodeJS.Signals = 'SIGTERM'): Promise<void> {
    if (running.has(this.#child)) this.#child.kill(signal);
    await this.#ended;
  }

  /** Resolves when it ends by itself. */
  async ended(): Promise<void> {
    await this.#ended;
  }
}
