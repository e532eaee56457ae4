// A leader needs 8 s to finish its batch, before a hook closes the database.
// Sees: committed; disconnected
import { Leader } from '@corral/nest';
import { once } from 'node:events';
import { name, see, sleep, until } from './kit.mjs';
import { decorate, moduleOf, startWorker } from './nest-kit.mjs';

let hasLed = false;
class Billing {
  async settle({ signal }) {
    hasLed = true;
    await once(signal, 'abort');
    await sleep(8000);
    see('committed');
  }
  onModuleDestroy() {
    see('disconnected');
  }
}
decorate(Billing, 'settle', Leader('billing'));
const app = await startWorker(moduleOf(Billing, `shop/${name}`));
await until(() => hasLed);
await app.close();
