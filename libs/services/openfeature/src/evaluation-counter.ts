import type { FlagValue, ResolutionDetails } from '@openfeature/server-sdk';

/** Code may compute the names of its flags, so only this many undefined ones are counted between two reports. */
const MISSING_MAX = 200;
/** Corral lists a flag with this variant as one that nobody has defined. */
const MISSING = '(not defined)';

/** One definition of a flag. It holds its own counts, so that an evaluation needs no further look-up by name. */
export interface Counted {
  readonly name: string;
  /** The value in the configuration, before its shared rules are resolved. */
  readonly written: unknown;
  counts: Map<string, { count: number }> | undefined;
}

export interface Evaluations {
  readonly name: string;
  readonly value?: unknown;
  readonly variants: Record<string, number>;
}

/** Counts evaluations by flag and variant, until the subscription takes them. */
export class EvaluationCounter {
  readonly #counted: Counted[] = [];
  readonly #missing = new Map<string, number>();

  count(flag: Counted, details: ResolutionDetails<FlagValue>): void {
    if (flag.counts === undefined) {
      flag.counts = new Map();
      this.#counted.push(flag);
    }
    const variant = details.variant ?? variantOf(details);
    const cell = flag.counts.get(variant);
    if (cell === undefined) flag.counts.set(variant, { count: 1 });
    else cell.count += 1;
  }

  countMissing(name: string): void {
    const count = this.#missing.get(name);
    if (count !== undefined || this.#missing.size < MISSING_MAX) this.#missing.set(name, (count ?? 0) + 1);
  }

  /** Returns the evaluations since the last call. */
  readonly take = (): Evaluations[] => {
    const defined = this.#counted.splice(0).map((flag) => {
      const variants = Object.fromEntries([...flag.counts!].map(([variant, { count }]) => [variant, count]));
      flag.counts = undefined;
      return { name: flag.name, value: flag.written, variants };
    });
    const missing = [...this.#missing].map(([name, count]) => ({ name, variants: { [MISSING]: count } }));
    this.#missing.clear();
    return [...defined, ...missing];
  };
}

/** A plain text or number may be a secret, so it is not reported. */
function variantOf({ reason, value }: ResolutionDetails<FlagValue>): string {
  if (reason !== 'STATIC') return reason === 'ERROR' ? '(error)' : "(program's default)";
  return value === true ? 'on' : value === false ? 'off' : '(value)';
}
