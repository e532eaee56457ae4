import type { HostClock } from '@corral/timing';
import type { Call } from '../../core/operations/call.js';

/** This time is longer than a working ensemble needs, and shorter than a client waits before it turns to another platform. */
const PROMPT_MS = 500;

/**
 * Returns the `checkWanted` of a change whose caller need not wait for the answer, such as the last status of a process that exits. The
 * change is dropped if its caller is gone and this platform has held it up, because it could then undo a newer one. A delay before the
 * platform read the request cannot be seen here.
 */
export function refuseLateChange(call: Call, clock: HostClock): () => void {
  const receivedAtMs = clock.nowMs();
  return () => {
    if (clock.nowMs() - receivedAtMs > PROMPT_MS) call.checkConnected();
  };
}
