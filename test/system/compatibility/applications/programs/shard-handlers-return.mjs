// The handlers of shards only note their shard, and return.
// Sees: 4 owned; 0 owned
import { ServeShards } from '@corral/nest';
import { name, see, until } from './kit.mjs';
import { decorate, moduleOf, startWorker } from './nest-kit.mjs';

const owned = new Set();
class Indexer {
  index({ shard, signal }) {
    owned.add(shard);
    signal.addEventListener('abort', () => owned.delete(shard));
  }
}
decorate(Indexer, 'index', ServeShards(name, { shards: 4 }));
const app = await startWorker(moduleOf(Indexer));
await until(() => owned.size === 4);
see(owned.size, 'owned');
await app.close();
see(owned.size, 'owned');
