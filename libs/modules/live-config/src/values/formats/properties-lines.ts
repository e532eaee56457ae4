import { type PropertyLine, readPropertyLines } from '@corral/primitives';
import { ParseError } from '../errors.js';

/** Reads a `.properties` document. @throws ParseError for a `\u` without four hexadecimal digits, as Java does. */
export function propertyLines(text: string, document: string): Generator<PropertyLine> {
  return readPropertyLines(text, (at) => {
    throw ParseError.at(document, text, at, '\\u must be followed by four hexadecimal digits');
  });
}

/** Writes a value so that it reads back as it is. */
export function escapePropertyValue(value: string): string {
  return escape(value).replace(/^ +/u, (blanks) => '\\ '.repeat(blanks.length));
}

/** Writes a key so that it reads back as it is. */
export function escapePropertyKey(key: string): string {
  return escape(key).replace(/[ =:#!]/gu, '\\$&');
}

function escape(text: string): string {
  const named: Readonly<Record<string, string>> = { '\\': '\\\\', '\t': '\\t', '\n': '\\n', '\r': '\\r', '\f': '\\f' };
  return text.replace(/[\\\t\n\r\f]/gu, (character) => named[character]!);
}
