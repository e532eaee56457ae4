import { ConnectionLossError } from '@corral/client';
import type { Grant } from '@corral/recipes';
import { ExclusiveJobs } from '@corral/sdk/internal';
import { afterEach, describe, expect, it, jest } from '@jest/globals';
import { Injectable, SetMetadata } from '@nestjs/common';
import { Cron, Interval, ScheduleModule } from '@nestjs/schedule';
import { setTimeout as delay } from 'node:timers/promises';
import { CorralApi } from '../connection/corral-api.js';
import { startExample, stopExamples } from '../examples/example.fake.js';
import { Exclusive } from './exclusive.decorator.js';
import { JobGrant } from './job-arguments.js';
import { Leader, type Leadership } from './leader.decorator.js';

afterEach(stopExamples);

describe('@Leader', () => {
  it('leaves the leadership to another instance when the method throws', async () => {
    const { promise, resolve } = withResolver<Leadership>();

    @Injectable()
    class Broken {
      @Leader('billing')
      settle(): void {
        throw new Error('no connection to the database');
      }
    }

    @Injectable()
    class Working {
      @Leader('billing')
      settle(leadership: Leadership): void {
        resolve(leadership);
      }
    }

    const broken = await startExample({ providers: [Broken] });
    const { app } = await startExample({ providers: [Working], ensemble: broken.ensemble });
    const { signal, isHeld } = await promise;
    expect(isHeld).toBe(true);
    await app.close();
    expect(signal.aborted).toBe(true);
  });

  it('rejects a name that cannot be part of a path', () => {
    expect(() => Leader('shop/billing')).toThrow("@Leader('shop/billing'): a name has letters");
  });
});

describe('@Exclusive', () => {
  it('returns the result of the run, and keeps the metadata of decorators below it', async () => {
    @Injectable()
    class Reports {
      @Exclusive('report', { hasSchedule: true })
      @SetMetadata('schedule', '0 3 * * *')
      async send(): Promise<number> {
        return 7;
      }
    }

    const { app } = await startExample({ providers: [Reports] });
    const reports = app.get(Reports);
    await expect(reports.send()).resolves.toBe(7);
    expect(Reflect.getMetadata('schedule', reports.send)).toBe('0 3 * * *');
  });

  it.each([true, false])('keeps the arguments and the name of the method (with the module: %s)', async (hasModule) => {
    @Injectable()
    class Reports {
      @Exclusive('plain', { hasSchedule: true })
      async plain(recipient: string, isDryRun = false): Promise<unknown[]> {
        return [recipient, isDryRun];
      }

      @Exclusive('marked', { hasSchedule: true })
      async marked(recipient = 'all', @JobGrant() grant?: Grant): Promise<unknown[]> {
        return [recipient, grant?.isHeld];
      }

      @Exclusive('scheduled', { hasSchedule: true })
      async scheduled(grant?: Grant): Promise<unknown> {
        return grant?.isHeld;
      }
    }

    const reports = hasModule ? (await startExample({ providers: [Reports] })).app.get(Reports) : new Reports();
    // The library behind `@Cron` passes one undefined argument.
    const results = [await reports.plain('ada'), await reports.marked(), await reports.scheduled(undefined)];
    expect([...results, reports.plain.name]).toEqual([['ada', false], ['all', true], true, 'plain']);
  });

  it('runs once for a firing, although the connection was lost when the run was noted', async () => {
    const { app, client } = await startExample({});
    const multi = client.multi.bind(client);
    let isLost = false;
    client.multi = async (changes, call) => {
      const isFinish = changes.some((each) => each.type === 'set' && String(each.data).includes('finished'));
      if (isLost || !isFinish) return multi(changes, call);
      isLost = true;
      throw new ConnectionLossError('multi', undefined);
    };
    let runCount = 0;
    for (const _instance of ['a', 'b']) await app.get(ExclusiveJobs).run('report', 1000, () => (runCount += 1));
    expect([runCount, isLost]).toEqual([1, true]);
  });

  it('runs once, as its first attempt, although the answer to its claim was lost', async () => {
    const { app, client } = await startExample({});
    const multi = client.multi.bind(client);
    let isLost = false;
    client.multi = async (changes, call) => {
      const results = await multi(changes, call);
      if (isLost || !changes.some(({ path }) => path.endsWith('/lock'))) return results;
      isLost = true;
      throw new ConnectionLossError('multi', undefined);
    };
    expect(await app.get(ExclusiveJobs).run('report', Date.now(), () => isLost, { attemptsMax: 1 })).toBe(true);
  });

  it('keeps the default of a first parameter, also below another decorator, and gives a flag no grant', async () => {
    const Logged: MethodDecorator = (_prototype, _property, descriptor: PropertyDescriptor) => {
      const method = descriptor.value as (...args: unknown[]) => unknown;
      descriptor.value = function (...args: unknown[]) {
        return method.apply(this, args);
      };
    };

    @Injectable()
    class Accounts {
      @Exclusive('purge', { hasSchedule: false })
      @Logged
      async purge(includeActive = false): Promise<unknown> {
        return includeActive;
      }

      @Exclusive('close', { hasSchedule: false })
      async close(isForced?: boolean): Promise<unknown> {
        return isForced;
      }

      @Exclusive('export', { hasSchedule: false })
      @Logged
      async export(grant?: Grant): Promise<unknown> {
        return grant?.isHeld;
      }
    }

    const accounts = (await startExample({ providers: [Accounts] })).app.get(Accounts);
    expect([await accounts.purge(), await accounts.close(), await accounts.export()]).toEqual([false, undefined, true]);
  });

  it('fails the start if a parameter that is meant for the grant has a default', async () => {
    @Injectable()
    class Reports {
      @Exclusive('report', { hasSchedule: true })
      async send({ signal }: Partial<Grant> = {}): Promise<void> {
        signal?.throwIfAborted();
      }
    }

    await expect(startExample({ providers: [Reports] })).rejects.toThrow(/Reports.send: has a default.*@JobGrant/);
  });

  it('runs once in each period of @Interval, although the instances fire at different times', async () => {
    @Injectable()
    class Poller {
      readonly runs: number[] = [];

      @Interval(6000)
      @Exclusive('poll')
      async poll(): Promise<void> {
        this.runs.push(nowMs);
      }
    }

    let nowMs = 0;
    const { app, ensemble } = await startExample({ providers: [Poller] });
    const poller = app.get(Poller);
    const clock = jest.spyOn(Date, 'now').mockImplementation(() => 1e12 + nowMs);
    for (nowMs of [0, 1800, 3600, 5990, 7800, 9600, 12_010]) {
      ensemble.timers.wallClockStepMs = nowMs;
      await poller.poll();
    }
    clock.mockRestore();
    expect(poller.runs).toEqual([0, 5990, 12_010]);
  });

  it('lets a firing of @Interval wait for a slow start, but not a call by a hook', async () => {
    const log: string[] = [];
    const { promise: polled, resolve } = withResolver<void>();

    @Injectable()
    class Poller {
      @Interval(5)
      @Exclusive('poll')
      poll(): void {
        log.push('poll');
        resolve();
      }

      @Interval(3_600_000)
      @Exclusive('load')
      async load(): Promise<void> {
        log.push('load');
      }

      async onApplicationBootstrap(): Promise<void> {
        await delay(200);
        await this.load();
        log.push('started');
      }
    }

    await startExample({ imports: [ScheduleModule.forRoot()], providers: [Poller] });
    await polled;
    expect(log.slice(0, 3)).toEqual(['load', 'started', 'poll']);
  });

  it('runs again after a run with a clock that was far ahead, but not on a clock that is behind', async () => {
    const { app, ensemble } = await startExample({});
    const runAt = async (nowMs: number): Promise<unknown> => {
      const clock = jest.spyOn(Date, 'now').mockReturnValue(nowMs);
      const hasRun = await app.get(ExclusiveJobs).run('report', nowMs, () => true);
      clock.mockRestore();
      return hasRun ?? false;
    };
    const rightMs = ensemble.timers.serverClock.wallClockMs();
    const hourMs = 3_600_000;
    const runs = [];
    for (const aheadMs of [8 * hourMs, 0, 0, -hourMs, 1000]) runs.push(await runAt(rightMs + aheadMs));
    expect(runs).toEqual([true, true, false, false, true]);
  });

  it('is completed and recorded by an instance that shuts down, before its providers are destroyed', async () => {
    const [begun, finish] = [withResolver<void>(), withResolver<void>()];
    const events: string[] = [];
    const database = { provide: 'database', useValue: { onModuleDestroy: () => events.push('destroyed') } };
    const one = await startExample({ providers: [database] });
    const two = await startExample({ ensemble: one.ensemble });
    const [first, second] = [one.app.get(ExclusiveJobs), two.app.get(ExclusiveJobs)];
    const running = first.run('bill', 1000, async () => {
      begun.resolve();
      await finish.promise;
      events.push('billed');
    });
    await begun.promise;
    const waiting = second.run('bill', 1000, () => events.push('billed again'));
    const closed = one.app.close();
    await one.ensemble.settle();
    await first.run('other', 1000, () => events.push('begun during the shutdown'));
    finish.resolve();
    await Promise.all([running, waiting, closed]);
    expect(events).toEqual(['billed', 'destroyed']);
  });

  it('finishes an interrupted run inside the decorators above it', async () => {
    const log: string[] = [];
    const Transactional: MethodDecorator = (_prototype, _property, descriptor: PropertyDescriptor) => {
      const method = descriptor.value as () => Promise<void>;
      descriptor.value = async function () {
        log.push('begin');
        await method.call(this);
        log.push('commit');
      };
    };

    @Injectable()
    class Bills {
      @Cron('0 3 1 1 *')
      @Transactional
      @Exclusive('bill')
      async send(grant?: Grant): Promise<void> {
        log.push(`bill ${grant?.isHeld}`);
      }
    }

    const declare = jest.spyOn(ExclusiveJobs.prototype, 'declare').mockReturnValue();
    const { app } = await startExample({ imports: [ScheduleModule.forRoot()], providers: [Bills] });
    const [name, { job }] = declare.mock.calls[0]!;
    declare.mockRestore();
    await app.get(ExclusiveJobs).run(name, Date.now(), job!);
    expect(log).toEqual(['begin', 'bill true', 'commit']);
  });

  it('fails a resumed run although a decorator above it catches the error', async () => {
    const Catch: MethodDecorator = (_prototype, _property, descriptor: PropertyDescriptor) => {
      const method = descriptor.value as () => Promise<void>;
      descriptor.value = function () {
        return method.call(this).catch(() => undefined);
      };
    };

    @Injectable()
    class Mails {
      @Cron('0 3 1 1 *')
      @Catch
      @Exclusive('mail')
      async send(): Promise<void> {
        throw new Error('no mail server');
      }
    }

    const declare = jest.spyOn(ExclusiveJobs.prototype, 'declare').mockReturnValue();
    const { app } = await startExample({ imports: [ScheduleModule.forRoot()], providers: [Mails] });
    const [name, { job }] = declare.mock.calls[0]!;
    declare.mockRestore();
    await expect(app.get(ExclusiveJobs).run(name, Date.now(), job!)).rejects.toThrow('no mail server');
  });

  it('fails the start for a method that does not say when it is called', async () => {
    @Injectable()
    class Reports {
      @Exclusive('report')
      async send(): Promise<void> {}
    }

    await expect(startExample({ providers: [Reports] })).rejects.toThrow(/Reports.send does not say .* @Cron/);
  });

  it('takes the lock on an instance from a factory, and on one that NestJS does not know', async () => {
    class Reports {
      @Exclusive('report', { hasSchedule: false })
      async send(grant?: Grant): Promise<number | undefined> {
        return grant?.fence.token;
      }
    }

    const { app } = await startExample({ providers: [{ provide: Reports, useFactory: () => new Reports() }] });
    for (const reports of [app.get(Reports), new Reports()]) expect(await reports.send()).toBeGreaterThan(0);
  });

  it('ends a run only after the decorators above it, which may repeat it, and fails it if they fail', async () => {
    const log: unknown[] = [];
    let held: Grant | undefined;
    const Transactional: MethodDecorator = (_prototype, _property, descriptor: PropertyDescriptor) => {
      const method = descriptor.value as () => Promise<void>;
      descriptor.value = async function () {
        await method.call(this);
        await method.call(this);
        await delay(50);
        log.push(`commits with the lock: ${held?.isHeld}`);
        throw new Error('could not serialize');
      };
    };

    @Injectable()
    class Bills {
      @Transactional
      @Exclusive('bill', { hasSchedule: false, scope: 'cluster' })
      async send(grant?: Grant): Promise<void> {
        held = grant;
        log.push('ran');
      }
    }

    const { app } = await startExample({ providers: [Bills] });
    await expect(app.get(Bills).send()).rejects.toThrow('could not serialize');
    expect(log).toEqual(['ran', 'ran', 'commits with the lock: true']);
    expect((await app.get(CorralApi).coordination.jobs()).jobs[0]!.runs[0]).toMatchObject({ state: 'failed' });
  });

  it('passes on what the method throws', async () => {
    @Injectable()
    class Reports {
      @Exclusive('report', { hasSchedule: true })
      async send(): Promise<void> {
        throw new Error('no printer');
      }
    }

    const { app } = await startExample({ providers: [Reports] });
    await expect(app.get(Reports).send()).rejects.toThrow('no printer');
  });
});

function withResolver<T>(): { readonly promise: Promise<T>; readonly resolve: (value: T) => void } {
  let resolve: (value: T) => void = () => undefined;
  const promise = new Promise<T>((settle) => (resolve = settle));
  return { promise, resolve };
}
