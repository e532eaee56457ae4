/** What the gate `requests` stores in acknowledgements and in the state of a rollout. */
import type { ReportPart } from '@corral/primitives';

/** The number of counts in the histogram of a route. */
export const CLASS_COUNT = 15;
/** A process counts this many routes apart, and any further ones together. */
export const ROUTES_MAX = 200;
export const ROUTE_LENGTH_MAX = 120;

/** A number of requests, and how many of them have failed. */
export interface RequestCounts {
  readonly total: number;
  readonly failed: number;
  /** The requests that were answered with a status of 4xx or its like. The field is absent if there are none. */
  readonly refused?: number | undefined;
}

/** Asks a subscriber for the requests that it has served. */
export interface CountQuestion {
  /** Identifies the rollout. */
  readonly key: string;
  readonly round: number;
  /** Set if the answer may have `routes` and `past`. */
  readonly byRoute?: boolean | undefined;
  /** Set if the answer may have `ageMs`. */
  readonly isCumulative?: boolean | undefined;
  /** Set if other replicas try a release, so that this one should let them start the jobs. */
  readonly yieldsJobs?: boolean | undefined;
}

/** The requests of one route. */
export interface RouteCounts {
  /** The method and the template, such as `GET /orders/:id`. */
  readonly route: string;
  /** The counts of a `Histogram`, without its trailing zeros. */
  readonly counts: readonly number[];
}

/** The requests that a subscriber has served since it took its release, or without `ageMs` since the round before. */
export interface CountAnswer extends Pick<CountQuestion, 'key' | 'round'>, RequestCounts {
  /** For how long the process has run its release. */
  readonly ageMs?: number | undefined;
  /** The requests that the process has served on its previous release. */
  readonly before?: RequestCounts | undefined;
  /** The failures on this release, including those of the warm-up. The field is set only while the process has served no request. */
  readonly failedInRow?: number | undefined;
  /** The same requests by route. Without this field, they form one route. */
  readonly routes?: readonly RouteCounts[] | undefined;
  /** The recent requests of each route before the release. They are not repeated in every answer. */
  readonly past?: readonly RouteCounts[] | undefined;
}

const COUNT = { kind: 'integer', min: 0, max: Number.MAX_SAFE_INTEGER } as const;

const REQUEST_COUNTS: ReportPart<RequestCounts> = {
  name: 'RequestCounts',
  fields: {
    total: { ...COUNT, isRequired: true, description: 'Requests that it has served', example: 500 },
    failed: { ...COUNT, isRequired: true, description: 'Those of them that failed', example: 2 },
    refused: { ...COUNT, description: 'Those of the others that it refused, as with a status of 4xx' },
  },
};

const ROUTE_COUNTS: ReportPart<RouteCounts> = {
  name: 'RouteCounts',
  fields: {
    route: {
      kind: 'text',
      min: 1,
      max: ROUTE_LENGTH_MAX,
      isRequired: true,
      description: 'The method and the template',
      example: 'GET /orders/:id',
    },
    counts: {
      ...COUNT,
      kind: 'integers',
      itemsMax: CLASS_COUNT,
      isRequired: true,
      description:
        'How many failed, were refused, and were served in each of 12 classes of duration, and how many hang after 14 s. The first class ends at 33 ms, each further one at √3 times the one before, and the last has no end. Trailing zeros may be left out',
      example: [1, 0, 40, 2],
    },
  },
};

export const COUNT_ANSWER: ReportPart<CountAnswer> = {
  name: 'CountAnswer',
  fields: {
    ...REQUEST_COUNTS.fields,
    key: {
      kind: 'text',
      min: 1,
      max: 64,
      isRequired: true,
      description: 'The key in the soak event',
      example: 'own:12',
    },
    round: { ...COUNT, isRequired: true, description: 'The round that has ended the period' },
    ageMs: {
      ...COUNT,
      description:
        'If the question has isCumulative: for how long it has run its release. The counts are then those of that whole time',
    },
    before: { kind: 'part', part: REQUEST_COUNTS, description: 'Its requests on the previous release' },
    failedInRow: {
      ...COUNT,
      description: 'Its failures on this release, including the first 10 s, as long as it has served no request',
    },
    routes: {
      kind: 'parts',
      part: ROUTE_COUNTS,
      max: ROUTES_MAX,
      description: 'The same requests by route, if the question has byRoute',
    },
    past: {
      kind: 'parts',
      part: ROUTE_COUNTS,
      max: ROUTES_MAX,
      description: 'Its recent requests before the release, by route',
    },
  },
};

export interface RouteFigures extends RequestCounts {
  /** About nine in ten served requests took less than this time. A value above 14 s means that they hang. The field is absent if none was served. */
  readonly p90Ms?: number | undefined;
}

/** One route or job of the canaries, beside the same one of their peers. */
export interface RouteComparison {
  readonly route: string;
  readonly canaries: RouteFigures;
  /** The figures of the peers. If those have served no request at all, these are the figures from before the release. */
  readonly others: RouteFigures;
  /** Set if the route does worse on the canaries, even if that is not proven yet. */
  readonly isWorse?: boolean | undefined;
}

/** The requests of one group's canaries in the current stage, beside those of its other members in the same periods. */
export interface RequestComparison {
  readonly group: string;
  readonly canaries: RequestCounts;
  readonly others: RequestCounts;
  /** The requests that the canaries had served on their previous release. The field is set only if no other member has served a request. */
  readonly before?: RequestCounts | undefined;
  /** The outcome of the comparison. `idle` means that the canaries report counts, but the group has had no request. */
  readonly result: 'fail' | 'idle' | 'pass' | 'unknown';
  /** Set if the canaries cannot count their requests. */
  readonly isUncounted?: boolean | undefined;
  /** Why a canary that should count its requests cannot do so. */
  readonly countProblem?: string | undefined;
  /** For how long the canaries have been asked while they ran the release. */
  readonly observedMs?: number | undefined;
  /** What speaks against the canaries, such as a route with its figures, or a caller that has set one aside. */
  readonly objection?: string | undefined;
  /** The kind of fault that a route has shown, if that has failed the group. */
  readonly symptom?: 'failed' | 'refused' | 'hung' | 'slow' | 'silent' | 'logged' | undefined;
  /** Whether the gate `auto` waits for more requests. The field is absent until a canary runs the release. */
  readonly isWaiting?: boolean | undefined;
  /** The routes that matter most for the decision. */
  readonly routes?: readonly RouteComparison[] | undefined;
  /** Always empty. Generated clients require the field. */
  readonly evidence: Readonly<Record<string, number | readonly number[]>>;
  /** The jobs and routes that the canaries have not run, in words. */
  readonly unseen?: readonly string[] | undefined;
}

export interface RequestSurvey {
  /** The stage that the survey is about, counted from 0. */
  readonly stage: number;
  readonly groups: readonly RequestComparison[];
  /** Each new round ends a period. */
  readonly round: number;
  /** The names of the subscribers that are to answer. */
  readonly asked: readonly string[];
  /** Always true. A subscriber that finds this field answers with its totals. */
  readonly isCumulative?: boolean | undefined;
  /**
   * How many canaries the rollout had named when this round began. A canary that was named later is not in `asked`, so its group has no
   * counts in this round.
   */
  readonly namedCount: number;
}
