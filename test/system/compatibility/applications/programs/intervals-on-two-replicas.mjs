// Two replicas that have started at different times share an interval.
// Sees: 3 runs
import { Exclusive } from '@corral/nest';
import { Interval, ScheduleModule } from '@nestjs/schedule';
import { name, see, sleep } from './kit.mjs';
import { decorate, moduleOf, startWorker } from './nest-kit.mjs';

let runCount = 0;
class Outbox {
  send() {
    runCount += 1;
  }
}
decorate(Outbox, 'send', Interval(4000), Exclusive(name));
const start = () => startWorker(moduleOf(Outbox, {}, [ScheduleModule.forRoot()]));
const apps = [await start()];
const ending = sleep(15_000);
apps.push(await sleep(1000).then(start));
await ending;
await Promise.all(apps.map((app) => app.close()));
see(runCount, 'runs');
