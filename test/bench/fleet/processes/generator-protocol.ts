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
  /** It is absent if the servers are those of a peer. */
  readonly sdk?: SdkSetup;
  readonly peer?: 'etcd' | 'node';
}

export type GeneratorCommand =
  | 'build'
  | 'recover'
  | 'count'
  | 'subscribeAll'
  | 'timeForcedReleases'
  | 'timeValidatedReleases'
  | 'timeReleaseAfterMove';

export type GeneratorCounts = NetworkCounts & Record<'failedCalls' | 'lostLeaderships', number>;

/** A generator answers each command when it is done. */
export interface GeneratorAnswer {
  readonly counts: GeneratorCounts;
  /** The time since which every election has a leader, in milliseconds since 1970. It is infinite while one has none. */
  readonly allLedAtMs: number;
  /** The median time of a release, or the time of a recovery, which is infinite if it was cut off. */
  readonly durationMs: number;
}
