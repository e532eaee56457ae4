import type { Timers } from '@corral/client';
import { checkPositive, withinTimeout } from '@corral/client/internal';
import { kindOf } from '@corral/primitives';
import { whole } from '../check-value.js';
import { InvalidInstanceError } from '../errors.js';
import { limits } from '../instance/limits.js';
import { checkOptionNames, POOL_CALL_OPTIONS } from '../option-names.js';
import type { CallTarget, InstancePool, PoolCallOptions } from '../types.js';
import { attemptHttp } from './attempt-http.js';
import { urlOf } from './http.js';
import type { RetryBudget } from './retry-budget.js';
import { CALL_TIMEOUT_MS_DEFAULT, type MakeAttempt, tryInstances } from './try-instances.js';

/** What the calls of one pool share. */
export interface CallParts {
  /** Whether the instances are known, so that the call need not set up a wait. */
  readonly isReady: boolean;
  readonly retries: RetryBudget;
  readonly timers: Timers;
  /** The ids of the instances that do not serve HTTP, although others do. */
  readonly withoutHttp: () => readonly string[];
  readonly portName?: string | undefined;
}

/** See `InstancePool.call`. */
export async function callInstance<T>(
  pool: InstancePool,
  send: (target: CallTarget) => T | Promise<T>,
  options: PoolCallOptions,
  { isReady, portName, retries, timers, withoutHttp }: CallParts,
): Promise<T> {
  if (typeof send !== 'function') {
    throw new InvalidInstanceError('send', `must be a function such as ({ url }) => fetch(url), not ${kindOf(send)}`);
  }
  checkOptionNames(options, POOL_CALL_OPTIONS);
  const { attemptsMax, exclude, idempotent, key, signal, timeoutMs = CALL_TIMEOUT_MS_DEFAULT } = options;
  if (attemptsMax !== undefined) whole('attemptsMax', attemptsMax, 1, limits.checksInARowMax);
  const endsAtMs = timers.nowMs() + timeoutMs;
  if (timeoutMs !== Infinity) checkPositive('timeoutMs', timeoutMs);
  if (!isReady) {
    const wait = { signal, timeoutMs: timeoutMs === Infinity ? CALL_TIMEOUT_MS_DEFAULT : timeoutMs };
    await withinTimeout({ timers }, `instances of ${pool.service}`, wait, (call) => pool.ready(call));
  }
  const unfit = withoutHttp();
  const attempt: MakeAttempt<T> = (instance, limit) => {
    const url = urlOf(instance, portName);
    return attemptHttp(url, () => send({ instance, url, signal: limit.signal }), limit);
  };
  const areExcludedDown = unfit.length > 0;
  return tryInstances(pool.service, pool, attempt, {
    attemptsMax,
    areExcludedDown,
    exclude: areExcludedDown ? new Set([...(exclude ?? []), ...unfit]) : exclude,
    idempotent,
    key,
    signal,
    endsAtMs,
    retries,
    timers,
  });
}
