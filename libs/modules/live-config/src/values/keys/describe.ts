import type { DeclaredKey } from './declaration.js';

const NAMES_MAX = 5;
const TYPES = {
  boolean: 'true or false',
  integer: 'a whole number',
  number: 'a number',
  string: 'text',
  array: 'a list',
  object: 'a section',
};

/** Returns a text such as `a whole number, at most 90`. */
export function describeAllowed({ choices, maximum, minimum, type }: DeclaredKey): string {
  if (choices !== undefined) return `one of ${choices.join(', ')}`;
  const limits = [minimum !== undefined && `at least ${minimum}`, maximum !== undefined && `at most ${maximum}`];
  return [type && TYPES[type], ...limits].filter(Boolean).join(', ');
}

export function unreadInWords(names: readonly string[]): string {
  const more = names.length > NAMES_MAX ? ` and ${names.length - NAMES_MAX} more` : '';
  return `no running replica reads ${names.length === 1 ? 'the key' : 'the keys'} ${names.slice(0, NAMES_MAX).join(', ')}${more}`;
}
