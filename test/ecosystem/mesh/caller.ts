import { TestProcess } from '../../harness/test-process.js';
import { until } from '../../harness/until.js';

/** A program that calls the service all the time. */
export class Caller {
  readonly answers: string[];
  readonly #process: TestProcess;

  constructor(command: string, commandLine: readonly string[], environment: Readonly<Record<string, string>> = {}) {
    this.#process = new TestProcess(command, commandLine, { environment });
    this.answers = this.#process.lines;
  }

  /** Its standard error. */
  get errors(): string {
    return this.#process.stderr;
  }

  get failures(): readonly string[] {
    return this.answers.filter((answer) => answer.startsWith('failed'));
  }

  /** Waits for so many answers from now on, and returns them. */
  async next(count: number): Promise<readonly string[]> {
    const from = this.answers.length;
    const what = `${count} answers more than ${from}`;
    await until(
      what,
      async () => this.answers.length,
      (length) => length >= from + count,
    );
    return this.answers.slice(from);
  }

  /** Waits until one of the latest answers is as wished. */
  async sees(what: string, fits: (latest: readonly string[]) => boolean): Promise<void> {
    await until(what, async () => this.answers.slice(-30), fits);
  }

  async stop(): Promise<void> {
    await this.#process.kill();
  }
}
