/** A process of another project. A server only runs; a driver program also answers commands, one line each. */
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';

const LOG_LENGTH_MAX = 6000;
const ANSWER_TIMEOUT_MS = 150_000;
const ANSWER = /^=(result|error) (.*)$/;

interface Question {
  readonly resolve: (result: unknown) => void;
  readonly reject: (cause: string) => void;
}

/** A test process that dies before it stops them must not leave them behind. */
const running = new Set<ChildProcessWithoutNullStreams>();
process.once('exit', () => {
  for (const child of running) child.kill('SIGKILL');
});

/** A started process. `kill` must be called. */
export class ProjectProcess {
  readonly #child: ChildProcessWithoutNullStreams;
  readonly #ended: Promise<void>;
  /** In the order of asking, which is the order of the answers. */
  readonly #questions: Question[] = [];
  #log = '';

  constructor(command: string, args: readonly string[]) {
    const child = spawn(command, args);
    this.#child = child;
    running.add(child);
    child.on('error', (error) => this.#record(String(error)));
    child.stdin.on('error', () => undefined);
    createInterface(child.stderr).on('line', (line) => this.#record(line));
    createInterface(child.stdout).on('line', (line) => this.#hear(line));
    this.#ended = new Promise((resolve) => {
      child.once('close', () => {
        running.delete(child);
        for (const question of this.#questions.splice(0)) question.reject('the program has exited');
        resolve();
      });
    });
  }

  /** The end of its output, without the answers. */
  get log(): string {
    return this.#log;
  }

  /** Sends a command and returns its result. @throws if the command fails, or the program exits or hangs */
  ask<T = unknown>(command: string): Promise<T> {
    return new Promise((resolve, reject) => {
      const fail = (cause: string): void => reject(new Error(`${command}: ${cause}\n${this.#log}`));
      if (!running.has(this.#child)) return fail('the program has exited');
      this.#questions.push({ resolve: (result) => resolve(result as T), reject: fail });
      // The question stays in the queue, where it takes a late answer.
      setTimeout(() => fail(`no answer within ${ANSWER_TIMEOUT_MS} ms`), ANSWER_TIMEOUT_MS).unref();
      this.#child.stdin.write(`${command}\n`);
    });
  }

  /** `kill -9`. It is idempotent. */
  async kill(): Promise<void> {
    this.#child.kill('SIGKILL');
    await this.#ended;
  }

  #hear(line: string): void {
    const [, kind, json] = ANSWER.exec(line) ?? [];
    if (json === undefined) this.#record(line);
    else if (kind === 'result') this.#questions.shift()?.resolve(JSON.parse(json));
    else this.#questions.shift()?.reject(json);
  }

  #record(line: string): void {
    this.#log = `${this.#log}${line}\n`.slice(-LOG_LENGTH_MAX);
  }
}
