import type { Member } from '../environment/simulated-member.js';
import type { Applied } from '../replicas/disk.js';
import { InvariantViolationError } from './invariant-violation.js';

/** Liveness: once the faults are over, one member leads, all others follow it, and all have delivered the same. */
export function hasConverged(members: readonly Member[], sequence: readonly Applied[]): boolean {
  const leaders = members.filter(({ serves }) => serves === 'leading');
  const [leader] = leaders;
  if (leader === undefined || leaders.length > 1) return false;
  return members.every(
    ({ serves, epoch, disk }) =>
      serves !== undefined && epoch === leader.epoch && disk.applied.length === sequence.length,
  );
}

/** @throws InvariantViolationError if the members have not converged in time. */
export function checkConverged(members: readonly Member[], sequence: readonly Applied[]): void {
  if (hasConverged(members, sequence)) return;
  const states = members.map((member) => member.describe()).join('; ');
  throw new InvariantViolationError(
    'Liveness',
    `the members do not come together: ${states}; ${sequence.length} delivered`,
  );
}
