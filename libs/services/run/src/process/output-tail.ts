import { stripVTControlCharacters } from 'node:util';

const KEPT_LENGTH = 32_768;
/** A rejection holds 1,000 characters. */
const EXCERPT_LENGTH = 700;
const STACK_FRAME = /^\s+(?:at |\.\.\. \d+ (?:more|common frames))/;

/** The end of what a program has printed. */
export class OutputTail {
  #text = '';

  get text(): string {
    return this.#text;
  }

  add(text: string): void {
    this.#text += text;
    if (this.#text.length > 2 * KEPT_LENGTH) this.#text = this.#text.slice(-KEPT_LENGTH);
  }

  clear(): void {
    this.#text = '';
  }
}

/** The last whole lines as one line, without the stack frames that would crowd out the message. */
export function excerptOf(output: string): string {
  const lines = stripVTControlCharacters(output)
    .split('\n')
    .filter((line) => !STACK_FRAME.test(line))
    .map((line) => line.replaceAll(/[\p{Cc}\s]+/gu, ' ').trim())
    .filter((line) => /[\p{L}\d]/u.test(line));
  let excerpt = lines.pop()?.slice(0, EXCERPT_LENGTH) ?? '';
  for (const line of new Set(lines.reverse())) {
    if (line.length + excerpt.length > EXCERPT_LENGTH) break;
    excerpt = `${line} | ${excerpt}`;
  }
  return excerpt;
}

/** An error that ends with the program's own words, if it has printed any. */
export const withOutput = (reason: string, output: string): Error =>
  new Error([reason, excerptOf(output)].filter((part) => part !== '').join(': '));
