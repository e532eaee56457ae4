import { seeded } from '@corral/client/testing';
import { pauseJob, resumeJob, statusOfJob, withRun } from '@corral/recipes/internal';
import { HostClock } from '@corral/timing';
import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import type { FiringGrant } from './firing-grant.js';
import type { ExclusiveOptions } from './job-limits.js';
import type { JobTiming } from './job-timing.js';
import { JobWorld } from './job-world.fake.js';
import { runErrorOf } from './run-error.js';

const MINUTE_MS = 60_000;
const HOUR_MS = 60 * MINUTE_MS;
const DAY_MS = 24 * HOUR_MS;
const START_MS = Date.UTC(2027, 0, 1, 0, 20);

beforeEach(() => void jest.useFakeTimers({ now: START_MS }));
afterEach(() => void jest.useRealTimers());

const pass = (ms: number) => jest.advanceTimersByTimeAsync(ms);

const everyHours = (hours: number): JobTiming => {
  const lastUntil = (ms: number) => ms - (ms % (hours * HOUR_MS));
  const clock = { lastUntil, nextAfter: (ms: number) => lastUntil(ms) + hours * HOUR_MS };
  return { kind: 'cron', cron: `0 */${hours} * * *`, timeZone: 'UTC', clock };
};

/** A service whose job takes `runMs`. `done` has the due time of each run that has come to its end. */
function service(timing: JobTiming, options: ExclusiveOptions = {}, runMs = 1000) {
  const world = new JobWorld();
  const done: number[] = [];
  let count = 0;
  function start(own = timing) {
    const replica = world.start(`web-${(count += 1)}`);
    const job = async ({ dueAtMs, signal }: FiringGrant) => {
      await HostClock.system.sleep(runMs, signal);
      if (replica.isAlive()) done.push(dueAtMs);
    };
    const { clock, intervalMs } = own;
    replica.jobs.declare('job', { job, options: { ...options, intervalMs }, timingNow: () => own });
    let timer: NodeJS.Timeout;
    const schedule = () => {
      const dueAtMs = clock?.nextAfter(Date.now()) ?? Date.now() + intervalMs!;
      timer = setTimeout(() => {
        replica.jobs.run('job', dueAtMs, job, { ...options, intervalMs, isScheduled: true }).catch(() => undefined);
        schedule();
      }, dueAtMs - Date.now());
    };
    schedule();
    const crash = () => {
      clearTimeout(timer);
      replica.crash();
    };
    const stop = () => void replica.jobs.stop().then(crash);
    const stopSoon = () => {
      stop();
      setTimeout(() => void replica.jobs.interrupt().then(crash), 25_000);
    };
    return { crash, stop: stopSoon };
  }
  const problems = () => statusOfJob(world, Date.now()).problems!.map(({ kind }) => kind);
  const by = () => ({ author: 'ada', nowMs: Date.now() });
  const pause = (forMs?: number) => world.change(pauseJob(world, by(), forMs));
  return { world, done, start, problems, pause, resume: () => world.change(resumeJob(world, by())) };
}

const hoursOf = (times: number[]) => times.map((ms) => (ms - Date.UTC(2027, 0, 1)) / HOUR_MS);

describe('a simulated month', () => {
  /** Deploys daily, and adds crashes, outages and pauses, often around a full hour. Returns the pauses. */
  async function liveMonth({ pause, resume, start, world }: ReturnType<typeof service>, seed: number) {
    const random = seeded(seed);
    const upTo = (max: number) => Math.floor(random() * max);
    let replicas = Array.from({ length: 1 + (seed % 3) }, () => start());
    const pauses: [number, number][] = [];
    const nearFiring = () => pass(HOUR_MS - (Date.now() % HOUR_MS) + HOUR_MS - MINUTE_MS + upTo(4 * MINUTE_MS));
    for (let day = 1; day <= 30; day += 1) {
      await nearFiring();
      for (const replica of replicas) replica.stop();
      await pass(upTo(3 * MINUTE_MS));
      replicas = replicas.map(() => start());
      await nearFiring();
      const forMs = MINUTE_MS + upTo(3 * HOUR_MS);
      const fault = upTo(4);
      if (fault === 0) replicas.shift()!.crash();
      if (fault === 1) world.outage(forMs);
      if (fault === 2) pause();
      if (fault === 3) pause(forMs);
      if (fault >= 2) pauses.push([Date.now(), Date.now() + forMs]);
      await pass(forMs);
      if (fault === 0) replicas.push(start());
      if (fault === 2) resume();
      await pass(START_MS + day * DAY_MS - Date.now());
    }
    return pauses;
  }

  it.each([1, 2, 3])('runs each firing of an hourly job once, or reports it (seed %d)', async (seed) => {
    const hourly = service(everyHours(1), {}, 2 * MINUTE_MS);
    const pauses = await liveMonth(hourly, seed);
    const runs = [...hourly.world.history.values()];
    const firings = Array.from({ length: 30 * 24 }, (_, hour) => Date.UTC(2027, 0, 1, hour + 1));
    const isPaused = (ms: number) => pauses.some(([fromMs, toMs]) => ms >= fromMs && ms < toMs);
    const isReported = (ms: number) =>
      runs.some(({ dueAtMs, missedSinceMs = Infinity, state }) =>
        dueAtMs === ms ? state === 'abandoned' : missedSinceMs <= ms && ms < dueAtMs,
      );
    const lost = firings.filter((ms) => !hourly.done.includes(ms) && !isPaused(ms));
    expect(hourly.done).toEqual([...new Set(hourly.done)].filter((ms) => firings.includes(ms) && !isPaused(ms)));
    expect(hoursOf(lost.filter((ms) => !isReported(ms)))).toEqual([]);
    // Only an outage, or the crash of the only replica, lasts long enough to pass over a firing.
    expect(lost.length).toBeLessThan(30);
    expect(hourly.problems()).toEqual([]);
  });

  it.each([1, 3])('runs a daily interval once a day, although no timer lasts for a day (seed %d)', async (seed) => {
    const daily = service({ kind: 'interval', intervalMs: DAY_MS }, {}, 2 * MINUTE_MS);
    await liveMonth(daily, seed);
    const gaps = daily.done.slice(1).map((ms, index) => ms - daily.done[index]!);
    expect(daily.done.length).toBeGreaterThanOrEqual(28);
    expect(gaps.filter((ms) => ms < DAY_MS - 500 || ms > DAY_MS + 4 * HOUR_MS)).toEqual([]);
  });
});

describe('a cron job without a replica', () => {
  /** Runs the firing at 1:00, and has no replica from 1:20 until `hours` later. */
  async function downFor(hours: number, options: ExclusiveOptions = {}, timing = everyHours(1)) {
    const hourly = service(everyHours(1), options);
    const first = hourly.start();
    await pass(HOUR_MS);
    first.stop();
    await pass(hours * HOUR_MS);
    const whileDown = hourly.problems();
    hourly.start(timing);
    await pass(MINUTE_MS);
    return { ...hourly, whileDown, run: hourly.world.record.runs[0]! };
  }

  it('is overdue, and then runs only its newest firing, with the time of that firing', async () => {
    const { done, problems, run, whileDown } = await downFor(3);
    expect([whileDown, problems(), hoursOf(done), hoursOf([run.missedSinceMs!])]).toEqual([
      ['overdue'],
      [],
      [1, 4],
      [2],
    ]);
  });

  it('stops being overdue after a day, because it may have been removed, and a month later runs once', async () => {
    const { done, whileDown } = await downFor(30 * 24);
    expect([whileDown, hoursOf(done)]).toEqual([[], [1, 721]]);
  });

  it('leaves the firing out if it has opted out, and says so', async () => {
    const { done, problems, world } = await downFor(3, { catchesUp: false });
    const { missedSinceMs, nextDueAtMs } = statusOfJob(world, Date.now());
    expect([hoursOf(done), problems(), hoursOf([missedSinceMs!, nextDueAtMs!])]).toEqual([[1], [], [2, 5]]);
  });

  it('abandons a firing that is older than ageMsMax', async () => {
    const { done, problems, run } = await downFor(3, { ageMsMax: MINUTE_MS });
    expect([hoursOf(done), problems(), run.state]).toEqual([[1], ['failed'], 'abandoned']);
  });

  it('runs no past time of a schedule that the deployment has changed, and reports the old one', async () => {
    const { done, run } = await downFor(3, {}, everyHours(2));
    expect([hoursOf(done), hoursOf([run.dueAtMs]), run.state]).toEqual([[1], [2], 'abandoned']);
    await pass(2 * HOUR_MS);
    expect(hoursOf(done)).toEqual([1, 6]);
  });
});

it('runs nothing that was due before the first deployment', async () => {
  const hourly = service(everyHours(1));
  hourly.start();
  await pass(30 * MINUTE_MS);
  expect([hourly.done, hoursOf([statusOfJob(hourly.world, Date.now()).nextDueAtMs!])]).toEqual([[], [1]]);
});

it.each([
  ['the firing that the upgrade has missed', -1, [0]],
  ['nothing if its last run was for the last firing', 0, []],
  ['nothing if its last run does not fit the schedule', -1.5, []],
])('runs, for a job that 0.7.0 has stored, %s', async (_title, lastHour, hours) => {
  const hourly = service(everyHours(1));
  hourly.world.record = { name: 'job', lastRunMs: Date.UTC(2027, 0, 1) + lastHour * HOUR_MS, runs: [] };
  hourly.start();
  await pass(MINUTE_MS);
  expect(hoursOf(hourly.done)).toEqual(hours);
});

it('follows the old schedule again after a deployment was rolled back', async () => {
  const job = service(everyHours(2));
  job.start();
  await pass(MINUTE_MS);
  const canary = job.start(everyHours(1));
  await pass(MINUTE_MS);
  canary.stop();
  await pass(2 * HOUR_MS);
  expect([hoursOf(job.done), job.problems(), job.world.record.runs.length]).toEqual([[2], [], 1]);
});

it('keeps a pause through a deployment, and reports it after a day unless it has an end', async () => {
  const hourly = service(everyHours(1));
  const first = hourly.start();
  await pass(MINUTE_MS);
  hourly.pause();
  first.stop();
  hourly.start();
  await pass(DAY_MS + MINUTE_MS);
  expect([hourly.done, hourly.problems()]).toEqual([[], ['paused']]);
  hourly.pause(2 * DAY_MS);
  await pass(2 * DAY_MS - MINUTE_MS);
  expect([hourly.done, hourly.problems()]).toEqual([[], []]);
  await pass(HOUR_MS);
  expect(hoursOf(hourly.done)).toEqual([73]);
});

it('is overdue while a run outlasts the next firing, but not while it is only long', async () => {
  const hourly = service(everyHours(1), {}, 10 * HOUR_MS);
  hourly.start();
  await pass(90 * MINUTE_MS);
  expect(hourly.problems()).toEqual([]);
  await pass(20 * MINUTE_MS);
  expect(hourly.problems()).toEqual(['overdue']);
});

it('fails a run at its timeout, and goes on with the next firing', async () => {
  const hourly = service(everyHours(1), { timeoutMs: MINUTE_MS }, 10 * HOUR_MS);
  hourly.start();
  await pass(2 * HOUR_MS);
  expect(hourly.world.record.runs).toMatchObject(
    Array(2).fill({ state: 'failed', attempt: 1, error: 'the run has exceeded timeoutMs (60000)' }),
  );
});

it('reports a run that ignores its timeout, although no other firing is due', async () => {
  const world = new JobWorld();
  const problems = () => statusOfJob(world, Date.now()).problems!.map(({ kind }) => kind);
  const job = () => HostClock.system.sleep(HOUR_MS);
  void world.start('web-1').jobs.run('job', Date.now(), job, { timeoutMs: MINUTE_MS });
  await pass(2 * MINUTE_MS);
  const [report] = world.record.runs;
  expect([problems(), world.isLocked]).toEqual([['overdue'], true]);
  await pass(HOUR_MS);
  expect(problems()).toEqual([]);
  const failed = withRun({ ...world.record, runs: [] }, { ...report!, state: 'failed' });
  expect(withRun(failed, report!)).toBe(failed);
});

it('gives a run back that arrives when the process has begun to stop', async () => {
  const world = new JobWorld();
  world.answerMs = 50;
  const { jobs } = world.start('web-1');
  const job = jest.fn();
  const result = jobs.run('job', Date.now(), job, { onSkip: (reason) => reason });
  await pass(10);
  await Promise.all([jobs.stop(), pass(100)]);
  expect([await result, job.mock.calls, world.isLocked]).toEqual(['stopping', [], false]);
  expect(world.record.runs).toMatchObject([{ state: 'interrupted', attempt: 1 }]);
});

it('claims again soon if the holder has not yet released the lock at the end of a long outage', async () => {
  const world = new JobWorld();
  const options = { hasSchedule: false };
  void world.start('web-1').jobs.run('job', Date.now(), () => new Promise(() => undefined), options);
  await pass(10);
  world.outage(MINUTE_MS);
  void world.start('web-2').jobs.run('job', Date.now(), () => undefined, options);
  await pass(MINUTE_MS + 1000);
  expect(world.claimedAtMs[2]! - world.claimedAtMs[1]!).toBeLessThan(1000);
});

it.each<[unknown, string]>([
  [new Error('no report', { cause: new Error('no ink') }), 'no report: no ink'],
  [
    new Error('fetch failed', { cause: new AggregateError([new Error('::1'), new Error('v4')]) }),
    'fetch failed: AggregateError: ::1; v4',
  ],
  [{ status: 503, headers: { authorization: 'secret' } }, '{ status: 503, headers: [Object] }'],
  [new Error('refused', { cause: { code: 7 } }), 'refused: { code: 7 }'],
  [null, 'null'],
])('keeps the whole error of a run: %#', (thrown, error) => expect(runErrorOf(thrown).error).toBe(error));

it('keeps a pause when somebody else asks for a shorter one', async () => {
  const hourly = service(everyHours(1));
  hourly.start();
  await pass(MINUTE_MS);
  hourly.pause();
  hourly.world.change(pauseJob(hourly.world, { author: 'bob', nowMs: Date.now() }, MINUTE_MS));
  await pass(2 * HOUR_MS);
  expect(hourly.done).toEqual([]);
});
