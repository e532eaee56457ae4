/** A NestJS application with a method of a leader and a scheduled job. Prints a line whenever one of them begins. */
import { CorralModule, Exclusive, Leader, type Leadership } from '@corral/nest';
import { Injectable, Module } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { Cron, ScheduleModule } from '@nestjs/schedule';

const { CONNECT = '', CLOCK_AHEAD_MS = '0' } = process.env;

// A wrong clock is wrong for every reader, and the package `cron` uses both `Date.now()` and `new Date()`.
const clock = Date.now;
Date.now = () => clock() + Number(CLOCK_AHEAD_MS);
globalThis.Date = new Proxy(Date, {
  construct: (target, args: [] | [number]) => Reflect.construct(target, args.length === 0 ? [Date.now()] : args),
});

const print = (event: object): void => void process.stdout.write(`${JSON.stringify(event)}\n`);

@Injectable()
class Billing {
  @Leader('billing')
  settleAccounts({ fence }: Leadership): void {
    print({ leads: fence.token });
  }

  // The period is longer than a stall, after which the job would print the number of the next one.
  @Cron('*/5 * * * * *')
  @Exclusive('report')
  report(): void {
    print({ reports: Math.floor(Date.now() / 5000) });
  }
}

@Module({
  imports: [CorralModule.forRoot({ connect: CONNECT, jobScope: 'cluster' }), ScheduleModule.forRoot()],
  providers: [Billing],
})
class WorkerModule {}

const app = await NestFactory.createApplicationContext(WorkerModule, { logger: ['error', 'warn'] });
app.enableShutdownHooks();
print({ isReady: true });
