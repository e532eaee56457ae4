import type { ActiveEnd, GroupRecord, Handover, LastActive, Transition } from './group-state.js';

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

/** The record after a candidate has become active. `beganAtMs`: when it noticed that there was no active. */
export function activated(
  { handover, lastActive, transitions }: GroupRecord,
  active: LastActive,
  { askedBy, beganAtMs, cause }: Pick<Transition, 'cause' | 'askedBy' | 'beganAtMs'>,
): GroupRecord {
  const transition: Transition = {
    from: lastActive?.id,
    to: active.id,
    cause,
    askedBy,
    oldActive: lastActive?.end,
    ...(lastActive?.id === active.id && lastActive.incarnation !== active.incarnation && { isNewProcess: true }),
    beganAtMs: handover?.atMs ?? beganAtMs,
    activeAtMs: active.sinceMs,
  };
  return { lastActive: active, transitions: [...transitions, transition].slice(-TRANSITIONS_MAX) };
}
