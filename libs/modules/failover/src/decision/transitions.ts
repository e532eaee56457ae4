import type { ActiveEnd, CandidateReport, GroupRecord, Handover, LastActive, Transition } from './group-state.js';

/** How many transitions a group remembers. */
export const TRANSITIONS_MAX = 100;

export const NEW_GROUP: GroupRecord = { transitions: [] };

/** The record after the time of the last active has ended. */
export function ended(record: GroupRecord, end: ActiveEnd): GroupRecord {
  return record.lastActive === undefined ? record : { ...record, lastActive: { ...record.lastActive, end } };
}

/** The record after an active has decided to step down. Unless it `isStopped`, the next active fences it. */
export function steppedDown(record: GroupRecord, handover: Handover, isStopped: boolean): GroupRecord {
  return { ...(isStopped ? ended(record, 'stopped') : record), handover };
}

/** Returns the last moment at which the last active is known to have been at work. Every report of an outage begins there. */
export function endOfTerm(
  { handover, lastActive }: GroupRecord,
  candidates: readonly CandidateReport[],
): number | undefined {
  if (lastActive === undefined) return undefined;
  const lost = candidates.find(({ lostTerm }) => lostTerm?.token === lastActive.token)?.lostTerm;
  return handover?.atMs ?? lost?.atMs ?? lastActive.aliveAtMs;
}

/** The record after a candidate has become active. `endedAtMs` is the end of the term before, if that is known. */
export function activated(
  { lastActive, transitions }: GroupRecord,
  active: LastActive,
  { askedBy, cause, endedAtMs }: Pick<Transition, 'cause' | 'askedBy'> & { readonly endedAtMs: number | undefined },
): GroupRecord {
  const activeAtMs = active.sinceMs;
  // The two times come from different hosts, whose clocks may differ a little.
  const beganAtMs = Math.min(endedAtMs ?? activeAtMs, activeAtMs);
  const transition: Transition = {
    from: lastActive?.id,
    to: active.id,
    cause,
    askedBy,
    oldActive: lastActive?.end,
    ...(lastActive?.id === active.id && lastActive.incarnation !== active.incarnation && { isNewProcess: true }),
    beganAtMs,
    activeAtMs,
    ...(endedAtMs !== undefined && { gapMs: activeAtMs - beganAtMs }),
  };
  return { lastActive: active, transitions: [...transitions, transition].slice(-TRANSITIONS_MAX) };
}
