import type { Timers } from '@corral/client';
import type { Logger } from '@corral/primitives';
import { linkSignals, pause } from '@corral/timing';
import { awaitDrain, type DrainWait } from '../callers/await-drain.js';
import { whole } from '../check-value.js';
import { checkGrace } from '../instance/check-instance.js';
import type { InstancePatch, InstanceStatus, ServiceInstance } from '../instance/instance.js';
import { limits } from '../instance/limits.js';
import type { DrainOptions, Registration } from '../types.js';

/** What a drain requires besides the registration, whether that lives by a session or by a lease. */
export interface DrainDependencies extends Pick<DrainWait, 'ask'> {
  readonly isReachable: () => boolean;
  /** This signal aborts when the registration leaves. */
  readonly left: AbortSignal;
  readonly timers: Timers;
  readonly logger: Logger;
}

/** Sets the status `DRAINING`, waits, and deregisters. */
export async function drainRegistration(
  registration: Pick<Registration, 'instance' | 'leave' | 'update'>,
  { ask, isReachable, left, logger, timers }: DrainDependencies,
  { activity, confirmWithinMs, graceMs, onDeadline, restartsWithinMs, signal }: DrainOptions,
): Promise<void> {
  checkGrace(graceMs);
  if (confirmWithinMs !== undefined) whole('confirmWithinMs', confirmWithinMs, 1, limits.drainGraceMsMax);
  if (left.aborted) return;
  const { id, service } = registration.instance;
  // If the ensemble is unreachable, the drain does not wait for this write. The grace still lets requests in progress finish.
  const written = registration.update({ status: 'DRAINING' }, { signal }).catch(() => undefined);
  if (isReachable()) await written;
  const cut = linkSignals(left, signal);
  if (confirmWithinMs === undefined || !isReachable()) {
    await pause(timers, graceMs, cut.signal).catch(() => undefined);
  } else {
    await awaitDrain({
      activity,
      confirmWithinMs,
      graceMs,
      onDeadline,
      restartsWithinMs,
      timers,
      signal: cut.signal,
      ask,
      logger: (level, message, fields) => logger(level, message, { service, id, ...fields }),
    });
  }
  cut.release();
  await registration.leave();
}

/**
 * Returns the patch with the status that the process itself means. A patch may be a copy of the registered instance, and the status in that
 * copy is an override unless the program has changed it.
 */
export function withOwnStatus(patch: InstancePatch, shown: InstanceStatus): InstancePatch {
  const { ownStatus, status } = patch as Partial<ServiceInstance>;
  const isCopied = ownStatus !== undefined && status !== 'UP' && [status, 'UP'].includes(shown);
  return isCopied ? { ...patch, status: ownStatus } : patch;
}
