// A primary has no server, although the short form of forRoot registers a service.
// Sees: active
import { RunWhileActive } from '@corral/nest';
import { name, see, until } from './kit.mjs';
import { decorate, moduleOf, startWorker } from './nest-kit.mjs';

let isActive = false;
class Importer {
  run() {
    isActive = true;
  }
}
decorate(Importer, 'run', RunWhileActive(name));
const app = await startWorker(moduleOf(Importer, `shop/${name}`));
await until(() => isActive);
see('active');
await app.close();
