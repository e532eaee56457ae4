import type { LeaseTimes } from '../clients.js';
import type { NetworkCounts } from '../network.js';

export interface SdkSetup {
  /** The built checkout whose SDK the processes run. */
  readonly checkout: string;
  readonly token?: string;
  readonly caFile?: string;
  /** Whether every process campaigns in the election of its service, and some hold a lock. */
  readonly hasGrants: boolean;
}

/** The one argument of a generator, as JSON. */
export interface GeneratorSetup {
  readonly team: string;
  readonly processes: number;
  readonly urls: readonly string[];
  readonly times: LeaseTimes;
  /** Without it, the servers are etcd's. */
  readonly sdk: SdkSetup | undefined;
}

export type GeneratorCommand = 'build' | 'settle' | 'recover' | 'recoverFromRestart' | 'count' | 'timeReleases';

export type GeneratorCounts = NetworkCounts & Record<'failedCalls' | 'lostLeaderships', number>;

/** A generator answers each command when it is done. */
export interface GeneratorAnswer {
  readonly counts: GeneratorCounts;
  /**
   * For a recovery, this is the time until the fleet was current, and for `timeReleases` the median time of a release. For `count`, it is
   * the time from the start of the last recovery until the last election found a leader. It is infinite if that has not happened.
   */
  readonly durationMs: number;
}
