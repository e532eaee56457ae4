/** Carries a claim out on the znodes of a job. A platform and a replica with a session both call this. */
import { type Client, MultiError, NotEmptyError, ops } from '@corral/client';
import { isOvertaken } from '../compare-and-set.js';
import { leave } from '../contenders/contender.js';
import { HeldGrant } from '../grant/held-grant.js';
import { SessionGuard } from '../grant/session-guard.js';
import { isSessionTrouble } from '../session-trouble.js';
import { decideClaim, mayLeaveToOthers } from './decide-claim.js';
import { openRunOf } from './due.js';
import type { ClaimedRun, ClaimRefusal, JobClaim } from './job-claim.js';
import { jobLockPathOf, type JobRecord, type JobRun } from './job-record.js';
import { prepareJob, readJob, recordWrite, type StoredJob, storeRun } from './job-store.js';

export interface ClaimContext {
  readonly client: Client;
  /** Returns the time by the servers' clock. */
  nowMs(): number;
  /** Whether the host of the claiming replica is evacuated. */
  isHostEvacuated(): Promise<boolean>;
  readonly signal: AbortSignal | undefined;
}

/** Claims once. It repeats only after another claim was faster or the connection was lost. @throws NewerRecordError, ServerError */
export async function claimRun(
  context: ClaimContext,
  name: string,
  claim: JobClaim,
): Promise<ClaimedRun | ClaimRefusal> {
  for (;;) {
    context.signal?.throwIfAborted();
    try {
      const answer = await tryClaim(context, name, claim);
      if (answer !== undefined) return answer;
    } catch (error) {
      const isLockTaken = error instanceof MultiError && error.cause instanceof NotEmptyError;
      if (!isLockTaken && !isOvertaken(error) && !isSessionTrouble(error)) throw error;
    }
  }
}

/** Resolves with `undefined` if the lock was lost before the run could begin. */
async function tryClaim(
  context: ClaimContext,
  name: string,
  claim: JobClaim,
): Promise<ClaimedRun | ClaimRefusal | undefined> {
  const { client, signal } = context;
  const job = await readJob(client, name, { signal });
  const mayTakeOver = !job.isLocked && openRunOf(job.record) !== undefined;
  const isHostEvacuated = mayTakeOver && (await context.isHostEvacuated());
  const { answer, record } = decideClaim({ ...job, isHostEvacuated, nowMs: context.nowMs() }, claim);
  if (record !== job.record && !job.exists) await prepareJob(client, name, signal);
  if (typeof answer === 'string') {
    if (record !== job.record) await client.multi([recordWrite(job, record)], { signal });
    return answer;
  }
  await SessionGuard.of(client).confirmed(signal);
  const lock = await lockWithRecord(client, job, record, claim.process);
  if (!lock.isHeld) return undefined;
  const finish = (run: JobRun, limit?: AbortSignal): Promise<void> => storeRun(client, name, run, { signal: limit });
  try {
    // An evacuation that has not seen this lock relies on the claim seeing the evacuation, so this check follows the lock.
    if (!mayLeaveToOthers(claim) || !(await context.isHostEvacuated())) return { run: answer, lock, finish };
    await finish({ ...answer, state: 'interrupted' }, signal);
  } catch (error) {
    lock.release().catch(() => undefined);
    throw error;
  }
  await lock.release();
  return 'off';
}

/**
 * Writes the record and takes the lock in one transaction, so that a claim which loses leaves nothing behind. A transaction cannot check
 * that a znode has no children, but it can delete the znode and create it again. The holder is then the first contender of a `Mutex`.
 */
async function lockWithRecord(client: Client, job: StoredJob, record: JobRecord, id: string): Promise<HeldGrant> {
  const parent = jobLockPathOf(record.name);
  const path = `${parent}/_c_${client.lifetime.host.newId()}-lock-0000000000`;
  const changes = [
    recordWrite(job, record),
    ...(job.hasLockZnode ? [ops.delete(parent)] : []),
    ops.create(parent, undefined, { mode: 'container' }),
    ops.create(path, id, { mode: 'ephemeral' }),
    // Only the result of a `set` has the stat on every server.
    ops.set(path, id),
  ];
  const release = (): Promise<void> => leave(client, { path });
  try {
    const result = (await client.multi(changes)).at(-1)!;
    const { czxid, ephemeralOwner } = (result as Extract<typeof result, { type: 'set' }>).stat;
    const lock = new HeldGrant(SessionGuard.of(client), { token: czxid, path }, release);
    if (ephemeralOwner !== client.sessionId) lock.end('session-ended');
    return lock;
  } catch (error) {
    // The transaction may have been applied. The claim then finds its own run without a lock, and takes it again.
    if (isSessionTrouble(error)) await release();
    throw error;
  }
}
