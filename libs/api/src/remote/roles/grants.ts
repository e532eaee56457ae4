import { onAbort } from '@corral/client/internal';
import { type Grant, type GrantEnd, GrantLostError } from '@corral/recipes';
import { clockedSignal, DerivedGrant, type JobTurn, leadEachTerm, thenRelease } from '@corral/recipes/internal';
import type { Holdable } from '../../contract/coordination/coordination.js';
import { type HoldingOperations, HOLDINGS } from '../../contract/coordination/holdings.js';
import { JOBS } from '../../contract/coordination/jobs.js';
import type { HeldLease, JobState } from '../../contract/coordination/responses.js';
import { isProblem, ProblemError } from '../../contract/problem.js';
import { LeasedHold } from '../leased-hold.js';
import { type Routes, routesOf } from '../routes.js';
import { endLease, type RoleContext, untilAnswered } from './retries.js';

/**
 * The time to live of a lease, after which another replica takes over from a crashed one. It leaves room for one renewal at a platform that
 * hangs.
 */
export const TTL_MS = 10_000;
/** A request waits in line for at most this time and is then repeated, because only a missing answer shows that its platform hangs. */
export const WAIT_MS = 10_000;
/** A process that waits for a job asks again after a tenth of the time that it has waited, within these limits. */
const POLL_MS_MIN = 100;
const POLL_MS_MAX = 5000;
/**
 * A process that gives up waits this long for the answer to a request that takes no place in line. The answer may already carry a lease,
 * which would block the others for its whole time to live unless the process reads and releases it.
 */
const LAST_ANSWER_MS = 1000;

export interface Contender extends Holdable {
  readonly id: string;
  /** How long one request waits in line. With 0, the process takes no place in line, and asks again later. */
  readonly waitMs: number;
  readonly routes: Pick<Routes<HoldingOperations>, 'acquire' | 'release' | 'renew'>;
}

/** Runs the action whenever this process leads, as `Election.run` does. */
export function lead(
  context: RoleContext,
  { id, name }: Pick<Contender, 'id' | 'name'>,
  action: (grant: Grant) => Promise<void>,
  signal: AbortSignal,
): Promise<void> {
  const contender: Contender = {
    kind: 'election',
    name,
    id,
    waitMs: WAIT_MS,
    routes: routesOf(context.connection, HOLDINGS.election),
  };
  return leadEachTerm(async () => (await acquire(context, contender, signal)).grant, action, signal);
}

/** Waits for the lock of a job, and holds it until the action has ended. @throws GrantLostError if it was lost meanwhile */
export async function inTurn<T>(
  context: RoleContext,
  { id, name }: Pick<Contender, 'id' | 'name'>,
  action: (turn: JobTurn) => Promise<T>,
  signal: AbortSignal,
): Promise<T> {
  const { connection } = context;
  const routes = routesOf(connection, JOBS);
  // The process polls instead of waiting in line, because a place in line belongs to a platform's session. After a crash of that platform,
  // the place would block the job for longer than a firing may last.
  const { grant, leaseId } = await acquire(context, { kind: 'lock', name, id, waitMs: 0, routes }, signal);
  const limit = { signal: grant.signal, timeoutMs: TTL_MS / 2 };
  const read = (): Promise<JobState> => untilAnswered(connection, grant.signal, () => routes.get({ name }, limit));
  const turn: JobTurn = {
    grant,
    lastRunMs: async () => (await read()).lastRunMs,
    serverTimeMs: async () => (await read()).serverTimeMs,
    recordRun: async (dueAtMs) => {
      try {
        await untilAnswered(connection, grant.signal, () => routes.recordRun({ name, leaseId, dueAtMs }, limit));
      } catch (error) {
        if (grant.isHeld) throw error;
      }
    },
  };
  return thenRelease(grant, async () => {
    const result = await action(turn);
    grant.throwIfLost();
    return result;
  });
}

/** Waits until the process holds the grant, through any outage. */
export async function acquire(
  context: RoleContext,
  contender: Contender,
  signal: AbortSignal,
): Promise<{ grant: Grant; leaseId: string }> {
  const { connection } = context;
  const { clock } = connection;
  for (const startedMs = clock.nowMs(); ;) {
    const lease = await requestLease(context, contender, signal);
    if (lease === undefined) {
      const pauseMs = Math.min(POLL_MS_MAX, Math.max(POLL_MS_MIN, (clock.nowMs() - startedMs) / 10));
      if (contender.waitMs === 0) await clock.sleep(pauseMs, signal);
      continue;
    }
    const hold = new LeasedHold(connection, contender, TTL_MS, lease);
    try {
      await hold.start(signal, (renew) => untilAnswered(connection, signal, renew));
      return { grant: grantOf(context, hold), leaseId: lease.leaseId };
    } catch (error) {
      // The lease has ended during an outage, so the process asks again.
      if (!isProblem(error, 'not-found')) throw error;
    }
  }
}

/** Requests a lease once. Resolves with `undefined` if another process is still the holder. */
async function requestLease(
  { connection }: RoleContext,
  { id, kind, name, routes, waitMs }: Contender,
  signal: AbortSignal,
): Promise<HeldLease | undefined> {
  const request = { kind, name, id, ttlMs: TTL_MS, waitMs };
  const [givenUp, ended] = [new AbortController(), new AbortController()];
  const giveUp = (): void => givenUp.abort(signal.reason);
  const stopListening = onAbort(signal, () => {
    if (waitMs > 0) giveUp();
    else connection.clock.sleep(LAST_ANSWER_MS, ended.signal).then(giveUp, () => undefined);
  });
  try {
    return await untilAnswered(connection, signal, () =>
      routes.acquire(request, { timeoutMs: waitMs + TTL_MS / 2, signal: givenUp.signal }),
    );
  } catch (error) {
    if (isProblem(error, 'held')) return undefined;
    if (!isProblem(error, 'not-found')) throw error;
    throw new ProblemError('not-found', `the platform has no route for ${name}; upgrade the platforms`, {
      cause: error,
    });
  } finally {
    stopListening();
    ended.abort();
  }
}

function grantOf(context: RoleContext, hold: LeasedHold): Grant {
  const { fence } = hold;
  const ended = new AbortController();
  let reason: GrantEnd = 'session-ended';
  onAbort(hold.signal, () => ended.abort(new GrantLostError(fence.path, reason)));
  const release = (): Promise<void> => {
    reason = 'released';
    return endLease(context, { path: fence.path }, () => hold.release());
  };
  // Reading the signal of the hold makes the hold check by the clock whether its lease has expired.
  return new DerivedGrant(
    clockedSignal(ended, () => hold.signal.aborted),
    fence,
    release,
  );
}
