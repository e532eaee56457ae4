/** Whether what a process uses stays flat. */
import { median } from '../../bench/statistics.js';

/** How much a figure may grow: a share of its earlier value, plus an amount. */
export const ALLOWANCES = {
  'memory MB': { share: 0.1, amount: 5 },
  // Clients move between the platforms at random.
  descriptors: { share: 0.1, amount: 10 },
  znodes: { share: 0.01, amount: 50 },
  // The log is deleted in segments of 8 MiB.
  'disk MB': { share: 0.05, amount: 8.4 },
} as const;

export type Resource = keyof typeof ALLOWANCES;

export interface Verdict {
  readonly early: number;
  readonly late: number;
  readonly limit: number;
  readonly isFlat: boolean;
}

/** The first third of the samples is the warm-up. Compares the medians of the first and the last quarter of the others. */
export function judge(resource: Resource, samples: readonly number[]): Verdict {
  const warm = samples.slice(Math.floor(samples.length / 3));
  const quarter = Math.ceil(warm.length / 4);
  const [early, late] = [median(warm.slice(0, quarter)), median(warm.slice(-quarter))];
  const { share, amount } = ALLOWANCES[resource];
  const limit = early * (1 + share) + amount;
  return { early, late, limit, isFlat: late <= limit };
}
