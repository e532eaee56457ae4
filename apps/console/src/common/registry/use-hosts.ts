import type { HostList } from '@corral/platform/internal';
import { type Answer, useAnswer } from '../api/use-answer.js';

const REFRESH_MS = 5_000;

/** The hosts that have instances, or have lost some lately. */
export const useHosts = (): Answer<HostList> => useAnswer('v1/overview/hosts', { refreshMs: REFRESH_MS });
