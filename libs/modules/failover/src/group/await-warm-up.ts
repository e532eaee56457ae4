import type { Timers } from '@corral/client';
import { endsWithin } from '@corral/timing';
import { activeIn, type GroupState } from '../decision/group-state.js';
import type { GroupView } from './group-view.js';

const WARM_UP_MS_MAX = 60_000;
/** The rest of a call's time is left for the switchover, or for a refusal that names its reason. */
const SHARE_OF_TIMEOUT = 0.8;

/** Whether no standby can take over, while one that could be chosen has yet to pass its check for the first time. */
function isWarmingUp(state: GroupState, to: string | undefined): boolean {
  const active = activeIn(state);
  const standbys = state.candidates.filter(({ id }) => id !== active?.id);
  if (active === undefined || standbys.some(({ problem }) => problem === undefined)) return false;
  return standbys.some(
    ({ hasPassedAsStandby, id, notReady }) => (to ?? id) === id && notReady !== undefined && !hasPassedAsStandby,
  );
}

/** A deployment restarts a standby and then switches to it, so a switchover gives a new standby time before it refuses. */
export async function awaitWarmUp(
  view: GroupView,
  timers: Timers,
  { signal, timeoutMs = Infinity, to }: { signal?: AbortSignal; timeoutMs?: number; to?: string },
): Promise<void> {
  if (!isWarmingUp(view.state, to)) return;
  const isOver = view.until((state) => !isWarmingUp(state, to), signal);
  await endsWithin(timers, Math.min(WARM_UP_MS_MAX, timeoutMs * SHARE_OF_TIMEOUT), isOver);
}
