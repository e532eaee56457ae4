/** Reads the text form that Java calls "properties", which is the form of zoo.cfg. */
import { readPropertyLines } from '@corral/primitives';

/** One `key=value` of the file, and the line on which it begins. */
export interface Property {
  readonly key: string;
  readonly value: string;
  /** Counts from 1. */
  readonly line: number;
}

/** Returns the properties of a text, in the order of the file. A key may come more than once. */
export function parseProperties(text: string): Property[] {
  const lines = readPropertyLines(text, (at) => readLenientEscape(text, at));
  return [...lines].map(({ key, offset, value }) => ({
    key,
    // ZooKeeper trims what Java's reader leaves at the end of a value.
    value: value.trim(),
    line: text.slice(0, offset).split(/\r\n|\n|\r/).length,
  }));
}

/** In zoo.cfg, the digits of a `\u` may continue on the next line, and a `\u` without them is the letter. */
function readLenientEscape(text: string, at: number): { text: string; end: number } {
  const [digits = ''] = /^(?:(?:\\(?:\r\n|\n|\r)[ \t\f]*)*[\da-f]){4}/i.exec(text.slice(at + 2)) ?? [];
  const character = digits === '' ? 'u' : String.fromCharCode(parseInt(digits.replace(/\W/g, ''), 16));
  return { text: character, end: at + 2 + digits.length };
}
