import type { Timers } from '@corral/client';
import { pause } from '@corral/timing';
import type { InstanceDrain } from '../instance/instance-drain.js';
import type { ServiceInstance } from '../instance/instance.js';
import { limits } from '../instance/limits.js';
import type { InstanceActivity } from './caller.js';
import { describeActivity } from './drain-timing.js';

const SAMPLE_MS = 250;
/**
 * An instance counts as idle only after this many samples. Every consumer reads each report, so a pause between two calls must not cause
 * one.
 */
const IDLE_SAMPLES_MIN = 4;
/** Where connections cannot be counted, a pause in the calls is the only sign that the callers have left, so it must be longer. */
const QUIET_SAMPLES_MIN = 20;
/** Every consumer reads each report, so the description of a busy instance is renewed only after this many samples. */
const DETAIL_SAMPLES_MIN = 20;
const RETRY_MS = 1000;

export interface ActivitySource {
  readonly registration: {
    readonly instance: ServiceInstance;
    onChange(listener: () => void): () => void;
    update(patch: { readonly drain: InstanceDrain }, call: { readonly signal: AbortSignal }): Promise<void>;
  };
  /** Returns `undefined` if the process cannot tell. */
  readonly activity: () => InstanceActivity | undefined;
  readonly timers: Timers;
  /** Ends the reports. */
  readonly signal: AbortSignal;
}

/**
 * Publishes in `drain.activity` whether the instance has calls in flight, for as long as it is not UP. That lets an evacuation wait until
 * it is idle. An instance that is UP costs neither a timer nor a write.
 */
export function reportActivity(source: ActivitySource): void {
  const { registration, signal } = source;
  // Only an instance that has registered with this field reports its activity.
  if (registration.instance.drain?.activity === undefined || signal.aborted) return;
  let isReporting = false;
  const begin = (): void => {
    if (isReporting || signal.aborted || registration.instance.status === 'UP') return;
    isReporting = true;
    // `reportUntilUp` rejects only when the signal aborts.
    reportUntilUp(source).then(
      () => {
        isReporting = false;
        begin();
      },
      () => undefined,
    );
  };
  signal.addEventListener('abort', registration.onChange(begin), { once: true });
  begin();
}

async function reportUntilUp({ activity, registration, signal, timers }: ActivitySource): Promise<void> {
  const { minMs } = registration.instance.drain ?? {};
  /** The last report that was written. It is `undefined` after a failed write, whose outcome is unknown. */
  let reported: InstanceDrain | undefined = { activity: 'unknown' };
  let [idleCount, reportAge] = [0, 0];
  let startedCalls = activity()?.startedCalls;
  for (;;) {
    await pause(timers, reported === undefined ? RETRY_MS : SAMPLE_MS, signal);
    const isUp = registration.instance.status === 'UP';
    const sample = isUp ? undefined : activity();
    const found: InstanceDrain = isUp ? { activity: 'unknown' } : drainOf(sample, startedCalls);
    const isQuiet = found.activity !== 'busy' && found.activity !== 'unknown';
    idleCount = isQuiet ? idleCount + 1 : 0;
    startedCalls = sample?.startedCalls;
    const idleCountMin = sample?.hasUncountedConnections === true ? QUIET_SAMPLES_MIN : IDLE_SAMPLES_MIN;
    reportAge += 1;
    const isNews =
      reported === undefined ||
      found.activity !== reported.activity ||
      // An evacuation waits for a call without a limit, so it must learn at once of a call that begins on an open connection.
      (reported.hasOnlyConnections === true && found.activity === 'busy' && found.hasOnlyConnections !== true) ||
      (found.detail !== reported.detail && reportAge >= DETAIL_SAMPLES_MIN);
    if (isNews && (!isQuiet || idleCount >= idleCountMin)) {
      const drain: InstanceDrain = { ...(minMs !== undefined && { minMs }), ...found };
      reportAge = 0;
      reported = await publish(registration, drain, signal).then(
        () => drain,
        () => undefined,
      );
    }
    if (isUp && reported !== undefined) return;
  }
}

/**
 * A platform of 0.7.0 refuses a report with `hasOnlyConnections`, and reads that fact from the text instead. Without any report, its
 * evacuation would wait for ever.
 */
async function publish(
  registration: ActivitySource['registration'],
  drain: InstanceDrain,
  signal: AbortSignal,
): Promise<void> {
  const { hasOnlyConnections, ...olderFields } = drain;
  try {
    await registration.update({ drain }, { signal });
  } catch (error) {
    if (hasOnlyConnections === undefined || signal.aborted) throw error;
    await registration.update({ drain: olderFields }, { signal });
  }
}

function drainOf(activity: InstanceActivity | undefined, startedBefore: number | undefined): InstanceDrain {
  if (activity === undefined) return {};
  const detail = describeActivity(activity, true)?.slice(0, limits.reasonLengthMax);
  if (detail !== undefined) {
    const hasCalls = (activity.calls ?? 0) > 0;
    return {
      activity: activity.isOnlyPolled === true ? 'quiet' : 'busy',
      detail,
      ...(!hasCalls && { hasOnlyConnections: true }),
    };
  }
  // A short call can begin and end between two samples.
  if (activity.startedCalls !== startedBefore) return { activity: 'busy', detail: 'calls that keep arriving' };
  return { activity: activity.hasUncountedConnections === true ? 'quiet' : 'idle' };
}
