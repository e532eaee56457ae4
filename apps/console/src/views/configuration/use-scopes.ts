import type { ApplicationSummaries, SubscriberList } from '../../common/api/types.js';
import { type Answer, useAnswer } from '../../common/api/use-answer.js';
import { APPLICATION, type Scope } from './scope.js';

const REFRESH_MS = 10_000;

/** The applications of all namespaces, in one request. */
export const useApplications = (): Answer<ApplicationSummaries> =>
  useAnswer('/v1/overview/applications', { refreshMs: REFRESH_MS });

const SUBSCRIBERS_REFRESH_MS = 3_000;

export const useSubscribers = (scope: Scope): SubscriberList | undefined =>
  useAnswer(`${APPLICATION}/subscribers`, { path: scope, refreshMs: SUBSCRIBERS_REFRESH_MS }).data;
