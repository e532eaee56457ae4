/** Whether what a process uses stays flat. */
import { percentile } from '../../statistics.js';

/** How much a figure may grow: a share of its earlier value, plus an amount. */
export const ALLOWANCES = {
  'memory MB': { share: 0.1, amount: 5 },
  // The young generation, which holds up to 32 MB of garbage, counts as used.
  'heap MB': { share: 0.1, amount: 32 },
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

/**
 * The first third of the samples is the warm-up. Compares the 90th percentiles of the two other thirds: garbage collection and the deletion
 * of log segments make a sawtooth of ten minutes or more, so only the peaks of long windows are comparable.
 */
export function judge(resource: Resource, samples: readonly number[]): Verdict {
  const third = Math.floor(samples.length / 3);
  const [early, late] = [percentile(samples.slice(third, -third), 90), percentile(samples.slice(-third), 90)];
  const { share, amount } = ALLOWANCES[resource];
  const limit = early * (1 + share) + amount;
  return { early, late, limit, isFlat: late <= limit };
}
