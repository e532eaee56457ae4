import { withinTimeout } from '@corral/client/internal';
import type { Active } from '@corral/failover';
import { NoInstanceError } from '@corral/registry';
import type { Attempt, AttemptLimits } from '@corral/registry/internal';
import type { HostClock } from '@corral/timing';
import { anySignal } from '../http/any-signal.js';
import type { RoleHolders } from './role-holders.js';

/** The group is followed in memory, so looking for a new active costs no request. Calls pile up while there is none, so each slows down. */
const POLL = { minMs: 20, maxMs: 250, growth: 1.1 };
/** An active that has refused a request may be starting or stopping. Each refusal in its term doubles the pause before it is asked again. */
const RETRY_LIMITS = { minMs: 50, maxMs: 2000 };
/** A call that has no answer yet looks this often whether its active is lost. */
const LOSS_CHECK_MS = 500;

export interface ActiveRoutes {
  readonly holders: Pick<RoleHolders, 'activeOf'> & Partial<Pick<RoleHolders, 'isLost'>>;
  readonly clock: HostClock;
  /** How long a call waits for an active, even if its own limit is longer. */
  readonly vacantMsMax?: number;
}

export interface ActiveCall {
  readonly signal: AbortSignal | undefined;
  readonly timeoutMs: number | undefined;
  readonly mayRepeat: () => boolean;
}

/**
 * The rules of a call to the active of a failover group, for every transport. The call waits while there is no active, and is repeated
 * until one has acted on it. `makeAttempt` gets an active that has an address, and must end when its signal aborts.
 * @throws NoInstanceError if the group has no active within the time limit; Error if the active is lost before it answers; the error of the last attempt
 */
export async function tryActive<T>(
  { clock, holders, vacantMsMax = Infinity }: ActiveRoutes,
  group: string,
  makeAttempt: (active: Active, limits: AttemptLimits) => Promise<Attempt<T>>,
  { mayRepeat, ...limits }: ActiveCall,
): Promise<T> {
  let isVacant = false;
  const vacantUntilMs = clock.nowMs() + vacantMsMax;
  const calling = withinTimeout({ timers: clock }, `call to the active of ${group}`, limits, async (limit) => {
    const signal = limit.signal ?? new AbortController().signal;
    let refusal: { readonly token: number | undefined; readonly pauseMs: number; readonly untilMs: number } | undefined;
    for (let pollMs = POLL.minMs; ; await clock.sleep(pollMs, signal)) {
      const active = await holders.activeOf(group, { signal });
      const { address, token } = active ?? {};
      isVacant = address === undefined;
      if (isVacant && clock.nowMs() >= vacantUntilMs) throw new Error('no active');
      pollMs = isVacant ? Math.min(POLL.maxMs, Math.ceil(pollMs * POLL.growth)) : POLL.minMs;
      const last = refusal?.token === token ? refusal : undefined;
      if (isVacant || clock.nowMs() < (last?.untilMs ?? -Infinity)) continue;
      const loss = watchLoss({ clock, holders }, group, active!);
      const attempt = await makeAttempt(active!, {
        signal: anySignal(signal, loss.signal),
        hasAlternative: mayRepeat,
      }).finally(loss.stop);
      if (!(attempt.isUnsent === true || attempt.isMisdirected === true) || !mayRepeat()) {
        if (attempt.answer === undefined) throw attempt.error;
        return attempt.answer.value;
      }
      attempt.discard?.();
      const pauseMs = last === undefined ? RETRY_LIMITS.minMs : Math.min(RETRY_LIMITS.maxMs, 2 * last.pauseMs);
      refusal = { token, pauseMs, untilMs: clock.nowMs() + pauseMs };
    }
  });
  return calling.catch((error: unknown) => {
    if (!isVacant || limits.signal?.aborted === true) throw error;
    throw new NoInstanceError(`${group}.active`, 0, undefined, 'the failover group has no active with an address');
  });
}

/** An active that is frozen or has vanished keeps its connections open. One that hands over in order finishes its calls. */
function watchLoss(
  { clock, holders }: ActiveRoutes,
  group: string,
  active: Active,
): { signal: AbortSignal; stop: () => void } {
  const lost = new AbortController();
  let isOver = false;
  if (holders.isLost === undefined) return { signal: lost.signal, stop: () => undefined };
  const cancel = clock.background.every(LOSS_CHECK_MS, () => {
    const end = (isLost: boolean): void => {
      if (isLost && !isOver)
        lost.abort(
          new Error(
            `${active.id} has lost the role of the active of ${group} without answering; it may have acted on the request`,
          ),
        );
    };
    holders.isLost?.(group, active).then(end, () => undefined);
  });
  const stop = (): void => {
    isOver = true;
    cancel();
  };
  return { signal: lost.signal, stop };
}
