import { expect, it } from '@jest/globals';
import fc from 'fast-check';
import { LeaseClock, type Moment } from './lease-clock.js';

const LIMITS = { absencesMax: 3, earlyAbsencesMax: 2 };

it.each([1, 2, 3, 4, 5])('asks and ends as if it looked at every lease at every tick (seed %d)', (seed) => {
  const draws = fc.sample(fc.noBias(fc.nat()), { seed, numRuns: 10_000 });
  const below = (count: number): number => draws.pop()! % count;
  const [clock, control] = [new LeaseClock(), new LeaseClock()];
  let lostCount = 0;
  for (let atMs = 0; atMs < 600_000; atMs += 250) {
    const now: Moment = { workingMs: atMs, monotonicMs: atMs };
    const [id, ttlMs, patienceMs] = [`lease-${below(6)}`, 2000 + below(20_000), below(10) === 0 ? 3000 : 0];
    const steps: ((each: LeaseClock) => unknown)[] = [
      (each) => each.hear(id, ttlMs, now),
      (each) => each.sawRenewal(id, now),
      (each) => each.adopt(id, ttlMs, now),
      (each) => each.cutShort(id, now),
      (each) => each.suspect(id, ttlMs, 1000, now),
      (each) => each.askAgain(id),
      (each) => each.forget(id),
      (each) => each.forgetAnswers(),
      (each) => each.platformJoined(),
      (each) => each.platformLeft({ hasAnsweredOpenRollCall: false, joinedAtRollCall: Infinity }, now),
    ];
    const step = steps[below(60)];
    const tick = (each: LeaseClock) => {
      step?.(each);
      // An outage of no length changes no lease, but makes the clock look at all of them.
      if (each === control) each.reconnected(now, 0, 0);
      const asked = each.ask(now, patienceMs, LIMITS);
      each.settle(asked, 0, now);
      return { asked, lost: each.takeLost(now, patienceMs) };
    };
    const outcome = tick(clock);
    expect(outcome).toEqual(tick(control));
    lostCount += outcome.lost.length;
  }
  expect(lostCount).toBeGreaterThan(20);
});
