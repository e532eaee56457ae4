/** Claims and finishes the runs of jobs through a platform, with one request each. */
import type { ClaimedRun, ClaimRefusal, JobClaim, JobRun } from '@corral/recipes/internal';
import { onAbort } from '@corral/timing';
import { JOBS, type StoredRunDto } from '../../contract/coordination/jobs.js';
import type { ClaimAnswer, HeldLease } from '../../contract/coordination/responses.js';
import { isProblem } from '../../contract/problem.js';
import type { Connection } from '../connection.js';
import { LeasedHold } from '../leased-hold.js';
import { routesOf } from '../routes.js';
import { grantOf, TTL_MS } from './grants.js';
import { type RoleContext, untilAnswered } from './retries.js';

/** A process that stops waits this long for the answer to a claim, because a run that it does not give back would count as a crash. */
const LAST_ANSWER_MS = 1000;
const ANSWER_MS = TTL_MS / 2;

/** Waits through any outage. `claimNow` is called for each request, because a claim holds the time. */
export async function claimThroughPlatform(
  context: RoleContext,
  name: string,
  claimNow: () => JobClaim,
  { signal, silenceMs = 0 }: { readonly signal: AbortSignal; readonly silenceMs?: number | undefined },
): Promise<ClaimedRun | ClaimRefusal> {
  const { connection } = context;
  // A holder gives up a twentieth of its lease early.
  const ttlMs = TTL_MS + Math.ceil(silenceMs * 1.06);
  let askedAtMs = 0;
  const { lease, outcome, run } = await untilAnswered(connection, signal, () => {
    askedAtMs = connection.clock.nowMs();
    return sendClaim(connection, { ...claimNow(), name, ttlMs }, signal);
  });
  if (outcome !== 'run') return outcome;
  try {
    return await holdRun(context, { name, run: run!, lease: lease!, ttlMs, askedAtMs });
  } catch (error) {
    // The lease has ended before its first renewal. The next claim finds its own run.
    if (isProblem(error, 'not-found') || connection.reachability.isOutage(error)) return 'wait';
    throw error;
  }
}

async function sendClaim(
  connection: Connection,
  request: JobClaim & { readonly name: string; readonly ttlMs: number },
  signal: AbortSignal,
): Promise<ClaimAnswer> {
  const givenUp = new AbortController();
  let cancel: (() => void) | undefined;
  const stopListening = onAbort(signal, () => {
    cancel = connection.clock.after(LAST_ANSWER_MS, () => givenUp.abort(signal.reason));
  });
  try {
    return await routesOf(connection, JOBS).claim(request, { timeoutMs: ANSWER_MS, signal: givenUp.signal });
  } finally {
    stopListening();
    cancel?.();
  }
}

interface GrantedClaim {
  readonly name: string;
  readonly run: JobRun;
  readonly lease: HeldLease;
  readonly ttlMs: number;
  readonly askedAtMs: number;
}

async function holdRun(
  context: RoleContext,
  { askedAtMs, lease, name, run, ttlMs }: GrantedClaim,
): Promise<ClaimedRun> {
  const { connection } = context;
  const routes = routesOf(connection, JOBS);
  let isFinished = false;
  // The platform releases the lease when it stores the outcome.
  const release: typeof routes.release = async (hold, limit) => (isFinished ? undefined : routes.release(hold, limit));
  const hold = new LeasedHold(
    connection,
    { kind: 'lock', name, routes: { renew: routes.renew, release } },
    ttlMs,
    lease,
  );
  await hold.start(askedAtMs, undefined);
  const finish: ClaimedRun['finish'] = async (ended, signal) => {
    const request = { ...reportOf(ended), name, leaseId: lease.leaseId };
    await untilAnswered(connection, signal, () => routes.finish(request, { signal, timeoutMs: ANSWER_MS }));
    isFinished = true;
  };
  return { run, lock: grantOf(context, hold), finish };
}

/** Returns what a replica reports of a run. The record keeps the other fields. */
export function reportOf(run: JobRun): StoredRunDto {
  const { attempt, beganAtMs, dueAtMs, endedAtMs, error, hasArguments, host, process, stack, state } = run;
  return { dueAtMs, state, attempt, process, host, beganAtMs, endedAtMs, error, stack, hasArguments };
}
