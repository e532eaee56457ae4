/** The record may always name more members and fewer acknowledgements than the database uses, and never the opposite. */
import type { Standbys } from '../database/lifecycle.js';
import { comparePositions, type ReportedPosition } from '../database/position.js';
import { type Member, type Membership, type ReplicaTraits, standbysOf } from '../database/replica-state.js';
import type { Candidate } from '../decision/group-state.js';

export const memberOf = (id: string, { acknowledges, failsafeAddress, failsafeKey }: ReplicaTraits): Member => ({
  id,
  acknowledges,
  failsafeAddress,
  failsafeKey,
});

/** Covers the writes that were acknowledged under either membership. */
export function widened(recorded: Membership, wanted: Membership): Membership {
  const members = new Map(recorded.members.map((member) => [member.id, member]));
  for (const member of wanted.members) {
    const acknowledges = member.acknowledges || members.get(member.id)?.acknowledges === true;
    members.set(member.id, { ...member, acknowledges });
  }
  const counts = [wanted, ...(recorded.members.length > 0 ? [recorded] : [])].map((each) => each.synchronousCount);
  return { synchronousCount: Math.min(...counts), members: [...members.values()].sort(byId) };
}

export interface Primary {
  readonly id: string;
  readonly timeline: number;
  readonly synchronousCount: number;
}

/** The members without those that are `gone`, and with the candidates that have joined. Too few are never left to acknowledge a write. */
export function wantedMembership(
  recorded: Membership,
  candidates: readonly Candidate[],
  gone: ReadonlySet<string>,
  { id: activeId, synchronousCount, timeline }: Primary,
): Membership {
  const members = new Map(recorded.members.map((member) => [member.id, member]));
  for (const candidate of candidates) {
    const { id, replication } = candidate;
    if (replication !== undefined && isAttached(candidate, timeline)) members.set(id, memberOf(id, replication));
  }
  const all = { synchronousCount, members: [...members.values()].sort(byId) };
  const present = { synchronousCount, members: all.members.filter(({ id }) => !gone.has(id)) };
  return standbysOf(present, activeId).acknowledging.length >= synchronousCount ? present : all;
}

/** Whether a candidate receives the active's data, or is about to: some databases let a standby connect only after it was admitted. */
export const isAttached = ({ problem, replication }: Candidate, timeline: number): boolean =>
  replication?.joined === timeline && (replication.role === 'standby' || problem === undefined);

/** Whether enough of these standbys have everything up to `barrier`, so that writes acknowledged by other standbys are safe with them. */
export function haveReached(standbys: Standbys, candidates: readonly Candidate[], barrier: ReportedPosition): boolean {
  const reached = candidates.filter(
    ({ id, replication }) =>
      standbys.acknowledging.includes(id) &&
      replication?.role === 'standby' &&
      comparePositions(replication.position, barrier) >= 0,
  );
  return reached.length >= standbys.synchronousCount;
}

export const isSameMembership = (a: Membership, b: Membership): boolean => textOf(a) === textOf(b);

const textOf = ({ members, synchronousCount }: Membership): string =>
  JSON.stringify([
    synchronousCount,
    members.map((each) => [each.id, each.acknowledges, each.failsafeAddress, each.failsafeKey]),
  ]);

const byId = (a: Member, b: Member): number => (a.id < b.id ? -1 : 1);
