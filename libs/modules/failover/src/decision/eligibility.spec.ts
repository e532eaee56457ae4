import { describe, expect, it } from '@jest/globals';
import { isCoveredBy, isEmptyBesideData, isReplicated, lagOf, whyNotReady, whyUnsafe } from './eligibility.js';
import type { CandidateReport, GroupRecord } from './group-state.js';
import { at, detached, groupOf, plain, recordOf, standby } from './groups.fake.js';

/** A title, the record, the candidates of which the first is judged, and the reason against it. */
type Row = [string, GroupRecord, CandidateReport[], string | undefined];

const ASYNC = recordOf();
const SYNC = recordOf({ synchronousCount: 1 });
const NEW: GroupRecord = { transitions: [] };
const FRESH = { detachedFrom: 0 };
const EMPTY = 'it is empty, or has lost its position in a restart';
const NO_POSITION = 'it reports no replication position';
const BELOW_FLOOR = 'it has not caught up with the primary that was handed back after maintenance';
const ABILITIES = { synchronousCount: 0, canWatch: true, canReseed: true, canRestart: true, continuesAlone: true };

const primary = (offset: number): CandidateReport => standby('a', offset, { role: 'primary' });
const received = (offset: number, token = 5, timeline = 1) => ({ received: { token, position: at(offset, timeline) } });
const handedOver = (cause: 'fail-back' | 'shutdown' | 'switchover' | 'unhealthy', synchronousCount = 0): GroupRecord =>
  recordOf({ demoted: { position: at(100) }, synchronousCount }, { handover: { cause, atMs: 0 } });
const onlyOn = (members: string): string => `acknowledged writes may exist only on ${members}`;
const inDoubt = (members: string): string =>
  `the group's record may be older than its databases, and newer writes may exist on ${members}; b says: restored`;
const RESTORED = { outdatedRecord: 'restored' };

describe('while there is an active, a standby', () => {
  it.each<Row>([
    ['that replicates is ready', SYNC, [standby('b', 90)], undefined],
    ['without a database is ready in an asynchronous group', ASYNC, [plain('b')], undefined],
    ['without a database is not ready in a synchronous group', SYNC, [plain('b')], NO_POSITION],
    ['without a database is not ready in failsafe mode', recordOf({ isFailsafe: true }), [plain('b')], NO_POSITION],
    ['may refuse promotions', ASYNC, [standby('b', 90, { neverPromote: true })], 'it is set to never be promoted'],
    ['must be a member', ASYNC, [standby('d', 90)], 'it has not joined an active yet'],
    [
      'must catch up if the primary has continued alone',
      ASYNC,
      [standby('d', 90, { abilities: ABILITIES })],
      'the primary has continued without it, and it has not caught up yet',
    ],
    ['must replicate', ASYNC, [standby('b', 90, { role: 'joining' })], 'it is not replicating from the active'],
    ['must make progress', ASYNC, [standby('b', 90, { stall: 'its replay is stuck' })], 'its replay is stuck'],
    ['at the floor is ready', recordOf({ floor: at(90) }), [standby('b', 90)], undefined],
    ['below the floor is not ready', recordOf({ floor: at(91) }), [standby('b', 90)], BELOW_FLOOR],
    ['may lag by its maximum', ASYNC, [standby('b', 90, { lagMax: 10 }), primary(100)], undefined],
    [
      'may not lag by more',
      ASYNC,
      [standby('b', 89, { lagMax: 10 }), primary(100)],
      'its lag of 11 exceeds the maximum of 10',
    ],
    ['with a maximum needs a known lag', ASYNC, [standby('b', 90, { lagMax: 10 }), plain('a')], 'its lag is unknown'],
  ])('%s', (_title, record, candidates, reason) => {
    expect(whyNotReady(candidates[0]!, groupOf(record, candidates), record)).toBe(reason);
  });
});

describe('without an active, a promotion', () => {
  const NOT_FINAL = 'it has not reported its final position yet';

  it.each<Row>([
    ['of a detached standby is safe in an asynchronous group', ASYNC, [detached('b', 1), detached('c', 2)], undefined],
    ['of a candidate without a database is safe there too', ASYNC, [plain('b')], undefined],
    ['needs a member', ASYNC, [detached('d', 90)], 'it has not joined an active yet'],
    ['needs a standby that has detached', ASYNC, [standby('b', 90, { detachedFrom: 5 })], NOT_FINAL],
    ['needs one that has detached from the last active', ASYNC, [detached('b', 90, { detachedFrom: 4 })], NOT_FINAL],
    ['of the primary that was left running is safe', SYNC, [standby('a', 90, { isHeldOver: true })], undefined],
    ['of another running primary is not', ASYNC, [standby('b', 90, { isHeldOver: true })], NOT_FINAL],
    [
      "of another primary's standby is refused",
      ASYNC,
      [detached('b', 90, { isForeign: true })],
      "it is a standby of a primary outside the group; start that primary's agent",
    ],
    [
      'on a stray timeline is refused',
      ASYNC,
      [detached('b', 90, { isStray: true })],
      'it is on a timeline that the group did not begin',
    ],
    ['below the floor is refused', recordOf({ floor: at(91) }), [detached('b', 90)], BELOW_FLOOR],
    [
      'beyond the maximum lag is refused',
      ASYNC,
      [detached('b', 80, { lagMax: 10 }), detached('c', 70, { activePosition: at(100) })],
      'its lag of 20 exceeds the maximum of 10',
    ],
    [
      'of the last active has no maximum lag',
      recordOf({ demoted: { position: at(100) } }),
      [detached('a', 80, { lagMax: 10 })],
      undefined,
    ],
    ['in a new group has no maximum lag', NEW, [detached('b', 80, { ...FRESH, lagMax: 10 })], undefined],
  ])('%s', expectVerdict);

  describe('of an empty database', () => {
    const empty = (...ids: string[]): CandidateReport[] => ids.map((id) => detached(id, undefined));

    it.each<Row>([
      ['founds a new group', NEW, [detached('b', undefined, FRESH), plain('c')], undefined],
      ['is refused beside data', NEW, [detached('b', undefined, FRESH), standby('c', 1)], EMPTY],
      [
        'is refused beside restored data',
        NEW,
        [detached('b', undefined, FRESH), standby('c', undefined, { timelineMax: 3 })],
        EMPTY,
      ],
      [
        "is refused beside another primary's standby",
        NEW,
        [detached('b', undefined, FRESH), standby('c', undefined, { isForeign: true })],
        EMPTY,
      ],
      ['is safe if all members of an asynchronous group are empty', ASYNC, empty('b', 'a', 'c'), undefined],
      ['waits for an absent member', ASYNC, empty('b', 'c'), EMPTY],
      ['waits for a member that has not answered', ASYNC, [...empty('b', 'c'), standby('a', undefined)], EMPTY],
      ['is refused in a synchronous group', SYNC, empty('b', 'a', 'c'), EMPTY],
      ['is refused although it was the last active', SYNC, empty('a'), EMPTY],
      ['is safe if the last active is complete', SYNC, [detached('a', undefined, { isComplete: true })], undefined],
      ['is refused if another is complete', SYNC, [detached('b', undefined, { isComplete: true })], EMPTY],
    ])('%s', expectVerdict);
  });

  describe('in a synchronous group', () => {
    const bystander = { id: 'd', acknowledges: false };

    it.each<Row>([
      ['is safe if only one member may be ahead', SYNC, [detached('b', 90), detached('c', 90)], undefined],
      ['waits for two silent members', SYNC, [detached('b', 90)], onlyOn('a (no answer), c (no answer)')],
      [
        'is refused behind another standby',
        SYNC,
        [detached('b', 90), detached('c', 91)],
        onlyOn('a (no answer), c (ahead)'),
      ],
      [
        'does not count a member without a position',
        SYNC,
        [detached('b', 90), detached('c', undefined)],
        onlyOn('a (no answer), c (no position)'),
      ],
      [
        'does not count a member that has forgotten its timeline',
        SYNC,
        [detached('b', 90), detached('c', 0, { position: at(1, 0) })],
        onlyOn('a (no answer), c (no position)'),
      ],
      [
        'counts data from before the first promotion',
        recordOf({ synchronousCount: 1, timeline: 0 }),
        ['b', 'c'].map((id) => detached(id, 0, { position: at(1, 0) })),
        undefined,
      ],
      [
        'ignores members that do not acknowledge',
        recordOf({ synchronousCount: 1, members: [...SYNC.replication!.members, bystander] }),
        [detached('b', 90), detached('c', 90)],
        undefined,
      ],
      [
        'counts a replaying member that has received no more',
        SYNC,
        [detached('b', 90), standby('c', 1, received(90))],
        undefined,
      ],
      [
        'waits for a replaying member that has received more',
        SYNC,
        [detached('b', 90), standby('c', 1, received(91))],
        onlyOn('a (no answer), c (no answer)'),
      ],
      [
        "is safe at the last active's final position, although two members are silent",
        recordOf({ synchronousCount: 1, members: [...SYNC.replication!.members, { id: 'd', acknowledges: true }] }),
        [detached('b', 90), detached('a', 90)],
        undefined,
      ],
      [
        'is safe at the position where the last active was demoted',
        recordOf({ synchronousCount: 1, demoted: { position: at(90) } }),
        [detached('b', 90)],
        undefined,
      ],
      [
        'does not trust the final position of a stray last active',
        recordOf({ synchronousCount: 1, members: [...SYNC.replication!.members, { id: 'd', acknowledges: true }] }),
        [detached('b', 90), detached('a', 90, { isStray: true })],
        onlyOn('c (no answer), d (no answer)'),
      ],
      [
        'does not trust a final position on an earlier timeline',
        recordOf({ synchronousCount: 1, timeline: 2, demoted: { position: at(90) } }),
        [detached('b', 90)],
        onlyOn('a (no answer), c (no answer)'),
      ],
    ])('%s', expectVerdict);
  });

  describe('after a handover', () => {
    const LACKS = 'it lacks the last writes of a';
    const WAITS = `${LACKS}, which was stopped; the group waits for a, so start its agent`;

    it.each<Row>([
      ['needs the last writes in a switchover', handedOver('switchover'), [detached('b', 99), plain('a')], LACKS],
      ['needs them in a fail-back', handedOver('fail-back'), [detached('b', 99), plain('a')], LACKS],
      ['needs them if the old active is gone', handedOver('switchover'), [detached('b', 99)], WAITS],
      ['needs them after a shutdown', handedOver('shutdown'), [detached('b', 99)], WAITS],
      [
        'does not need them if every write has waited for a standby',
        handedOver('shutdown', 1),
        [detached('b', 99), detached('c', 99)],
        undefined,
      ],
      ['does not need them after a failure', handedOver('unhealthy'), [detached('b', 99), plain('a')], undefined],
      [
        'does not need them if they are unknown',
        recordOf({}, { handover: { cause: 'switchover', atMs: 0 } }),
        [detached('b', 99), plain('a')],
        undefined,
      ],
    ])('%s', expectVerdict);
  });

  describe('with a record that may be outdated', () => {
    it.each<Row>([
      [
        'waits for every member',
        ASYNC,
        [detached('b', 90, RESTORED), standby('c', 1)],
        inDoubt('a (no answer), c (no answer)'),
      ],
      [
        'is refused behind any member',
        ASYNC,
        [detached('c', 90), detached('b', 91, RESTORED), detached('a', 90)],
        inDoubt('b (ahead)'),
      ],
      [
        'is safe for the furthest',
        ASYNC,
        [detached('b', 90, RESTORED), detached('a', 90), detached('c', 1)],
        undefined,
      ],
    ])('%s', expectVerdict);
  });
});

function expectVerdict(...[_title, record, candidates, reason]: Row): void {
  expect(whyUnsafe(candidates[0]!, groupOf(record, candidates), record)).toBe(reason);
}

it.each<[string, object, CandidateReport, boolean]>([
  ['what it has replayed', received(90), detached('b', 90), true],
  ['what it has received beyond that', received(95), detached('b', 90, received(95)), true],
  ['not what it has received from an earlier active', received(95), detached('b', 90, received(95, 4)), false],
  ['not what it has received on another timeline', received(95), detached('b', 90, received(95, 5, 2)), false],
  ['no promise about an earlier active', received(90, 4), detached('b', 90), false],
  ['no standby that has promised nothing', {}, detached('b', 90), false],
  ['nothing without a position', received(0), detached('b', undefined, received(95)), false],
])('an answer covers %s', (_title, promise, answer, isCovered) => {
  expect(isCoveredBy(standby('c', 1, promise), answer.replication!, ASYNC)).toBe(isCovered);
});

it('only a detached database without data is empty beside a stray one', () => {
  const stray = detached('c', 90, { isStray: true });
  const others = [
    plain('b'),
    standby('b', undefined),
    detached('b', 1),
    detached('b', undefined, { isComplete: true }),
  ];
  expect(others.map((each) => isEmptyBesideData(each, [each, stray]))).not.toContain(true);
  expect(isEmptyBesideData(detached('b', undefined), [plain('a'), stray])).toBe(true);
  expect(isEmptyBesideData(detached('b', undefined), [plain('a'), detached('c', 90)])).toBe(false);
});

it('positions decide as soon as the record or one candidate has them', () => {
  const decides = (record: GroupRecord, ...candidates: CandidateReport[]): boolean =>
    isReplicated(groupOf(record, candidates), record);
  const verdicts = [decides(NEW, plain('a')), decides(ASYNC, plain('a')), decides(NEW, plain('a'), standby('b', 1))];
  expect(verdicts).toEqual([false, true, true]);
});

it('the lag is unknown without a position of the candidate or of an active', () => {
  expect(lagOf(plain('b'), groupOf(ASYNC, [primary(100)]), ASYNC)).toBeUndefined();
  expect(lagOf(standby('b', 1), groupOf(NEW, [primary(100)]), NEW)).toBeUndefined();
});
