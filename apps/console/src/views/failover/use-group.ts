import type { FailoverGroup } from '../../common/api/types.js';
import type { Live } from '../../common/live/live-source.js';
import { useLive } from '../../common/live/use-live.js';

/** One failover group, live. */
export const useGroup = (group: string): Live<FailoverGroup> =>
  useLive('/v1/failover/{group}/watch', { path: { group } });
