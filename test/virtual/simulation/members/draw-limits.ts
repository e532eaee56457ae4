import { DEFAULT_ENSEMBLE_LIMITS, DEFAULT_MEMBER_OPTIONS, type EnsembleOptions } from '@corral/member';
import type { Prng } from '../../../harness/prng.js';

/** Draws the limits of a member's queues and batches. Small limits are frequent, so that runs reach them. */
export function drawLimits(
  prng: Prng,
): Pick<EnsembleOptions, 'limits' | 'outstandingBytesMax' | 'outstandingRequestsMax'> {
  const usual = DEFAULT_ENSEMBLE_LIMITS;
  return {
    outstandingRequestsMax: prng.pick([1, 5, DEFAULT_MEMBER_OPTIONS.outstandingRequestsMax]),
    outstandingBytesMax: prng.pick([100, 2_000, DEFAULT_MEMBER_OPTIONS.outstandingBytesMax]),
    limits: {
      outstandingBytesMax: prng.pick([0, 100, 1_000, usual.outstandingBytesMax]),
      applySliceMs: prng.pick([0, usual.applySliceMs]),
      transactionsPerClockRead: prng.pick([1, 3, usual.transactionsPerClockRead]),
      queuedDuringSyncBytesMax: prng.pick([5_000, usual.queuedDuringSyncBytesMax]),
      syncSliceMs: prng.pick([0, usual.syncSliceMs]),
      replayBytes: prng.pick([1, 500, usual.replayBytes]),
    },
  };
}
