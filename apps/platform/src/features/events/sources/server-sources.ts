import { EVENT_PATHS, type EventDraft } from '@corral/api/internal';
import { decodeRecord } from '@corral/primitives';
import { addressOf, type MemberAnswer } from '../../admin/members/ensemble-survey.js';
import { intact, type Source } from './source.js';

/** The data that a platform announces in its ephemeral znode. */
export interface PlatformFact {
  readonly name: string;
  readonly host: string;
  readonly state: 'reconnected' | 'started' | 'stopped';
}

export const platformSource: Source<PlatformFact> = {
  pattern: `${EVENT_PATHS.observers}/*`,
  // The zxid makes each announcement a new fact, which moves the head of the log past it. See `TreeObserver.sinceZxid`.
  factOf: ({ data, stat }) => ({ ...intact(decodeRecord<PlatformFact>(data.toString('utf8'))), zxid: stat.mzxid }),
  // The znode of a lost platform outlives its last write by a session timeout, so a deletion right after a change means a graceful stop.
  lastChange: (before) => ({ ...before, state: 'stopped' }),
  describe({ after, before, isWitnessed }) {
    const { host, name, state } = (after ?? before)!;
    const event = (kind: EventDraft['kind'], what: string): EventDraft[] => [
      { kind, subject: { kind: 'server', name }, host, text: `Platform ${name} ${what}` },
    ];
    if (before?.state === 'stopped') return [];
    if (after === undefined) return event('server.lost', isWitnessed ? 'was lost' : 'is gone');
    if (state === 'stopped') return event('server.stopped', state);
    return before === undefined ? event('server.started', state) : [];
  },
};

interface MemberFact {
  readonly name: string;
  readonly host: string;
  readonly isReached: boolean;
}

const nameOf = (member: MemberAnswer): string =>
  member.id === undefined ? addressOf(member) : `${member.id} (${addressOf(member)})`;

export const memberFactOf = (member: MemberAnswer): MemberFact => ({
  name: nameOf(member),
  host: member.host,
  isReached: member.isReached,
});

/** Members leave no trace in the tree, so the recorder asks them. */
export const memberSource: Pick<Source<MemberFact>, 'describe'> = {
  describe({ after, before }) {
    if (after === undefined || after.isReached === (before?.isReached ?? false)) return [];
    const { host, isReached, name } = after;
    const text = `Member ${name} ${isReached ? 'is running' : 'stopped answering'}`;
    return [
      { kind: isReached ? 'server.started' : 'server.lost', subject: { kind: 'server', name: 'ensemble' }, host, text },
    ];
  },
};

/** Describes an election, which each new epoch implies. The leader is named only if it still leads in that epoch. */
export function leaderEvent(epoch: number, members: readonly MemberAnswer[]): EventDraft {
  const leader = members.find(({ report }) => report?.state === 'leader' && Number(report.zxid >> 32n) === epoch);
  return {
    kind: 'leader.changed',
    subject: { kind: 'server', name: 'ensemble' },
    text: `${leader === undefined ? 'A leader' : `Member ${nameOf(leader)}`} was elected for epoch ${epoch}`,
    host: leader?.host,
  };
}
