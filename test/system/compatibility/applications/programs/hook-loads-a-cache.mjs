// A leader needs the cache that a bootstrap hook loads.
// Sees: loaded; leads
import { Leader } from '@corral/nest';
import { name, see, sleep, until } from './kit.mjs';
import { decorate, moduleOf, startWorker } from './nest-kit.mjs';

let hasLed = false;
class Prices {
  refresh() {
    see('leads');
    hasLed = true;
  }
  async onApplicationBootstrap() {
    await sleep(4000);
    see('loaded');
  }
}
decorate(Prices, 'refresh', Leader(name));
const app = await startWorker(moduleOf(Prices));
await until(() => hasLed);
await app.close();
