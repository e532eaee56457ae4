import type { EvacuationList } from '../../common/api/types.js';
import { type Answer, useAnswer } from '../../common/api/use-answer.js';

const REFRESH_MS = 3_000;

export const useEvacuations = (): Answer<EvacuationList> => useAnswer('/v1/evacuations', { refreshMs: REFRESH_MS });
