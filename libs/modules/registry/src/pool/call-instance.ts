import type { Timers } from '@corral/client';
import { unlessAborted, withinTimeout } from '@corral/client/internal';
import { kindOf } from '@corral/primitives';
import { whole } from '../check-value.js';
import { CallFailedError, type FailedAttempt, InvalidInstanceError, NoInstanceError } from '../errors.js';
import type { ServiceInstance } from '../instance/instance.js';
import { limits } from '../instance/limits.js';
import { checkOptionNames, POOL_CALL_OPTIONS } from '../option-names.js';
import type { CallOutcome, CallTarget, InstancePool, PickedInstance, PickOptions, PoolCallOptions } from '../types.js';
import { limitConnecting } from './connect-limit.js';
import { discard, isClientError, isServerError, urlOf, wasNotSent } from './http.js';
import { watchRedirects } from './redirects.js';
import type { RetryBudget } from './retry-budget.js';

/** What the calls of one pool share. */
export interface CallParts {
  readonly retries: RetryBudget;
  readonly timers: Timers;
  readonly portName?: string | undefined;
  /** This also offers ejected instances once all others are excluded, because any answer is better than no connection. */
  readonly lastResort: Pick<InstancePool, 'pick'>;
}

/** A call that is aborted with this reason counts neither for its instance nor against it. */
export const NO_VERDICT = new Error('the caller has asked for nothing');

type Send<T> = (target: CallTarget) => T | Promise<T>;

/** How an attempt ended. A response with status 5xx is both an answer and an error; a thrown 4xx is an error and no failure. */
interface Attempt<T> {
  readonly answer?: { readonly value: T };
  readonly error?: unknown;
  readonly isFailure: boolean;
}

/** See `InstancePool.call`. */
export async function callInstance<T>(
  pool: InstancePool,
  send: Send<T>,
  options: PoolCallOptions,
  { lastResort, portName, retries, timers }: CallParts,
): Promise<T> {
  if (typeof send !== 'function') {
    throw new InvalidInstanceError('send', `must be a function such as ({ url }) => fetch(url), not ${kindOf(send)}`);
  }
  checkOptionNames(options, POOL_CALL_OPTIONS);
  const { attemptsMax = 3, exclude, idempotent = false, key, signal, timeoutMs = 30_000 } = options;
  whole('attemptsMax', attemptsMax, 1, limits.checksInARowMax);
  const endsAtMs = timers.nowMs() + timeoutMs;
  await withinTimeout({ timers }, `instances of ${pool.service}`, { signal, timeoutMs }, (call) => pool.ready(call));
  signal?.throwIfAborted();
  retries.earn();
  const tried = new Set(exclude);
  const failed: FailedAttempt[] = [];
  let picked = pool.pick({ key, exclude: tried });
  for (;;) {
    const { instance } = picked;
    const endLimit = limitConnecting(urlOf(instance, portName), () => {
      const other =
        failed.length + 1 < attemptsMax
          ? pickAnother(pool, { key, exclude: new Set(tried).add(instance.id) })
          : undefined;
      other?.done('ignored');
      return other !== undefined;
    });
    const redirects = watchRedirects(urlOf(instance, portName));
    const leftMs = Math.max(1, endsAtMs - timers.nowMs());
    const limitMs = Math.ceil(idempotent ? leftMs / (attemptsMax - failed.length) : leftMs);
    const { answer, error, isFailure } = await withinTimeout(
      { timers },
      `call to ${instance.id}`,
      { signal, timeoutMs: limitMs },
      (call) => attempt(send, instance, portName, call.signal ?? new AbortController().signal),
    ).finally(() => (endLimit(), redirects.end()));
    const isGivenUp = isFailure && signal?.aborted === true;
    picked.done(isGivenUp ? outcomeOfAbort(signal, instance.id) : isFailure ? 'failure' : 'success');
    if (isGivenUp) throw signal.reason;
    if (answer !== undefined && !isFailure) return answer.value;
    if (!isFailure) throw error;
    tried.add(instance.id);
    failed.push({ instanceId: instance.id, error });
    const isUnsent = wasNotSent(error) && !redirects.hasRedirected;
    // All calls to a dead instance fail together, which would exhaust the budget, although they have added no load.
    const isAllowed = isUnsent || (idempotent && retries.isOpen);
    const mayRetry = isAllowed && failed.length < attemptsMax && timers.nowMs() < endsAtMs;
    const next = mayRetry ? pickAnother(isUnsent ? lastResort : pool, { key, exclude: tried }) : undefined;
    if (next !== undefined) {
      if (!isUnsent) retries.spend();
      discard(answer?.value);
      picked = next;
    } else if (answer !== undefined) return answer.value;
    else throw new CallFailedError(pool.service, failed);
  }
}

async function attempt<T>(
  send: Send<T>,
  instance: ServiceInstance,
  portName: string | undefined,
  signal: AbortSignal,
): Promise<Attempt<T>> {
  try {
    const sent = (async () => send({ instance, url: urlOf(instance, portName), signal }))();
    const value = await unlessAborted(sent, signal);
    const isFailure = isServerError(value);
    return { answer: { value }, isFailure, ...(isFailure && { error: new Error(`status ${value.status}`) }) };
  } catch (error) {
    return { error, isFailure: !isClientError(error) };
  }
}

/** The instances at which each abort has ended a call, by its reason. */
const outlasted = new WeakMap<object, Set<string>>();

/** An instance that outlasts the caller's time limit has failed. An abort counts only once for all calls that it ends. */
function outcomeOfAbort(signal: AbortSignal, instanceId: string): CallOutcome {
  if (signal.reason === NO_VERDICT) return 'ignored';
  const reason = (signal.reason === Object(signal.reason) ? signal.reason : signal) as Partial<Error>;
  const known = outlasted.get(reason) ?? new Set();
  if (known.has(instanceId)) return 'ignored';
  outlasted.set(reason, known.add(instanceId));
  return reason.name === 'TimeoutError' ? 'failure' : 'unanswered';
}

/** `undefined` when all that take work have been tried. */
function pickAnother(pool: Pick<InstancePool, 'pick'>, options: PickOptions): PickedInstance | undefined {
  try {
    return pool.pick(options);
  } catch (error) {
    if (error instanceof NoInstanceError) return undefined;
    throw error;
  }
}
