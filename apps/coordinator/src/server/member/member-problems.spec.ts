import type { EnsembleStatus } from '@corral/member';
import { expect, it } from '@jest/globals';
import { type MemberCondition, memberProblems } from './member-problems.js';

const NOW_MS = 1_000_000_000;

function statusOf(mode: 'follower' | 'looking', isWaitingForData = false): MemberCondition['status'] {
  const ensemble = { isWaitingForData, state: { serverState: 'following' } } as EnsembleStatus;
  return { mode, ensemble, failure: undefined };
}

const HEALTHY: MemberCondition = {
  status: statusOf('follower'),
  disks: [{ directory: 'data', freeBytes: 2 ** 24, sizeBytes: 2 ** 30 }],
  certificates: [{ name: 'client port', expiresAtMs: NOW_MS + 1 }],
  snapshotFailedAtMs: 0,
  nowMs: NOW_MS,
};
const failed = (failure: Error): Partial<MemberCondition> => ({
  status: { mode: 'read-only', ensemble: undefined, failure },
});

it.each<[string, Partial<MemberCondition>, string[]]>([
  ['is healthy', {}, []],
  ['is starting', { status: undefined }, []],
  ['synchronizes', { status: statusOf('looking', true) }, ['It has no data, and waits for that of the leader']],
  [
    'has no room for a snapshot',
    { status: statusOf('looking', true), snapshotFailedAtMs: NOW_MS - 60_000 },
    ["It cannot store the leader's snapshot"],
  ],
  ['has stored the snapshot at last', { snapshotFailedAtMs: NOW_MS - 1 }, []],
  [
    'had a full disk',
    failed(new Error('/var/log.1', { cause: { code: 'ENOSPC' } })),
    ['It has stopped writing because its disk was full'],
  ],
  ['has failed otherwise', failed(new Error('/secret/path')), ['It has stopped writing because of an error']],
])('the problems of a member that %s', (_state, differences, causes) => {
  expect(memberProblems({ ...HEALTHY, ...differences }).map(({ cause }) => cause)).toEqual(causes);
});
