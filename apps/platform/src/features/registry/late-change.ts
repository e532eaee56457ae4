import type { HostClock } from '@corral/client/internal';
import type { Call } from '../../core/operations/call.js';

/** This time is longer than a working ensemble needs, and shorter than a client waits before it turns to another platform. */
const PROMPT_MS = 500;

/**
 * Returns the `checkWanted` of a change whose caller need not wait for the answer, such as the last status of a process that exits. The
 * change is dropped only if its caller is gone and it has also been held up, because only then could it undo a newer one.
 */
export function refuseLateChange(call: Call, clock: HostClock): () => void {
  const receivedAtMs = clock.nowMs();
  return () => {
    if (clock.nowMs() - receivedAtMs > PROMPT_MS) call.checkConnected();
  };
}
