import { afterEach, expect, it, jest } from '@jest/globals';
import { type INestApplicationContext, Injectable } from '@nestjs/common';
import { ModulesContainer } from '@nestjs/core';
import { Cron, Interval, ScheduleModule, SchedulerRegistry } from '@nestjs/schedule';
import { startExample, stopExamples } from '../examples/example.fake.js';
import { cronDueAtMs, type CronJobs, cronTimingOf, intervalTimingIn } from './cron-due-time.js';
import { Exclusive } from './exclusive.decorator.js';

const NOON_MS = Date.UTC(2020, 0, 1, 12);

function noteTimer(app: INestApplicationContext, firedAtMs: number): void {
  for (const job of app.get(SchedulerRegistry).getCronJobs().values()) job.lastExecution = new Date(firedAtMs);
}

afterEach(async () => {
  jest.restoreAllMocks();
  await stopExamples();
});

it.each([
  [{ cronTime: '* * * * * *' }, 900, 0],
  [{ cronTime: '*/6 * * * * *', name: 'named' }, 17_000, 12_000],
  [{ cronTime: '0 21 * * *', timeZone: 'Asia/Tokyo' }, 600_000, 0],
  [{ cronTime: '30 17 * * *', utcOffset: 330 }, 0, 0],
  [{ cronTime: '* * 12 * * *', utcOffset: 0 }, 7_300_000, 3_599_000],
])('finds the due time of %j', async ({ cronTime, ...options }, afterNoonMs, dueMs) => {
  @Injectable()
  class Reports {
    @Cron(cronTime, { ...options, disabled: true })
    send(): void {}
  }
  const { app } = await startExample({ imports: [ScheduleModule.forRoot()], providers: [Reports] });
  noteTimer(app, NOON_MS + afterNoonMs);
  const jobs = app.get(SchedulerRegistry).getCronJobs() as unknown as CronJobs;
  expect(cronDueAtMs(jobs, { cronTime, ...options }, NOON_MS + afterNoonMs)).toBe(NOON_MS + dueMs);
});

it('finds the due time although another job of the same schedule has not fired yet', async () => {
  const cronTime = '* * * * * *';
  @Injectable()
  class Reports {
    @Cron(cronTime, { disabled: true })
    collect(): void {}
    @Cron(cronTime, { disabled: true })
    send(): void {}
  }
  const { app } = await startExample({ imports: [ScheduleModule.forRoot()], providers: [Reports] });
  const jobs = app.get(SchedulerRegistry).getCronJobs();
  for (const job of jobs.values()) {
    noteTimer(app, NOON_MS - 1000);
    job.lastExecution = new Date(NOON_MS);
    expect(cronDueAtMs(jobs as unknown as CronJobs, { cronTime }, NOON_MS)).toBe(NOON_MS);
  }
});

it('runs each firing of @Cron once however late a timer is, and still runs a direct call', async () => {
  const runs: number[] = [];
  let lateMs = 0;
  @Injectable()
  class Reports {
    @Cron('*/6 * * * * *', { disabled: true })
    @Exclusive('report')
    async send(_onComplete?: unknown): Promise<void> {
      runs.push(lateMs);
    }
  }
  const { app } = await startExample({ imports: [ScheduleModule.forRoot()], providers: [Reports] });
  jest.spyOn(Date, 'now').mockImplementation(() => NOON_MS + lateMs);
  for (lateMs of [0, 900, 5900, 6000, 6400]) {
    noteTimer(app, Date.now());
    await app.get(Reports).send(undefined);
  }
  lateMs = 8000;
  await app.get(Reports).send();
  // `fireOnTick()` passes the same argument as the timer.
  lateMs = 11_500;
  await app.get(Reports).send(undefined);
  expect(runs).toEqual([0, 6000, 8000, 11_500]);
});

it.each([
  ['begins', Date.UTC(2027, 2, 27)],
  ['ends', Date.UTC(2027, 9, 30)],
])('has the times of the real timer when daylight saving time %s', async (_change, fromMs) => {
  const options = { cronTime: '30 2 * * *', timeZone: 'Europe/Berlin' };
  @Injectable()
  class Reports {
    @Cron(options.cronTime, { timeZone: options.timeZone })
    send(): void {}
  }
  const { app } = await startExample({ imports: [ScheduleModule.forRoot()], providers: [Reports] });
  const jobs = app.get(SchedulerRegistry).getCronJobs();
  const [job] = [...jobs.values()];
  const { clock, timeZone } = cronTimingOf(jobs as unknown as CronJobs, options);
  const fired: number[] = [];
  job!.addCallback(() => void fired.push(Date.now()));
  await stopExamples();
  jest.useFakeTimers({ now: fromMs });
  job!.start();
  await jest.advanceTimersByTimeAsync(3 * 86_400_000);
  await job!.stop();
  jest.useRealTimers();
  // A replica may return at any time, and must then find the firing that a timer has fired last, and the one that it fires next.
  const returns = [-80, -10, 0, 25, 45, 70, 130, 600].map((minutes) => fired[1]! + minutes * 60_000);
  expect([timeZone, fired.length]).toEqual(['Europe/Berlin', 3]);
  expect(returns.map((ms) => clock!.lastUntil(ms))).toEqual(returns.map((ms) => fired.findLast((each) => each <= ms)));
  expect(fired.slice(0, 2).map((ms) => clock!.nextAfter(ms))).toEqual(fired.slice(1));
});

it('leaves a job to its application once that has stopped the timer', async () => {
  const options = { cronTime: '0 3 * * *', name: 'report' };
  @Injectable()
  class Reports {
    @Cron(options.cronTime, { name: options.name })
    send(): void {}
    @Interval('poll', 60_000)
    poll(): void {}
  }
  const { app } = await startExample({ imports: [ScheduleModule.forRoot()], providers: [Reports] });
  const scheduler = app.get(SchedulerRegistry);
  const kinds = () => [
    cronTimingOf(scheduler.getCronJobs() as unknown as CronJobs, options).kind,
    intervalTimingIn(app.get(ModulesContainer), 60_000).kind,
  ];
  expect(kinds()).toEqual(['cron', 'interval']);
  await scheduler.getCronJob('report').stop();
  clearInterval(scheduler.getInterval<NodeJS.Timeout>('poll'));
  expect(kinds()).toEqual(['caller', 'caller']);
});
