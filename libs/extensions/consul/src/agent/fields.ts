import { invalidField } from '@corral/api/internal';
import { durationMs } from '../http/duration.js';

const isObject = (value: unknown): value is object =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/** Whether a value is one of Go's zero values, which clients send for every field that their user has not set. */
const isZero = (value: unknown): boolean => !value || (typeof value === 'object' && Object.keys(value).length === 0);

/** Go's clients also send a structure that nothing has filled in, such as `Proxy`, with all its zero values. */
const isBlank = (value: unknown, depth = 0): boolean =>
  isZero(value) || (depth < 4 && isObject(value) && Object.values(value).every((each) => isBlank(each, depth + 1)));

/**
 * Reads a JSON object as Consul does: names match in any case, also in snake case, and a zero value counts as absent. The getters throw
 * `ProblemError`.
 */
export class Fields {
  readonly #values = new Map<string, unknown>();
  /** Errors name a field as its caller has spelled it. */
  readonly #spellings = new Map<string, string>();

  constructor(what: string, value: unknown) {
    if (!isObject(value)) throw invalidField(what, 'must be a JSON object');
    for (const [name, each] of Object.entries(value)) {
      const key = name.toLowerCase().replaceAll('_', '');
      if (each !== null) this.#values.set(key, each);
      this.#spellings.set(key, name);
    }
  }

  get isEmpty(): boolean {
    return [...this.#values.values()].every(isZero);
  }

  has(name: string): boolean {
    return this.#get(name) !== undefined;
  }

  /** Whether the field is present at all, even with a zero value. It is for fields whose empty object has a meaning. */
  names(name: string): boolean {
    return this.#values.has(name.toLowerCase());
  }

  /** Works like `has`, but also treats a structure of only zero values as absent. */
  isSet(name: string): boolean {
    return !isBlank(this.#get(name));
  }

  /** Returns the names of the fields that are set and not among `known`, as the caller has spelled them. */
  unknownNames(known: readonly string[]): string[] {
    return [...this.#values.keys()]
      .filter((key) => this.has(key) && !known.some((name) => name.toLowerCase() === key))
      .map((key) => this.#spellings.get(key)!.slice(0, 64));
  }

  /** Refuses unknown fields, because a misspelled `Check` would otherwise register an instance that always passes. */
  allowOnly(names: readonly string[]): void {
    const [unknown] = this.unknownNames(names);
    if (unknown !== undefined) throw invalidField(JSON.stringify(unknown), 'is an unknown field');
  }

  /** Refuses the first of these fields that is set. `reasons` has the rest of the message for each name. */
  refuse(reasons: Readonly<Record<string, string>>): void {
    const name = Object.keys(reasons).find((each) => this.isSet(each));
    if (name !== undefined) throw invalidField(name, reasons[name]!);
  }

  /** Returns the entries of a map, whose keys keep their case. */
  entries(name: string): [string, unknown][] {
    const map = this.#get(name) ?? {};
    if (isObject(map)) return Object.entries(map);
    throw invalidField(name, 'must be a JSON object');
  }

  text(name: string): string | undefined {
    const value = this.#get(name);
    if (value === undefined || typeof value === 'string') return value;
    throw invalidField(name, 'must be a string');
  }

  /** Returns a whole number up to 65535, which is the range of ports, weights and counts. */
  whole(name: string): number | undefined {
    const value = this.#get(name) as number | undefined;
    if (value === undefined || (Number.isInteger(value) && value > 0 && value <= 65_535)) return value;
    throw invalidField(name, 'must be a whole number from 0 to 65535');
  }

  /** Returns a size in bytes, or `max` if it is larger. */
  size(name: string, max: number): number | undefined {
    const value = this.#get(name) as number | undefined;
    if (value === undefined) return undefined;
    if (Number.isInteger(value) && value > 0) return Math.min(value, max);
    throw invalidField(name, 'must be a whole number that is not negative');
  }

  durationMs(name: string): number | undefined {
    return durationMs(name, this.#get(name) ?? 0) || undefined;
  }

  object(name: string): Fields {
    return new Fields(name, this.#get(name) ?? {});
  }

  objects(name: string): Fields[] {
    return this.#list(name).map((each) => new Fields(`each of ${name}`, each));
  }

  texts(name: string): string[] {
    const list = this.#list(name);
    if (list.every((each) => typeof each === 'string')) return list;
    throw invalidField(name, 'must be a list of strings');
  }

  textMap(name: string): Record<string, string> {
    const map = this.#get(name) ?? {};
    if (isObject(map) && Object.values(map).every((each) => typeof each === 'string')) return { ...map };
    throw invalidField(name, 'must be an object whose values are strings');
  }

  #list(name: string): unknown[] {
    const list = this.#get(name) ?? [];
    if (Array.isArray(list)) return list;
    throw invalidField(name, 'must be a list');
  }

  #get(name: string): unknown {
    const value = this.#values.get(name.toLowerCase());
    return isZero(value) ? undefined : value;
  }
}
