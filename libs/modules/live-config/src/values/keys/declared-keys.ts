import type { Declaration, DeclaredKey } from './declaration.js';
import { isWithin } from './key-names.js';
import type { ListedDeclaredKey } from './types.js';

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
function describeAllowed({ choices, maximum, minimum, type }: DeclaredKey): string {
  if (choices !== undefined) return `one of ${choices.join(', ')}`;
  const limits = [minimum !== undefined && `at least ${minimum}`, maximum !== undefined && `at most ${maximum}`];
  return [type && TYPES[type], ...limits].filter(Boolean).join(', ');
}

export function unreadInWords(names: readonly string[]): string {
  const more = names.length > NAMES_MAX ? ` and ${names.length - NAMES_MAX} more` : '';
  return `no running replica reads ${names.length === 1 ? 'the key' : 'the keys'} ${names.slice(0, NAMES_MAX).join(', ')}${more}`;
}

/** OpenFeature reads these sections of any configuration, beside the service's own classes. */
const FLAG_SECTIONS = ['flags', '$evaluators'];

/** `a.b[0].c` lies in `a`, `a.b` and `a.b[0]`. */
const sectionsOf = (name: string): string[] => [...name.matchAll(/[.[]/gu)].map(({ index }) => name.slice(0, index));

/** What the present subscribers of a scope read. A key is known if any of them declares it, because versions differ during a deployment. */
export class DeclaredKeys {
  static readonly NONE = new DeclaredKeys([], true);
  readonly byName: ReadonlyMap<string, DeclaredKey>;
  /** Whether there are subscribers, and they read no other keys. */
  readonly isComplete: boolean;
  /** The sections that contain a declared key. */
  readonly #sections = new Set<string>();

  constructor(declarations: readonly Declaration[], hasOtherReaders: boolean) {
    this.byName = new Map(declarations.flatMap(({ keys }) => keys.map((key) => [key.name, key] as const)));
    this.isComplete = declarations.length > 0 && !hasOtherReaders && declarations.every(({ isPartial }) => !isPartial);
    for (const name of this.byName.keys()) for (const section of sectionsOf(name)) this.#sections.add(section);
  }

  /** Lists the keys by name. `setNames` are those that have a value. */
  list(setNames: readonly string[]): ListedDeclaredKey[] {
    const set = new Set(setNames.flatMap((name) => [name, ...sectionsOf(name)]));
    return [...this.byName.values()]
      .sort((a, b) => (a.name < b.name ? -1 : 1))
      .map((key) => ({ ...key, allowed: describeAllowed(key), isSet: set.has(key.name) }));
  }

  /** Whether it is certain that no running replica reads the key. */
  isUnread(name: string): boolean {
    return this.isComplete && !this.covers(name);
  }

  /** Whether the key is declared, lies within a declared one, or contains one. */
  covers(name: string): boolean {
    if (this.#sections.has(name) || FLAG_SECTIONS.some((each) => isWithin(name, each))) return true;
    return [name, ...sectionsOf(name)].some((each) => this.byName.has(each));
  }
}
