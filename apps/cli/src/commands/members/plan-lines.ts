import type { EnsembleServer, EnsembleServers } from '@corral/model';
import { tableOf } from '../../table.js';
import { clientPortNotes } from './member-change.js';

/** What a change does to the quorum, and what an operator should know before it is made. */
export function planLines({ groups, members }: EnsembleServers, after: readonly EnsembleServer[]): string[] {
  if (groups.size > 0) return ['the ensemble has groups; a reconfig with members that join or leave is refused'];
  const before = votersOf(members);
  const voters = votersOf(after);
  return [
    ...tableOf([
      ['', 'now', 'after'],
      ['voting', idsOf(before), idsOf(voters)],
      ['observing', idsOf(observersOf(members)), idsOf(observersOf(after))],
      ['quorum', quorumOf(before.length), quorumOf(voters.length)],
      ['may fail', String(failuresOf(before.length)), String(failuresOf(voters.length))],
    ]),
    ...warningsOf(members, after).map((warning) => `note: ${warning}`),
  ];
}

function warningsOf(before: readonly EnsembleServer[], after: readonly EnsembleServer[]): string[] {
  const known = new Set(before.map(({ id }) => id));
  const added = after.filter(({ id }) => !known.has(id));
  const voters = votersOf(after).length;
  return [
    ...(added.length === 0 ? [] : [`start ${idsOf(added)} first: new members follow the leader before they are added`]),
    ...(voters > 1 && voters % 2 === 0
      ? [`${String(voters)} voting members survive no more failures than ${String(voters - 1)}`]
      : []),
    ...(failuresOf(voters) === 0 ? ['the loss of any voting member stops all writes'] : []),
    ...clientPortNotes(before, after),
  ];
}

const votersOf = (members: readonly EnsembleServer[]): EnsembleServer[] =>
  members.filter(({ role }) => role === 'participant');
const observersOf = (members: readonly EnsembleServer[]): EnsembleServer[] =>
  members.filter(({ role }) => role === 'observer');
const idsOf = (members: readonly EnsembleServer[]): string => members.map(({ id }) => id).join(', ') || '-';
const failuresOf = (voters: number): number => Math.floor((voters - 1) / 2);
const quorumOf = (voters: number): string => `${String(Math.floor(voters / 2) + 1)} of ${String(voters)}`;
