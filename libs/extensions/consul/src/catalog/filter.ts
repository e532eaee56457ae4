/** The `filter` expressions of Consul's lists. Pure. */
import { invalidField } from '@corral/api/internal';

export type Filter = (row: unknown) => boolean;

const LENGTH_MAX = 2_048;
const TOKEN = /\s*(==|!=|[()]|"(?:[^"\\]|\\.)*"|`[^`]*`|[\w./:-]+(?:\["[^"]*"\][\w.-]*)*)/gy;
/** Maps, in which every key is a valid selector. */
const MAP = /(?:Meta|TaggedAddresses)$/;

const invalid = (message: string): Error => invalidField('filter', message);

/** `sample` is a row with every field, and an element in every list of objects. @throws ProblemError */
export function parseFilter(text: string, sample: object): Filter {
  if (text.trim() === '') return () => true;
  if (text.length > LENGTH_MAX) throw invalid(`must have at most ${LENGTH_MAX} characters`);
  const matches = [...text.matchAll(TOKEN)];
  const length = matches.reduce((sum, [match]) => sum + match.length, 0);
  if (length < text.trimEnd().length) throw invalid(`cannot be read after character ${length}`);
  return new Parser(
    matches.map(([, token]) => token!),
    sample,
  ).parse();
}

class Parser {
  constructor(
    private readonly tokens: string[],
    private readonly sample: object,
  ) {}

  parse(): Filter {
    const filter = this.#or();
    if (this.tokens.length > 0) throw invalid(`has an unexpected ${this.tokens[0]}`);
    return filter;
  }

  #or(): Filter {
    const parts = [this.#and()];
    while (this.#skip('or')) parts.push(this.#and());
    return (row) => parts.some((part) => part(row));
  }

  #and(): Filter {
    const parts = [this.#operand()];
    while (this.#skip('and')) parts.push(this.#operand());
    return (row) => parts.every((part) => part(row));
  }

  #operand(): Filter {
    if (this.#skip('not')) {
      const inner = this.#operand();
      return (row) => !inner(row);
    }
    if (!this.#skip('(')) return this.#comparison();
    const inner = this.#or();
    if (!this.#skip(')')) throw invalid('lacks a closing parenthesis');
    return inner;
  }

  #comparison(): Filter {
    const left = this.#take();
    const hasIs = this.#skip('is');
    const isNegated = this.#skip('not');
    const operator = this.#take();
    if (hasIs && operator === 'empty') return this.#select(left, isNegated, isEmpty);
    // A caller's regular expression could hold the event loop for hours.
    if (operator === 'matches') throw invalid('cannot use matches; use == or contains');
    if (!hasIs && (operator === 'in' || operator === 'contains')) {
      const [selector, part] = operator === 'in' ? [this.#take(), literal(left)] : [left, literal(this.#take())];
      return this.#select(selector, isNegated, (value) => contains(value, part));
    }
    if (hasIs || isNegated || (operator !== '==' && operator !== '!='))
      throw invalid(`has ${operator} in place of ==, !=, in, contains or is empty`);
    const wanted = literal(this.#take());
    return this.#select(left, operator === '!=', (value) => value !== undefined && `${value as string}` === wanted);
  }

  /** Below a list of objects, such as `Checks`, one element must pass, also a negated test. */
  #select(selector: string, isNegated: boolean, test: (value: unknown) => boolean): Filter {
    const path = [...selector.matchAll(/\["([^"]*)"\]|[^.[]+/g)].map(([plain, quoted]) => quoted ?? plain);
    const known = MAP.test(path.at(-2) ?? '') ? path.slice(0, -1) : path;
    if (valuesAt(this.sample, known)[0] === undefined) throw invalid(`has the unknown selector ${selector}`);
    return (row) => valuesAt(row, path).some((value) => test(value) !== isNegated);
  }

  #skip(token: string): boolean {
    return this.tokens[0] === token && this.tokens.shift() !== undefined;
  }

  #take(): string {
    const token = this.tokens.shift();
    if (token === undefined) throw invalid('ends too early');
    return token;
  }
}

function literal(token: string): string {
  if (token.startsWith('`')) return token.slice(1, -1);
  try {
    return token.startsWith('"') ? (JSON.parse(token) as string) : token;
  } catch {
    throw invalid(`has the invalid string ${token}`);
  }
}

function valuesAt(value: unknown, path: readonly string[]): unknown[] {
  const [key, ...rest] = path;
  if (key === undefined) return [value];
  if (Array.isArray(value)) return value.flatMap((element) => valuesAt(element, path));
  const isThere = typeof value === 'object' && value !== null && Object.hasOwn(value, key);
  return isThere ? valuesAt((value as Record<string, unknown>)[key], rest) : [undefined];
}

const isEmpty = (value: unknown): boolean => Object.keys(value ?? '').length === 0;

function contains(value: unknown, part: string): boolean {
  if (typeof value === 'string' || Array.isArray(value)) return value.includes(part);
  return Object.hasOwn(value ?? {}, part);
}
