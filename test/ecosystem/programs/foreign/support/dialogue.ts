/** A foreign program that does what it is told, a line each, and answers in lines. */
import { TestProcess } from '../../../../harness/test-process.js';
import type { ProgramCommand } from './scripted-program.js';

/** Talks with the program over its input and output. */
export class Dialogue {
  readonly #process: TestProcess;
  readonly #lines: string[] = [];
  readonly #readers = new Set<() => void>();

  constructor({ command, arguments: args }: ProgramCommand) {
    this.#process = new TestProcess(command, args, { stdio: 'pipe' });
    this.#process.onLine((line) => {
      this.#lines.push(line);
      this.#tell();
    });
    void this.#process.ended().then(() => {
      this.#tell();
    });
  }

  /** Tells the program to do something. */
  say(line: string): void {
    this.#process.child.stdin!.write(`${line}\n`);
  }

  /** Waits for a line, that may have come already, and takes out all lines up to it. @throws when the program ends without it */
  async hear(wanted: string): Promise<string> {
    for (;;) {
      const at = this.#lines.indexOf(wanted);
      if (at >= 0) return this.#lines.splice(0, at + 1)[at]!;
      if (this.#process.end !== undefined) {
        throw new Error(`the program ended without "${wanted}": ${this.#lines.join('\n')}\n${this.#process.stderr}`);
      }
      await new Promise<void>((resolve) => this.#readers.add(resolve));
    }
  }

  /** Says one line and waits for another. */
  async ask(line: string, wanted: string): Promise<string> {
    this.say(line);
    return this.hear(wanted);
  }

  /** The output that `hear` has not consumed, for the messages of failed tests. */
  get unheard(): string {
    return [...this.#lines, this.#process.stderr].join('\n');
  }

  /** Closes the program's input, which makes it exit. */
  async end(): Promise<void> {
    this.#process.child.stdin!.end();
    await this.#process.ended();
  }

  #tell(): void {
    for (const reader of [...this.#readers]) reader();
    this.#readers.clear();
  }
}
