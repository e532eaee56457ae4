// A bootstrap hook awaits a job of its own.
// Sees (quick): seeded; started
import { Exclusive } from '@corral/nest';
import { name, see } from './kit.mjs';
import { decorate, moduleOf, startWorker } from './nest-kit.mjs';

class Seeds {
  seed() {
    see('seeded');
  }
  onApplicationBootstrap() {
    return this.seed();
  }
}
decorate(Seeds, 'seed', Exclusive(name, { hasSchedule: false }));
const app = await startWorker(moduleOf(Seeds));
see('started');
await app.close();
