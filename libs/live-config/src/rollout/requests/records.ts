/** What the gate `requests` stores in acknowledgements and in the state of a rollout. */
import type { Evidence, RequestCounts } from './comparison.js';

/** Asks a subscriber for the requests that it has served since the round before. */
export interface CountQuestion {
  /** Names the rollout. */
  readonly key: string;
  readonly round: number;
}

/** The requests of the period that has ended with a round. */
export interface CountAnswer extends CountQuestion, RequestCounts {
  /** The requests that the process has served on its previous release. */
  readonly before?: RequestCounts | undefined;
}

/** The requests of one group's canaries in the current stage, beside those of its other members in the same periods. */
export interface RequestComparison {
  readonly group: string;
  readonly canaries: RequestCounts;
  readonly others: RequestCounts;
  /** Set if no other member has served a request: what the canaries had served on their previous release. */
  readonly before?: RequestCounts | undefined;
  /** `idle`: the canaries report counts, but the group has had no request. */
  readonly result: 'fail' | 'idle' | 'pass' | 'unknown';
  /** @hidden */
  readonly evidence: Evidence;
}

export interface RequestSurvey {
  /** The stage that it is about, from 0. */
  readonly stage: number;
  readonly groups: readonly RequestComparison[];
  /** Each new round ends a period. @hidden */
  readonly round: number;
  /** The names of the subscribers that are to answer. @hidden */
  readonly asked: readonly string[];
  /** How many canaries were named when the round began. A group that got its canary later is not in the survey yet. @hidden */
  readonly namedCount: number;
}
