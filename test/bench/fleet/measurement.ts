/** The figures of the row "fleet", and the goals that they are held against. */

/** One figure of one system. */
export interface Measurement {
  /** The figures of different systems with the same title share a line of the table. */
  readonly title: string;
  readonly value: number;
  readonly unit: string;
  /** Set if the run stopped waiting, so that the true value is higher. */
  readonly isLowerBound?: boolean;
  /** The highest acceptable value for this build. */
  readonly valueMax?: number;
  /** The highest acceptable ratios of this build's value to that of the baseline, and to that of etcd. */
  readonly baselineRatioMax?: number | undefined;
  readonly etcdRatioMax?: number | undefined;
  /** The highest acceptable ratio to the same figure of a fleet of a tenth of the size. */
  readonly growthMax?: number;
}

export type Report = (measurement: Measurement) => void;

export const GOALS = {
  recoveryToBaseline: 0.5,
  restartConnectionsToBaseline: 1 / 3,
  /** This holds at rest and in a full restart. */
  platformCpuToBaseline: 0.5,
  platformMemoryToBaseline: 2 / 3,
  deadListedTtls: 2,
  requestsPerMovedLease: 0.05,
  requestsPerMovedSubscriber: 1,
  /** The highest growth of a linear cost when the fleet is ten times as large. */
  linearGrowth: 12,
  /** The highest growth of a cost that does not depend on the size of the fleet, with room for noise. */
  noGrowth: 1.5,
} as const;
