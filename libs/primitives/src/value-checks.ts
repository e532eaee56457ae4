/** The kind of a value, for error messages. */
export function kindOf(value: unknown): string {
  if (value === null) return 'null';
  return Array.isArray(value) ? 'a list' : typeof value;
}

/** A value as an error shows it: short, and nothing of an object. */
export function shownValue(value: unknown): string {
  if (typeof value === 'string') return JSON.stringify(value).slice(0, 80);
  return typeof value === 'number' || typeof value === 'boolean' ? String(value) : kindOf(value);
}

/** Checks of single options. Each returns the value, or throws an error that names the option, what is allowed and the value. */
export interface ValueChecks {
  /** Bounds are inclusive. */
  readonly whole: (option: string, value: unknown, min: number, max?: number) => number;
  /** A finite number. Bounds are inclusive. */
  readonly number: (option: string, value: unknown, min: number, max?: number) => number;
  readonly flag: (option: string, value: unknown) => boolean;
  readonly oneOf: <T extends string>(option: string, value: unknown, allowed: readonly T[]) => T;
  readonly record: (option: string, value: unknown) => Record<string, unknown>;
  readonly callable: <T>(option: string, value: T) => T;
}

/** The checks, throwing a package's own error. */
export function valueChecks(errorOf: (option: string, problem: string) => Error): ValueChecks {
  const fail = (option: string, allowed: string, given: string): never => {
    throw errorOf(option, `must be ${allowed}, not ${given}`);
  };
  const ranged =
    (kind: string, isKind: (value: unknown) => boolean): ValueChecks['number'] =>
    (option, value, min, max = Infinity) =>
      isKind(value) && (value as number) >= min && (value as number) <= max
        ? (value as number)
        : fail(option, `${kind} from ${min} ${max === Infinity ? 'on' : `to ${max}`}`, shownValue(value));
  return {
    whole: ranged('a whole number', Number.isSafeInteger),
    number: ranged('a number', Number.isFinite),
    flag: (option, value) => (typeof value === 'boolean' ? value : fail(option, 'true or false', shownValue(value))),
    oneOf: (option, value, allowed) =>
      allowed.find((each) => each === value) ?? fail(option, `one of ${allowed.join(', ')}`, shownValue(value)),
    record: (option, value) =>
      kindOf(value) === 'object' ? (value as Record<string, unknown>) : fail(option, 'an object', kindOf(value)),
    callable: (option, value) => (typeof value === 'function' ? value : fail(option, 'a function', kindOf(value))),
  };
}
