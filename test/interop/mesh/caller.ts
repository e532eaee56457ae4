import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { until } from '../../harness/until.js';

/** A program that calls the service all the time. */
export class Caller {
  readonly answers: string[] = [];
  readonly #child: ChildProcess;
  #errors = '';

  constructor(command: string, commandLine: readonly string[], environment: Readonly<Record<string, string>> = {}) {
    const { NODE_OPTIONS: _ignored, ...inherited } = process.env;
    this.#child = spawn(command, commandLine, {
      env: { ...inherited, ...environment },
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    let rest = '';
    this.#child.stdout?.setEncoding('utf8').on('data', (text: string) => {
      const lines = (rest + text).split('\n');
      rest = lines.pop() ?? '';
      this.answers.push(...lines);
    });
    this.#child.stderr?.setEncoding('utf8').on('data', (text: string) => (this.#errors += text));
  }

  /** Its standard error. */
  get errors(): string {
    return this.#errors;
  }

  get failures(): readonly string[] {
    return this.answers.filter((answer) => answer.startsWith('failed'));
  }

  /** Waits for so many answers from now on, and returns them. */
  async next(count: number): Promise<readonly string[]> {
    const from = this.answers.length;
    const what = `${count} answers more than ${from}; ${this.#errors.slice(-2_000)}`;
    await until(
      what,
      async () => this.answers.length,
      (length) => length >= from + count,
    );
    return this.answers.slice(from);
  }

  /** Waits until one of the latest answers is as wished. */
  async sees(what: string, fits: (latest: readonly string[]) => boolean): Promise<void> {
    await until(`${what}; ${this.#errors.slice(-2_000)}`, async () => this.answers.slice(-30), fits);
  }

  async stop(): Promise<void> {
    if (this.#child.exitCode !== null || this.#child.signalCode !== null) return;
    const ended = once(this.#child, 'close');
    this.#child.kill('SIGKILL');
    await ended;
  }
}
