// A queue consumer without a server runs the module of a primary, through a rolling update.
// Sees: web-2 is active
import { RunWhileActive } from '@corral/nest';
import { connect } from '@corral/sdk';
import { name, see, sleep, until } from './kit.mjs';
import { decorate, moduleOf, startServer, startWorker } from './nest-kit.mjs';

class Orders {
  takeOver() {}
}
decorate(Orders, 'takeOver', RunWhileActive(name));
const orders = (processName) => moduleOf(Orders, { processName, registerService: { name, drainGraceMs: 0 } });
const corral = await connect();
const status = () => corral.api.failover.status({ group: name }).catch(() => undefined);
const first = await startServer(orders('web-1'));
await until(async () => (await status())?.active);
const others = [await startWorker(orders('consumer')), await startServer(orders('web-2'))];
await sleep(3000);
await first.close();
await until(async () => (await status()).active);
see((await status()).active.id, 'is active');
await Promise.all([corral, ...others].map((each) => each.close()));
