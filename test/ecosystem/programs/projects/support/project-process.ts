/** A process of another project. A server only runs; a driver program also answers commands, one line each. */
import { TestProcess } from '../../../../harness/test-process.js';

const LOG_LENGTH_MAX = 6000;
const ANSWER_TIMEOUT_MS = 150_000;
const ANSWER = /^=(result|error) (.*)$/;

interface Question {
  readonly resolve: (result: unknown) => void;
  readonly reject: (cause: string) => void;
}

/** A started process. `kill` must be called. */
export class ProjectProcess {
  readonly #process: TestProcess;
  /** The open questions in the order of asking, which is also the order of the answers. */
  readonly #questions: Question[] = [];

  constructor(command: string, args: readonly string[]) {
    this.#process = new TestProcess(command, args, { stdio: 'pipe' });
    this.#process.onLine((line) => this.#hear(line));
    void this.#process.ended().then(() => {
      for (const question of this.#questions.splice(0)) question.reject('the program has exited');
    });
  }

  /** The end of its output, without the answers. */
  get log(): string {
    const lines = this.#process.output.split('\n').filter((line) => !ANSWER.test(line));
    return lines.join('\n').slice(-LOG_LENGTH_MAX);
  }

  /** Sends a command and returns its result. @throws if the command fails, or the program exits or hangs */
  ask<T = unknown>(command: string): Promise<T> {
    return new Promise((resolve, reject) => {
      const fail = (cause: string): void => reject(new Error(`${command}: ${cause}`));
      if (this.#process.end !== undefined) return fail('the program has exited');
      this.#questions.push({ resolve: (result) => resolve(result as T), reject: fail });
      // The question stays in the queue, where it takes a late answer.
      setTimeout(() => fail(`no answer within ${ANSWER_TIMEOUT_MS} ms`), ANSWER_TIMEOUT_MS).unref();
      this.#process.child.stdin?.write(`${command}\n`);
    });
  }

  /** `kill -9`. It is idempotent. */
  async kill(): Promise<void> {
    await this.#process.kill();
  }

  #hear(line: string): void {
    const [, kind, json] = ANSWER.exec(line) ?? [];
    if (json === undefined) return;
    if (kind === 'result') this.#questions.shift()?.resolve(JSON.parse(json));
    else this.#questions.shift()?.reject(json);
  }
}
