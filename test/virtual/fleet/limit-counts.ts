import { KNOWN_LIMITS, type KnownLimit } from './known-limits.js';
import type { Outcome } from './run-seed.js';

interface Count {
  readonly times: number;
  readonly seeds: readonly number[];
}

/** Adds up how often each known limit has applied in the seeds of a run. */
export class LimitCounts {
  readonly #counts = new Map<KnownLimit, Count>();
  #seedCount = 0;

  add({ limits, seed }: Pick<Outcome, 'limits' | 'seed'>): void {
    this.#seedCount += 1;
    for (const [limit, more] of Object.entries(limits) as [KnownLimit, number][]) {
      const { seeds = [], times = 0 } = this.#counts.get(limit) ?? {};
      this.#counts.set(limit, { times: times + more, seeds: [...seeds, seed] });
    }
  }

  /** One line, for a run that should be quiet. */
  summary(): string {
    const counts = this.#sorted().map(([limit, { times }]) => `${limit} ${times}`);
    return `${this.#heading()}${counts.length === 0 ? '' : `: ${counts.join(', ')}`}`;
  }

  /** A line for each limit that has applied, with a seed that shows it. */
  table(): string {
    const rows = this.#sorted().map(
      ([limit, { seeds, times }]) =>
        `  ${limit.padEnd(22)} times: ${String(times).padEnd(7)} seeds: ${String(seeds.length).padEnd(5)} first: ${Math.min(...seeds)}`,
    );
    return [this.#heading(), ...rows].join('\n');
  }

  #heading(): string {
    const seeds = `${this.#seedCount} ${this.#seedCount === 1 ? 'seed' : 'seeds'}`;
    return `${this.#counts.size} of ${Object.keys(KNOWN_LIMITS).length} known limits applied in ${seeds}`;
  }

  #sorted(): [KnownLimit, Count][] {
    return [...this.#counts].sort(([a, one], [b, other]) => other.times - one.times || a.localeCompare(b));
  }
}
