import { type Grant, type GrantEnd, GrantLostError } from '@corral/recipes';
import { clockedSignal, DerivedGrant, leadEachTerm } from '@corral/recipes/internal';
import { onAbort } from '@corral/timing';
import { HOLDINGS } from '../../contract/coordination/holdings.js';
import { acquireHold, type Contender } from '../acquire-hold.js';
import type { LeasedHold } from '../leased-hold.js';
import { routesOf } from '../routes.js';
import { ElectionLine } from './election-line.js';
import { endLease, endLeaseAfterOutage, type RoleContext } from './retries.js';

/**
 * The default time to live of a lease, after which another replica takes over from a crashed one. It leaves room for one renewal at a platform that
 * hangs.
 */
export const TTL_MS = 10_000;
/** A request waits in line for at most this time and is then repeated, because only a missing answer shows that its platform hangs. */
export const WAIT_MS = 10_000;
/** A successor asks again after this time, so that a place whose host has vanished does not stay. */
const SUCCESSOR_WAIT_MS = 60_000;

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
    ttlMs: context.leaseMs ?? TTL_MS,
    waitMs: SUCCESSOR_WAIT_MS,
    routes: routesOf(context.connection, HOLDINGS.election),
  };
  let hasLed = false;
  const campaign = async (): Promise<Grant> => {
    const line = new ElectionLine(context.connection, { hasLed, id, name }, signal);
    hasLed = true;
    try {
      return (await acquire(context, { ...contender, inTurn: (ask) => line.inTurn(ask) }, signal)).grant;
    } finally {
      line.close();
    }
  };
  return leadEachTerm(campaign, action, signal);
}

/** Waits until the process holds the grant, through any outage. */
export async function acquire(
  context: RoleContext,
  contender: Contender,
  signal: AbortSignal,
): Promise<{ grant: Grant; leaseId: string }> {
  const hold = await acquireHold(context.connection, contender, signal);
  return { grant: grantOf(context, hold), leaseId: hold.leaseId };
}

export function grantOf(context: RoleContext, hold: LeasedHold): Grant {
  const { fence } = hold;
  const ended = new AbortController();
  let reason: GrantEnd = 'session-ended';
  onAbort(hold.signal, () => ended.abort(new GrantLostError(fence.path, reason)));
  const release = async (): Promise<void> => {
    reason = 'released';
    // An outage makes all leases run out at once. Each request would cost a starting platform a connection, so they wait for its first answer.
    if (hold.signal.aborted && context.connection.reachability.state === 'suspended')
      return void endLeaseAfterOutage(context, () => hold.release());
    await endLease(context, { path: fence.path }, () => hold.release());
  };
  // Reading the signal of the hold makes the hold check by the clock whether its lease has expired.
  return new DerivedGrant(
    clockedSignal(ended, () => hold.signal.aborted),
    fence,
    release,
  );
}
