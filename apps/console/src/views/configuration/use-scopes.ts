import type { SubscriberList } from '@corral/api';
import type { ApplicationSummaries } from '@corral/platform/internal';
import { type Answer, useAnswer } from '../../common/api/use-answer.js';
import { apiOf, type Scope } from './scope.js';

const REFRESH_MS = 10_000;

/** The applications of all namespaces, in one request. */
export const useApplications = (): Answer<ApplicationSummaries> =>
  useAnswer('v1/overview/applications', { refreshMs: REFRESH_MS });

const SUBSCRIBERS_REFRESH_MS = 3_000;

export const useSubscribers = (scope: Scope): SubscriberList | undefined =>
  useAnswer<SubscriberList>(`${apiOf(scope)}/subscribers`, { refreshMs: SUBSCRIBERS_REFRESH_MS }).data;
