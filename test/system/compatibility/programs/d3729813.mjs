/**
 * A service as it is written against release 0.1.0b: `d3729813.mjs HOSTS NAME COPY-FILE`. It stores data under NAME, and then prints what it
 * sees. Never adapt it to a later API.
 */
import { once } from 'node:events';
import { stdout } from 'node:process';
import { setInterval } from 'node:timers';
import { Client } from '@corral/client';
import { FailoverGroup } from '@corral/failover';
import { FileCopy, publish, subscribe } from '@corral/live-config';
import { Counter, Mutex, Queue, StateMachine } from '@corral/recipes';
import { Registry } from '@corral/registry';
import { ShardGroup, ShardWorker } from '@corral/sharding';

const [connect, name, copyFile] = process.argv.slice(2);
const client = await Client.connect({ connect, sessionTimeoutMs: 30_000 });
await client.createWithStat(`/${name}`, 'stored');

await publish(client, `${name}/cart`, { vat: 0 });
await publish(client, `${name}/cart`, { vat: 19 }, { profile: 'eu' });
const config = await subscribe(client, `${name}/cart`, {
  profiles: ['eu'],
  localCopy: { store: new FileCopy(copyFile) },
});

const registry = new Registry(client, { selfPreservation: { instancesMin: 10 } });
await registry.register({ service: name, id: 'own', address: '127.0.0.1', port: 80 });
const pool = registry.pool(name);
await pool.ready();
const lock = await new Mutex(client, `/locks/${name}`).acquire();

await new Counter(client, `/${name}/counter`).add(7);
await new Queue(client, `/${name}/queue`).put('first');
const machine = new StateMachine(client, `/${name}/machine`, { initial: 0, transition: (sum, added) => sum + added });
await machine.send(5);

let isActive = false;
void new FailoverGroup(client, name, { id: 'old' }).run(async ({ signal }) => {
  isActive = true;
  await once(signal, 'abort');
  isActive = false;
});

let shards = 0;
await new ShardGroup(client, name).create({ shards: 4 });
void new ShardWorker(client, name, { id: 'old' }).serve(async ({ signal }) => {
  shards += 1;
  await once(signal, 'abort');
  shards -= 1;
});

setInterval(() => {
  const idsOf = (instances) => instances.map(({ id }) => id).sort();
  const seen = {
    vat: config.get('vat'),
    listed: idsOf(pool.instances),
    healthy: idsOf(pool.instances.filter(({ health }) => health !== 'failing')),
    holdsLock: !lock.signal.aborted,
    isActive,
    shards,
  };
  stdout.write(`${JSON.stringify(seen)}\n`);
}, 200);
