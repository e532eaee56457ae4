import type { CallGraph } from '@corral/registry';
import { type Answer, useAnswer } from '../api/use-answer.js';

const REFRESH_MS = 15_000;

/** Which service calls which. */
export const useCalls = (): Answer<CallGraph> => useAnswer('v1/registry/calls', { refreshMs: REFRESH_MS });
