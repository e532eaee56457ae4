import { describe, expect, it } from '@jest/globals';
import type { ReplicaReport } from '../database/replica-state.js';
import { checkData } from '../group/check-data.js';
import { statusOf } from '../group/group-status.js';
import type { GroupView } from '../group/group-view.js';
import { replicatedSuccessor } from './decide.js';
import type { CandidateReport, GroupRecord } from './group-state.js';
import { at, detached, groupOf, recordOf, standby } from './groups.fake.js';

const CURRENT = recordOf({ synchronousCount: 1 });
/** A standby below 100 is stale. */
const FLOORED = recordOf({ synchronousCount: 1, floor: at(100), floorAgeMs: 10_000 });

function reloaded(source: 'log' | 'snapshot') {
  return (id: string, offset?: number, more: Partial<ReplicaReport['reload']> = {}): CandidateReport =>
    detached(id, undefined, { reload: { source, position: offset === undefined ? undefined : at(offset), ...more } });
}
const [log, snapshot] = [reloaded('log'), reloaded('snapshot')];
const empty = (id: string): CandidateReport => detached(id, undefined);
const ALONE = { isAheadOfStandbys: true };
const STALE = [detached('b', 50), detached('c', 60)];

function successorOf(record: GroupRecord, candidates: CandidateReport[], isForced = false): string | undefined {
  const request = isForced ? { askedBy: 'ada', isForced, acceptDataLoss: true, token: 5 } : undefined;
  const next = replicatedSuccessor(groupOf(record, candidates), record, request);
  return typeof next === 'string' ? undefined : next.id;
}

describe('after the primary a has restarted', () => {
  it.each<[string, GroupRecord, CandidateReport[], string | undefined]>([
    ['its log wins over stale standbys', FLOORED, [log('a'), ...STALE], 'a'],
    ['its log wins over standbys that have restarted', CURRENT, [log('a'), log('b'), snapshot('c', 90)], 'a'],
    ['its log wins over a standby that is known to lag', CURRENT, [log('a', 70), ...STALE], 'a'],
    ['its log loses to a current standby', FLOORED, [log('a'), detached('b', 120), detached('c', 60)], 'b'],
    ['its log loses a tie', CURRENT, [log('a', 60), ...STALE], 'c'],
    ['a standby wins a tie beside one that has restarted', CURRENT, [log('a', 60), log('b'), detached('c', 60)], 'c'],
    [
      'a standby does not win beside logs that may have more',
      CURRENT,
      [snapshot('a', 10), log('b'), detached('c', 60)],
      undefined,
    ],
    ['its log waits for an absent standby', CURRENT, [log('a', 90), log('b')], undefined],
    ['it does not wait for standbys that had left before', CURRENT, [snapshot('a', 90, ALONE)], 'a'],
    ['its snapshot wins over older data', FLOORED, [snapshot('a', 70), detached('b', 50), snapshot('c', 70)], 'a'],
    ['its old snapshot never wins', FLOORED, [snapshot('a', 10, ALONE), ...STALE], undefined],
    ['its snapshot does not win over a log', CURRENT, [snapshot('a', 10), log('b'), empty('c')], undefined],
    ['a newer snapshot of a standby wins', CURRENT, [snapshot('a', 10), snapshot('b', 30), snapshot('c', 20)], 'b'],
    ['that standby wins beside an empty one', CURRENT, [snapshot('a', 10), snapshot('b', 30), empty('c')], 'b'],
    ['that standby waits for a primary without files', CURRENT, [empty('a'), snapshot('b', 30), empty('c')], undefined],
    ['that standby waits for an absent member', CURRENT, [snapshot('a', 10), snapshot('b', 30)], undefined],
    ['it wins a tie of snapshots', CURRENT, [snapshot('a', 30), snapshot('b', 30), snapshot('c', 20)], 'a'],
    ['it never wins empty', FLOORED, [empty('a'), ...STALE], undefined],
    ['it never wins empty beside files', recordOf(), [empty('a'), log('b'), empty('c')], undefined],
  ])('%s', (_title, record, candidates, expected) => {
    expect(successorOf(record, candidates)).toBe(expected);
    expect(successorOf(record, candidates.toReversed())).toBe(expected);
  });
});

it('waits for a crashed primary only while the best standby lacks its last write', () => {
  const starting = (offset: number): CandidateReport =>
    standby('a', undefined, { role: 'starting', lastWrite: at(offset) }, { problem: 'Redis has ended' });
  expect([61, 60].map((offset) => successorOf(CURRENT, [starting(offset), ...STALE]))).toEqual([undefined, 'c']);
});

describe('a forced failover', () => {
  const check = (candidates: CandidateReport[], acceptDataLoss: boolean) => (): void => {
    const state = groupOf(FLOORED, candidates);
    checkData(statusOf('db', { state, isStale: false } as GroupView), state, { isForced: true, acceptDataLoss });
  };

  it.each<[CandidateReport[], string]>([
    [[snapshot('a', 10), ...STALE], 'c'],
    [[snapshot('a', 10), detached('b', 50), snapshot('c', 80)], 'c'],
    [[log('a'), ...STALE], 'a'],
    [[empty('a'), empty('b'), log('c')], 'c'],
  ])('chooses the most data: %#', (candidates, expected) => {
    expect(successorOf(FLOORED, candidates, true)).toBe(expected);
  });

  it('names what each choice would lose', () => {
    expect(check([snapshot('a', 10), ...STALE], false)).toThrow(
      /promoting c may lose data: it lacks writes .*lag is 40.*promoting b instead: .*lag is 50.*promoting a instead: .*lag is 90/,
    );
  });

  it('does not guess between a stale standby and a log without a position', () => {
    expect(check([log('b'), detached('c', 60)], true)).toThrow('name one with --to');
    expect(check([log('b'), detached('c', 100)], true)).not.toThrow();
  });
});
