import type { ClusterOptions } from './cluster.js';
import type { Group, GroupOptions } from './group.js';

export type Progress = (line: string) => void;

/** One figure of one group. A figure without a bound only describes the run. */
export interface Reading {
  readonly title: string;
  readonly unit: '' | 'ms';
  readonly value: number;
  readonly bound?: number | undefined;
  /** By how much Corral's figure may exceed that of Patroni or Sentinel. */
  readonly slack?: number;
}

export interface Comparison extends Omit<Reading, 'value' | 'slack'> {
  readonly corral: number;
  /** The figure of Patroni or Sentinel. It is absent if their group did not come through. */
  readonly peer: number | undefined;
}

export interface Situation {
  readonly title: string;
  readonly groupOptions?: Partial<GroupOptions>;
  readonly agentOptions?: Pick<ClusterOptions, 'settings' | 'driverSettings'>;
  /** Otherwise, both managers have their shortest timeouts. */
  readonly hasDefaultTimeouts?: boolean;
  /** Starts what both groups share, and returns the function that ends it. */
  readonly surround?: (directory: string) => () => Promise<unknown>;
  readonly measure: (group: Group, progress: Progress) => Promise<Reading[]>;
}

export const mustBeZero = (title: string, value: number): Reading => ({ title, unit: '', value, bound: 0 });

export function compare(
  subject: string,
  ours: readonly Reading[],
  theirs: readonly Reading[] | undefined,
): Comparison[] {
  return ours.map(({ bound = Infinity, slack = Infinity, title, unit, value }, at) => {
    const peer = theirs && Math.round(theirs[at]!.value);
    const lowest = Math.min(bound, (peer ?? Infinity) + slack);
    return {
      title: `${subject}: ${title}`,
      unit,
      corral: Math.round(value),
      peer,
      bound: lowest === Infinity ? undefined : lowest,
    };
  });
}
