/** This package has no public API. Its exports are for Corral's own packages, and may change in any release. */
export { AsyncQueue } from './async-queue.js';
export { endsWithin, timedSignal, withDeadline, withLimit } from './deadline.js';
export { HostClock } from './host-clock.js';
export { inBatches, readAhead } from './in-batches.js';
export { keepTrying, limitLog, type RetryPolicy } from './keep-trying.js';
export { offLoop, offLoopWork } from './off-loop.js';
export {
  abortReason,
  type LinkedSignal,
  linkSignals,
  onAbort,
  pause,
  pauseUnlessAborted,
  unlessAborted,
  untilAborted,
} from './on-abort.js';
export { systemTimers, type Timers } from './timers.js';
