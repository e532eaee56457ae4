import { describe, expect, it } from '@jest/globals';
import { replicatedSuccessor } from './decide.js';
import type { CandidateReport, GroupRecord, SwitchRequest } from './group-state.js';
import { at, detached, groupOf, plain, recordOf, standby } from './groups.fake.js';

interface Situation {
  readonly record?: GroupRecord;
  readonly request?: Partial<SwitchRequest>;
  readonly contenders?: readonly { readonly id: string; readonly token: number }[];
}

/** A title, the candidates, the successor's id or the reason why there is none, and the rest of the situation. */
type Row = [string, CandidateReport[], string, Situation];

const SICK = { problem: 'its check fails' };
const HIGH = { priority: 9 };
const NEW: GroupRecord = { transitions: [] };
const SYNC = recordOf({ synchronousCount: 1 });
const received = (offset: number) => ({ received: { token: 5, position: at(offset) } });
const handover = (to?: string, replication = {}): GroupRecord =>
  recordOf(replication, { handover: { to, cause: 'unhealthy', atMs: 0 } });
const none = (reasons: string): string => `no candidate can be promoted safely; ${reasons}`;

/** Every candidate must come to the same result, so the order in which it has read the others may not matter. */
function expectSuccessor(
  ...[_title, candidates, expected, { contenders = [], record = recordOf(), request }]: Row
): void {
  const asked = request && { askedBy: 'ada', isForced: false, token: 5, ...request };
  const choose = (listed: CandidateReport[]): string => {
    const next = replicatedSuccessor(groupOf(record, listed, { contenders }), record, asked);
    return typeof next === 'string' ? next : next.id;
  };
  expect(choose(candidates)).toBe(expected);
  if (expected.length === 1) expect(choose(candidates.toReversed())).toBe(expected);
}

describe('the successor is', () => {
  const fresh = (id: string, more = {}): CandidateReport => detached(id, undefined, { detachedFrom: 0 }, more);
  const complete = detached('a', undefined, { isComplete: true });

  it.each<Row>([
    ['the furthest standby, whatever its priority', [detached('b', 90, {}, HIGH), detached('c', 91)], 'c', {}],
    ['the furthest, although another is named', [detached('b', 90), detached('c', 91)], 'c', { request: { to: 'b' } }],
    ['a database before a candidate without one', [plain('b', HIGH), complete], 'a', { record: handover() }],
    ['the named one in a tie', [detached('b', 90, {}, HIGH), detached('c', 90)], 'c', { record: handover('c') }],
    [
      'the one that the operator names, before that of the handover',
      [detached('b', 90), detached('c', 90)],
      'c',
      { record: handover('b'), request: { to: 'c' } },
    ],
    ['the one with the highest priority in a tie', [detached('b', 90), detached('c', 90, {}, HIGH)], 'c', {}],
    ['the first by its id in a full tie', [detached('b', 90), detached('c', 90)], 'b', {}],
    ['the first by its id in a new group', [fresh('b'), fresh('c')], 'b', { record: NEW }],
    ['not a sick one', [detached('b', 91, {}, SICK), detached('c', 90)], 'c', {}],
    ['not an unsafe one', [detached('b', 91, { isStray: true }), detached('c', 90)], 'c', {}],
    [
      'the primary that was left running',
      [standby('a', 1, { isHeldOver: true }), standby('b', 90, { isHeldOver: true })],
      'a',
      {},
    ],
    [
      'the one that has begun, despite a later answer',
      [detached('b', 90), detached('c', 91)],
      'b',
      {
        contenders: [
          { id: 'c', token: 5 },
          { id: 'b', token: 6 },
        ],
      },
    ],
  ])('%s', expectSuccessor);

  describe('in a tie with the last active', () => {
    const lastActive = { id: 'c', token: 5, sinceMs: 0 };
    const crashed = recordOf({}, { lastActive });
    const tied = [detached('b', 90), detached('c', 90)];
    const allEmpty = [detached('a', undefined), detached('b', undefined, {}, HIGH), detached('c', undefined)];

    it.each<Row>([
      ['the last active if it has crashed', tied, 'c', { record: crashed }],
      ['another with a higher priority', [detached('b', 90, {}, HIGH), detached('c', 90)], 'b', { record: crashed }],
      ['another if it has stepped down', [detached('a', 90, {}, HIGH), detached('b', 90)], 'b', { record: handover() }],
      ['another if an operator asks', [detached('a', 90, {}, HIGH), detached('b', 90)], 'b', { request: {} }],
      ['the last active if no database can tell its position', allEmpty, 'a', { record: handover() }],
    ])('%s', expectSuccessor);
  });
});

describe('the group', () => {
  const reserved = recordOf({ reservation: { position: at(1), timelineMax: 1 } });
  const demoted = handover('b', { demoted: { position: at(90) } });

  it.each<Row>([
    [
      'waits for standbys that have not answered',
      [standby('a', 1), detached('b', 90), standby('c', 1)],
      'waiting for the position of a, c',
      {},
    ],
    [
      'waits for the primary that is reserved',
      [standby('b', 90)],
      'waiting for a to adopt the primary that was left running',
      { record: reserved },
    ],
    ['does not wait for it once all have answered', [detached('b', 90)], 'b', { record: reserved }],
    ['does not wait for a sick standby', [detached('b', 90), standby('c', 1, {}, SICK)], 'b', {}],
    ["does not wait for another primary's standby", [detached('b', 90), standby('c', 1, { isForeign: true })], 'b', {}],
    [
      'does not wait for a replay that brings nothing new',
      [plain('d'), detached('a', 1), detached('b', 90), standby('c', 1, received(90))],
      'b',
      {},
    ],
    [
      'waits for one that does',
      [detached('b', 90), standby('c', 1, received(91))],
      'waiting for the position of c',
      {},
    ],
    [
      'waits for the replay of a named standby',
      [detached('b', 90), standby('c', 1, received(90))],
      'waiting for the position of c',
      { request: { to: 'c' } },
    ],
    ['does not wait if the target has all writes', [detached('b', 90), standby('c', 1)], 'b', { record: demoted }],
    [
      'waits if the target lacks some',
      [detached('b', 89), standby('c', 1)],
      'waiting for the position of c',
      { record: demoted },
    ],
    ['does not wait if the target has no database', [plain('b'), standby('c', 1)], 'b', { record: demoted }],
    [
      'says why no candidate can be promoted',
      [detached('b', 90, {}, SICK), detached('d', 90)],
      none('b: its check fails; d: it has not joined an active yet'),
      {},
    ],
  ])('%s', expectSuccessor);
});

describe('an operator', () => {
  const forced = (to?: string): Situation => ({ record: SYNC, request: { to, isForced: true, acceptDataLoss: true } });
  const RISK = none('b: acknowledged writes may exist only on a (no answer), c (no answer)');
  const besideStray = [detached('b', undefined), detached('c', 90, { isStray: true }, SICK)];
  const STRAY = none('b: it is empty, or has lost its position in a restart; c: its check fails');

  it.each<Row>([
    ['can accept the loss of writes', [detached('b', 90)], 'b', forced()],
    ['must accept it', [detached('b', 90)], RISK, { record: SYNC, request: { isForced: true } }],
    ['must force it', [detached('b', 90)], RISK, { record: SYNC, request: { acceptDataLoss: true } }],
    ['accepts it only for the named candidate', [detached('b', 90)], RISK, forced('c')],
    ['then waits for no other answer', [detached('b', 90), standby('c', 91)], 'b', forced('b')],
    ['can promote a candidate without a database', [plain('b')], 'b', forced()],
    [
      'cannot promote a standby that still replicates',
      [standby('b', 90)],
      'waiting for the position of b',
      forced('b'),
    ],
    [
      'cannot promote a standby that refuses it',
      [detached('b', 90, { neverPromote: true })],
      none('b: it is set to never be promoted'),
      forced('b'),
    ],
    ['can force a sick candidate by its name', [detached('b', 90, {}, SICK)], 'b', forced('b')],
    ['cannot force it without its name', [detached('b', 90, {}, SICK)], none('b: its check fails'), forced()],
    [
      'cannot name it without force',
      [detached('b', 90, {}, SICK)],
      none('b: its check fails'),
      { request: { to: 'b' } },
    ],
    ['must name an empty server beside a stray one', besideStray, STRAY, forced()],
    ['can name it', besideStray, 'b', forced('b')],
    [
      'gets restored data before an empty server',
      [detached('b', undefined, {}, HIGH), detached('c', undefined, { timelineMax: 3 })],
      'c',
      forced(),
    ],
  ])('%s', expectSuccessor);
});
