import { describe, expect, it } from '@jest/globals';
import { decideClaim } from './decide-claim.js';
import type { JobRun } from './job-record.js';

const START_MS = 1e12;
const CLAIM = { id: 'c', process: 'a', host: 'h', uptimeMs: 0, attemptsMax: 3, ageMsMax: 1000 };

type Replicas = readonly (readonly number[])[];

/** Returns the times of the calls that run the job. Each replica starts at 0, and is given as the times of its calls. */
function runsOf(...replicas: Replicas): number[] {
  const calls = replicas.flatMap((times) =>
    times.map((atMs, index) => ({ atMs, sinceLastCallMs: atMs - (times[index - 1] ?? 0) })),
  );
  const runs: JobRun[] = [];
  for (const { atMs, sinceLastCallMs } of calls.sort((a, b) => a.atMs - b.atMs)) {
    const firedAtMs = START_MS + atMs;
    const record = { name: 'job', lastRunMs: 0, runs: runs.slice(0, 20) };
    const { answer } = decideClaim(
      { record, isLocked: false, isHostEvacuated: false, nowMs: firedAtMs },
      { ...CLAIM, nowMs: firedAtMs, call: { firedAtMs, sinceLastCallMs } },
    );
    if (typeof answer !== 'string') runs.unshift({ ...answer, state: 'finished', claimId: undefined });
  }
  return runs.map(({ dueAtMs }) => dueAtMs - START_MS).reverse();
}

const every = (periodMs: number, lateMs: readonly number[]): number[] =>
  lateMs.map((late, index) => (index + 1) * periodMs + late);

describe('calls by a scheduler that does not say when a firing was due', () => {
  it.each([1000, 6000, 60_000])('run once in each period of %d ms, with a replica that is late', (periodMs) => {
    const punctual = every(periodMs, [0, 0, 0, 0, 0, 0]);
    const lateMs = periodMs * 0.49;
    expect(runsOf(punctual, every(periodMs, [lateMs, lateMs, 0, lateMs, 0, lateMs]))).toEqual(punctual);
  });

  it('run once in each hour when a replica is twenty minutes late', () => {
    const punctual = every(3_600_000, [0, 0, 0, 0]);
    expect(runsOf(punctual, every(3_600_000, [0, 0, 0, 1_200_000]))).toEqual(punctual);
  });

  it.each<[string, number[][]]>([
    ['a single replica is late now and then', [every(1000, [450, 0, 450, 0])]],
    ['the schedule is uneven', [[86_400_000, 86_401_000, 172_800_000, 172_801_000]]],
    [
      'a balancer gives each call to one replica',
      [every(180_000, [0, 0]), every(180_000, [60_000, 60_000]), every(180_000, [120_000, 120_000])],
    ],
  ])('skip nothing when %s', (_when, replicas) => {
    expect(runsOf(...replicas)).toHaveLength(replicas.flat().length);
  });
});
