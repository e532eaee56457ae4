/**
 * The rules of a call to a service, for every transport: which instance gets it, when another one is tried, and what counts against an
 * instance. A transport only makes an attempt, and says how it has ended. `instance-pool.ts` does that for HTTP, and `@corral/nest` for TCP
 * and gRPC. A call is repeated only if no instance has seen it, or if its caller says that it is idempotent.
 */
import { CallTimeoutError, type Timers } from '@corral/client';
import { timedSignal } from '@corral/timing';
import { CallFailedError, type FailedAttempt, NoInstanceError } from '../errors.js';
import type { ServiceInstance } from '../instance/instance.js';
import type { CallOutcome, InstancePool, PickedInstance, PickOptions, PoolCallOptions } from '../types.js';

export const CALL_TIMEOUT_MS_DEFAULT = 30_000;

/** A call that is aborted with this reason counts neither for its instance nor against it. */
export const NO_VERDICT = new Error('the caller has asked for nothing');

/** How an attempt ended. A response with status 5xx is both an answer and an error; a thrown 4xx is an error and no failure. */
export interface Attempt<T> {
  readonly answer?: { readonly value: T };
  readonly error?: unknown;
  readonly isFailure: boolean;
  /** Whether the request has not left this process, so that it can be repeated safely. */
  readonly isUnsent?: boolean;
  /** Whether the instance has refused the request without acting on it, because it is not the active. */
  readonly isMisdirected?: boolean;
  /** Frees an answer that the caller will not get. */
  readonly discard?: () => void;
}

export interface AttemptLimits {
  readonly signal: AbortSignal;
  /** A slow connection is given up only while this returns true, because a slow instance is better than none. */
  readonly hasAlternative: () => boolean;
}

/** Makes one attempt. It reports a failure in its result, and does not reject. */
export type MakeAttempt<T> = (instance: ServiceInstance, limits: AttemptLimits) => Promise<Attempt<T>>;

export interface TryOptions extends Omit<PoolCallOptions, 'timeoutMs'>, PickOptions {
  readonly timers: Timers;
  /** The end of the whole call. By default, it has no limit. */
  readonly endsAtMs?: number;
  /** Without a budget, only an unsent call is repeated. */
  readonly retries?: RetryBudget;
}

/** The pool must be ready. @throws CallFailedError, NoInstanceError, the signal's reason, the error of an attempt that is no failure */
export async function tryInstances<T>(
  service: string,
  pool: Pick<InstancePool, 'pick'>,
  makeAttempt: MakeAttempt<T>,
  options: TryOptions,
): Promise<T> {
  const { attemptsMax = 3, endsAtMs = Infinity, exclude, idempotent = false, key, retries, signal, timers } = options;
  signal?.throwIfAborted();
  retries?.earn();
  const tried = new Set(exclude);
  const failed: FailedAttempt[] = [];
  let picked = pool.pick({ key, exclude: tried, areExcludedDown: options.areExcludedDown });
  for (;;) {
    const { instance } = picked;
    const hasAlternative = (): boolean => {
      if (failed.length + 1 >= attemptsMax) return false;
      const other = pickAnother(pool, { key, exclude: new Set(tried).add(instance.id) });
      other?.done('ignored');
      return other !== undefined;
    };
    const leftMs = Math.max(1, endsAtMs - timers.nowMs());
    const limitMs = Math.ceil(idempotent ? leftMs / (attemptsMax - failed.length) : leftMs);
    const late = (): Error => new CallTimeoutError(`call to ${instance.id}`, limitMs);
    // A signal costs as much as the rest of a call, so an attempt without a time limit gets the caller's.
    const limit = limitMs === Infinity && signal ? undefined : timedSignal(timers, limitMs, [signal], late);
    const attempt = await makeAttempt(instance, { signal: limit?.signal ?? signal!, hasAlternative });
    limit?.release();
    const { answer, error, isFailure, isUnsent = false } = attempt;
    const isGivenUp = isFailure && signal?.aborted === true;
    picked.done(isGivenUp ? outcomeOfAbort(signal, instance.id) : isFailure ? 'failure' : 'success');
    if (isGivenUp) throw signal.reason;
    if (answer !== undefined && !isFailure) return answer.value;
    if (!isFailure) throw error;
    tried.add(instance.id);
    failed.push({ instanceId: instance.id, error });
    // All calls to a dead instance fail together, which would exhaust the budget, although they have added no load.
    const isAllowed = isUnsent || (idempotent && retries?.isOpen === true);
    const mayRetry = isAllowed && failed.length < attemptsMax && timers.nowMs() < endsAtMs;
    const next = mayRetry ? pickAnother(pool, { key, exclude: tried, areExcludedDown: isUnsent }) : undefined;
    if (next !== undefined) {
      if (!isUnsent) retries?.spend();
      attempt.discard?.();
      picked = next;
    } else if (answer !== undefined) return answer.value;
    else throw new CallFailedError(service, failed);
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

/** Retries that a pool may make at once before calls have earned new ones. */
const SAVED_MAX = 10;
const EARNED_PER_CALL = 0.2;

/** Bounds the retries of a pool to a fifth of its calls, so that retries do not multiply the load of a service that is failing. */
export class RetryBudget {
  #saved = SAVED_MAX;

  /** A new call earns a part of a retry. */
  earn(): void {
    this.#saved = Math.min(SAVED_MAX, this.#saved + EARNED_PER_CALL);
  }

  /** Whether a retry may be made. */
  get isOpen(): boolean {
    return this.#saved >= 1;
  }

  /** A retry is made. */
  spend(): void {
    this.#saved -= 1;
  }
}
