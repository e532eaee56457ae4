import { setImmediate } from 'node:timers/promises';
import type { DocumentFormat } from '../documents.js';

/** So many characters take up to about 25 ms to parse. */
const INLINE_CHARACTERS_MAX = { yaml: 8_192, properties: 32_768, json: 131_072, text: 4_194_304 };
const VALUES_PER_TURN = 1000;

/** The work of parsing a document once. 1 is what the event loop may do in one turn. */
export const workOf = (format: DocumentFormat, content: string): number =>
  content.length / INLINE_CHARACTERS_MAX[format];

/** Resolves after timers and I/O have run. One `setImmediate` from an I/O callback would continue before either. */
export async function nextTurn(): Promise<void> {
  await setImmediate();
  await setImmediate();
}

/** Lets the event loop turn between many small pieces of work. It counts work instead of time, so that runs are reproducible. */
export class Pace {
  #work = 0;

  /** Call it before each piece. */
  async before(work: number): Promise<void> {
    if (this.#work > 0 && this.#work + work > 1) {
      this.#work = 0;
      await nextTurn();
    }
    this.#work += work;
  }

  /** Calls `visit` for each value of a document, which may have tens of thousands. */
  async forEach<T>(values: Iterable<T>, visit: (value: T) => void): Promise<void> {
    let count = 0;
    for (const value of values) {
      if ((count += 1) % VALUES_PER_TURN === 0) await this.before(1);
      visit(value);
    }
  }
}
