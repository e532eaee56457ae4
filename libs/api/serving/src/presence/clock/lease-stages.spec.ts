/** The rules of the lease clock, one at a time. Every lease has a time to live of 10 s. */
import { beforeEach, describe, expect, it } from '@jest/globals';
import { type Absence, LeaseClock, type Moment } from './lease-clock.js';

const TTL_MS = 10_000;
const LIMITS = { absencesMax: 100, earlyAbsencesMax: 100 };
const NEVER_ANSWERED = { hasAnsweredOpenRollCall: false, joinedAtRollCall: Infinity };
/** The two clocks differ, so that a rule which reads the wrong one fails. */
const OFFSET_MS = 1_000_000;
const at = (ms: number): Moment => ({ workingMs: ms, monotonicMs: OFFSET_MS + ms });

let clock: LeaseClock;
const hear = (id: string, ...times: number[]): void => times.forEach((ms) => clock.hear(id, TTL_MS, at(ms)));
const asked = (ms: number, limits = LIMITS, patienceMs = 0): string[] =>
  clock.ask(at(ms), patienceMs, limits).map(([id]) => id);
const rollCall = (ms: number, durationMs = 0): void =>
  clock.settle(clock.ask(at(ms), 0, LIMITS), durationMs, at(ms + durationMs));
const lost = (ms: number, patienceMs = 0): string[] => clock.takeLost(at(ms), patienceMs);
const leftMs = (ms: number): number => clock.leftMs('a', at(ms));

beforeEach(() => {
  clock = new LeaseClock();
  hear('a', 1000);
});

describe('a lease', () => {
  it('ends only when its time is over and a roll call has found no later sign of life', () => {
    expect([lost(20_000), clock.isSilent('a')]).toEqual([[], false]);
    clock = new LeaseClock();
    hear('a', 1000);
    rollCall(6000);
    expect([clock.isSilent('a'), clock.isLost('a'), clock.settledCount]).toEqual([true, false, 1]);
    expect([lost(10_999), lost(11_000), lost(11_001)]).toEqual([[], ['a'], []]);
    expect([clock.isSilent('a'), clock.isLost('a')]).toEqual([true, true]);
  });

  it('gets the patience of a platform that is behind', () => {
    expect([asked(7999, LIMITS, 2000), clock.settleAlone(at(13_000), 2000).length]).toEqual([[], 1]);
    expect([lost(12_999, 2000), lost(13_000, 2000)]).toEqual([[], ['a']]);
  });

  it('does not end with another that is silent', () => {
    hear('b', 1000);
    rollCall(6000);
    hear('b', 6000);
    expect(lost(20_000)).toEqual(['a']);
  });

  it.each([
    ['heard', () => hear('a', 7000)],
    ['stored', () => clock.sawRenewal('a', at(7000))],
  ])('forgets the verdict of a roll call when a renewal is %s', (_how, renew) => {
    rollCall(6000);
    renew();
    expect([clock.isSilent('a'), leftMs(7000), lost(30_000)]).toEqual([false, TTL_MS, []]);
    // The platform that leaves has answered only the roll call before the renewal, so it may have heard the process since.
    clock.platformLeft({ hasAnsweredOpenRollCall: false, joinedAtRollCall: 0 }, at(9000));
    expect(leftMs(9000)).toBe(TTL_MS);
  });

  it('that is unknown has no time, and no call makes it known', () => {
    clock.sawRenewal('b', at(0));
    clock.cutShort('b', at(0));
    clock.handOver('b');
    clock.askAgain('b');
    clock.settle([['b', 0, 0, 0]], 0, at(0));
    const facts = [clock.has('b'), clock.isSilent('b'), clock.isLost('b'), clock.hasRestarted('b')];
    expect([...facts, clock.vouchesFor(['b', 1, 1, 1], at(0))]).not.toContain(true);
    expect([clock.leftMs('b', at(0)), clock.heardAtMs('b'), [...clock.ids()]]).toEqual([0, undefined, ['a']]);
  });

  it('keeps its time when it is adopted again, and can be forgotten', () => {
    expect([clock.adopt('a', TTL_MS, at(5000)), clock.adopt('b', TTL_MS, at(5000))]).toEqual([false, true]);
    expect([leftMs(5000), clock.heardAtMs('a'), clock.has('b'), clock.size]).toEqual([6000, 1000, true, 2]);
    clock.forget('a');
    expect([...clock.ids()]).toEqual(['b']);
  });

  it('whose end could not be written is asked about again', () => {
    rollCall(6000);
    clock.askAgain('a');
    expect([clock.isSilent('a'), lost(11_000), asked(11_000)]).toEqual([true, ['a'], []]);
    clock.askAgain('a');
    expect(asked(11_000)).toEqual(['a']);
  });

  it('that is cut short is due at once, and tells the others since when', () => {
    clock.cutShort('a', at(3000), OFFSET_MS + 500);
    expect([leftMs(3000), lost(3000)]).toEqual([0, []]);
    expect(clock.ask(at(3000), 0, LIMITS)).toEqual([['a', TTL_MS, TTL_MS, 2500]]);
  });

  it('that is cut short without a cause, or after its end, gains no time', () => {
    hear('b', 20_000);
    for (const id of ['a', 'b']) clock.cutShort(id, at(21_000));
    expect(clock.ask(at(21_000), 0, LIMITS)).toEqual([
      ['a', 20_000, 20_000, 20_000],
      ['b', TTL_MS, TTL_MS, TTL_MS],
    ]);
  });
});

describe('a roll call', () => {
  it('names a lease from half of its time on, and only once', () => {
    expect([asked(5999), clock.ask(at(6000), 0, LIMITS), asked(6001)]).toEqual([[], [['a', 5000, 5000, 5000]], []]);
  });

  it('waits for a process that renews slowly, but never beyond its time', () => {
    hear('a', 5000, 6000);
    hear('b', -4000, 6000);
    expect([asked(11_999), asked(12_000), asked(15_999), asked(16_000)]).toEqual([[], ['a'], [], ['b']]);
  });

  it('takes no gap above the time to live for slowness', () => {
    hear('a', 11_001);
    expect(asked(16_001)).toEqual(['a']);
  });

  it('limits the leases that still have time, but not those that have none', () => {
    for (const id of ['b', 'c']) hear(id, 1000);
    const limits = { absencesMax: 100, earlyAbsencesMax: 1 };
    expect([asked(6000, limits), asked(11_000, limits)]).toEqual([['a'], ['b', 'c']]);
  });

  it('leaves the leases beyond its size to the next one', () => {
    for (const id of ['b', 'c']) hear(id, 1000);
    const limits = { absencesMax: 2, earlyAbsencesMax: 0 };
    expect([asked(11_000, limits), asked(11_000, limits)]).toEqual([['a', 'b'], ['c']]);
  });

  it.each([
    [LIMITS, ['a', 'x', 'y']],
    [{ absencesMax: 2, earlyAbsencesMax: 100 }, ['a', 'x']],
    [{ absencesMax: 100, earlyAbsencesMax: 2 }, ['a', 'x']],
  ])('takes adopted leases along within %j, but does not begin for them', (limits, named) => {
    clock = new LeaseClock();
    clock.adopt('new', TTL_MS, at(1001));
    hear('slow', -8000, 0);
    clock.adopt('x', TTL_MS, at(1000));
    clock.adopt('y', TTL_MS, at(0));
    expect(asked(5500, limits)).toEqual([]);
    hear('a', 1000);
    expect(asked(6000, limits)).toEqual(named);
  });

  it('says that there never was a sign of life from an adopted lease', () => {
    clock.adopt('b', TTL_MS, at(-9000));
    expect(clock.ask(at(1000), 0, LIMITS)).toEqual([['b', Number.MAX_SAFE_INTEGER, TTL_MS, TTL_MS]]);
  });

  it('names a suspected lease at once and one time, unless it was heard within the given silence', () => {
    clock.suspect('a', TTL_MS, 2000, at(2999));
    expect(asked(2999)).toEqual([]);
    clock.suspect('a', TTL_MS, 2000, at(3000));
    clock.suspect('b', TTL_MS, 500, at(3000));
    const absences = clock.ask(at(3000), 0, LIMITS);
    expect(absences).toEqual([
      ['a', 2000, 2000, 2000],
      ['b', 500, 0, 500],
    ]);
    clock.settle(absences, 0, at(3000));
    clock.suspect('a', TTL_MS, 0, at(3000));
    clock.forgetAnswers();
    expect(asked(3000)).toEqual([]);
  });

  it('does not name a suspected lease that is renewed first', () => {
    clock.suspect('a', TTL_MS, 0, at(2000));
    hear('a', 2000);
    expect(asked(2000)).toEqual([]);
  });

  it('hands a lease over or settles it only if it was not renewed meanwhile', () => {
    for (const id of ['b', 'c']) hear(id, 1000);
    const absences = clock.ask(at(6000), 0, LIMITS);
    hear('a', 6000);
    for (const id of ['a', 'b']) clock.handOver(id);
    clock.settle(absences, 0, at(6000));
    expect([[...clock.ids()], clock.isSilent('a'), clock.isSilent('c')]).toEqual([['a', 'c'], false, true]);
  });

  it('gives its duration back once, so that repeated roll calls cannot keep a dead process', () => {
    rollCall(6000, 300);
    clock.platformJoined();
    expect([clock.isSilent('a'), leftMs(1000)]).toEqual([false, TTL_MS + 300]);
    rollCall(7000, 300);
    expect([clock.isSilent('a'), leftMs(1000)]).toEqual([true, TTL_MS + 300]);
  });

  it('stays open when a platform joins', () => {
    const absences = clock.ask(at(6000), 0, LIMITS);
    clock.platformJoined();
    clock.settle(absences, 0, at(6000));
    expect(clock.isSilent('a')).toBe(true);
  });

  it('counts for nothing once its answers are forgotten', () => {
    rollCall(6000);
    expect(asked(6000)).toEqual([]);
    clock.forgetAnswers();
    expect([clock.isSilent('a'), asked(6000)]).toEqual([false, ['a']]);
    clock.platformLeft({ hasAnsweredOpenRollCall: false, joinedAtRollCall: 0 }, at(7000));
    expect(leftMs(7000)).toBe(TTL_MS);
  });
});

describe('a platform vouches for a lease', () => {
  const absence = (silenceMs: number, timedMs = silenceMs): Absence => ['a', silenceMs, 0, timedMs];

  it('if it has heard the process later than the asker', () => {
    expect([2001, 2000].map((ms) => clock.vouchesFor(absence(ms, 0), at(3000)))).toEqual([true, false]);
  });

  it('not if its own time for the lease is over, or it has never heard the process', () => {
    expect([10_999, 11_000].map((ms) => clock.vouchesFor(absence(60_000), at(ms)))).toEqual([true, false]);
    clock.adopt('b', TTL_MS, at(1000));
    clock.sawRenewal('b', at(1000));
    expect(clock.vouchesFor(['b', 60_000, 0, 60_000], at(2000))).toBe(false);
  });

  it("with a sign from before its lost session only if the asker's time began before that sign", () => {
    clock.sessionLost(at(1000));
    expect(clock.vouchesFor(absence(60_000, 0), at(3000))).toBe(true);
    clock.sessionLost(at(1001));
    expect([2001, 2000].map((ms) => clock.vouchesFor(absence(60_000, ms), at(3000)))).toEqual([true, false]);
  });
});

describe('when a platform leaves', () => {
  it('a lease starts again, but keeps the time of its last sign of life', () => {
    expect(clock.hasRestarted('a')).toBe(false);
    rollCall(6000);
    clock.platformLeft({ hasAnsweredOpenRollCall: true, joinedAtRollCall: 1 }, at(7000));
    expect([clock.hasRestarted('a'), clock.isSilent('a'), asked(11_999)]).toEqual([true, false, []]);
    expect(clock.ask(at(12_000), 0, LIMITS)).toEqual([['a', 11_000, 5000, 5000]]);
    hear('a', 12_000);
    expect(clock.hasRestarted('a')).toBe(false);
  });

  it('a lease keeps its time if the platform has answered a roll call about it', () => {
    rollCall(6000);
    clock.platformLeft({ hasAnsweredOpenRollCall: false, joinedAtRollCall: 0 }, at(7000));
    expect([leftMs(7000), clock.isSilent('a')]).toEqual([4000, true]);
  });

  it.each([
    [true, 4000],
    [false, TTL_MS],
  ])('an open roll call goes on; if the platform has answered it is %s, %d ms are left', (hasAnswered, left) => {
    const absences = clock.ask(at(6000), 0, LIMITS);
    clock.platformLeft({ hasAnsweredOpenRollCall: hasAnswered, joinedAtRollCall: 0 }, at(7000));
    clock.settle(absences, 0, at(7000));
    expect([leftMs(7000), clock.isSilent('a')]).toEqual([left, true]);
  });

  it('for the second time, the silence counts from the first time, so that a crash loop cannot keep the lease', () => {
    clock.platformLeft(NEVER_ANSWERED, at(2000));
    expect(asked(2000)).toEqual([]);
    clock.platformLeft(NEVER_ANSWERED, at(3000));
    clock.platformLeft(NEVER_ANSWERED, at(6000));
    expect([asked(6999), asked(7000, { absencesMax: 1, earlyAbsencesMax: 0 }), asked(7001)]).toEqual([[], [], ['a']]);
  });
});

describe('after an outage', () => {
  it('a lease gets the time back, up to a limit between two renewals', () => {
    const lefts = [1, 2, 3].map(() => (clock.reconnected(at(9000), 2000, 3000), leftMs(9000)));
    expect(lefts).toEqual([4000, 5000, 5000]);
    hear('a', 9000);
    clock.reconnected(at(15_000), 2000, 3000);
    expect(leftMs(15_000)).toBe(6000);
  });

  it('a lease never has more than its time to live', () => {
    clock.reconnected(at(2000), 5000, 5000);
    expect(leftMs(2000)).toBe(TTL_MS);
  });
});
