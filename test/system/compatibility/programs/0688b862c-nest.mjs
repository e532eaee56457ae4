/**
 * A Nest service as it is written against release 0.6.0, with a job and a leader that name no scope. It prints each run. `OPTIONS` holds
 * further options of the module as JSON.
 */
import 'reflect-metadata';
import { once } from 'node:events';
import { stdout } from 'node:process';
import { CorralModule, Exclusive, Leader } from '@corral/nest';
import { NestFactory } from '@nestjs/core';
import { Cron, ScheduleModule } from '@nestjs/schedule';

class Work {
  clean({ dueAtMs }) {
    stdout.write(`ran ${dueAtMs}\n`);
  }

  async relay({ signal }) {
    stdout.write('leads\n');
    await once(signal, 'abort');
  }
}

function decorate(method, ...decorators) {
  const descriptor = Object.getOwnPropertyDescriptor(Work.prototype, method);
  Object.defineProperty(Work.prototype, method, Reflect.decorate(decorators, Work.prototype, method, descriptor));
}

decorate('clean', Cron('* * * * * *'), Exclusive('cleanup'));
decorate('relay', Leader('outbox'));
const useFactory = () => ({
  registerService: { name: 'orders', drainGraceMs: 0 },
  ...JSON.parse(process.env.OPTIONS),
});
const imports = [CorralModule.forRootAsync({ useFactory }), ScheduleModule.forRoot()];
const app = await NestFactory.create({ module: class Orders {}, imports, providers: [Work] }, { logger: ['error'] });
await app.enableShutdownHooks().listen(0, '127.0.0.1');
stdout.write('started\n');
