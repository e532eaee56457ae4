/** What really happened in a run. The world writes it, and the checkers read nothing else. All times are on the test's clock. */
import type { Interval } from '../rollouts/truth/truth.js';

export const SERVICES = ['shop-billing', 'shop-search'] as const;
export type Service = (typeof SERVICES)[number];

export const VIEWS = ['library', 'HTTP', 'SSE', 'gRPC', 'DNS', 'xDS', 'Prometheus'] as const;
export type View = (typeof VIEWS)[number];

/** One incarnation. A time of something that has not happened is infinite. */
export interface Instance {
  readonly service: Service;
  readonly id: string;
  readonly incarnation: string;
  readonly address: string;
  readonly keptBy: 'lease' | 'session';
  /** Of its lease or its session. */
  readonly ttlMs: number;
  readonly token: string;
  readonly hasCheck: boolean;
  /** It answers every request with 503. */
  readonly isBroken: boolean;
  readonly life: Interval;
  readonly cutOffs: Interval[];
  registeredAtMs: number;
  leavingAtMs: number;
  revokedAtMs: number;
  /** From an operator's request to its successful answer. */
  drain: Interval;
}

/** An instance in a view. Some views have no more than the addresses of those that serve. */
export interface Entry {
  readonly address: string;
  readonly isServing: boolean;
  readonly incarnation?: string | undefined;
  readonly health?: string | undefined;
}

/** What one view showed of one service. */
export interface Sighting {
  readonly view: View;
  /** Its index; absent for the library. */
  readonly platform: number | undefined;
  readonly service: Service;
  readonly atMs: number;
  readonly entries: readonly Entry[];
}

export class Truth {
  readonly instances: Instance[] = [];
  /** When the ensemble had no quorum. */
  readonly outages: Interval[] = [];
  readonly leaderChangesAtMs: number[] = [];
  /** For each platform, when it was down, frozen or cut off. One of them always works. */
  readonly platformFaults: Interval[][] = [[], []];
}

export const describeInstance = ({ address, id, incarnation, keptBy, ttlMs }: Instance): string =>
  `${id} (${incarnation} at ${address}, ${keptBy} of ${ttlMs} ms)`;
