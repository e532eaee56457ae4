/**
 * A service as it is written against release 0.7.0: `479caee1d.mjs HOSTS NAME COPY-FILE`. It stores data under NAME, and then prints what it
 * sees. Never adapt it to a later API.
 */
import { once } from 'node:events';
import { stdout } from 'node:process';
import { setInterval } from 'node:timers';
import { Client } from '@corral/client';
import { FailoverGroup } from '@corral/failover';
import { FileCopy, publish, subscribe } from '@corral/live-config';
import { Counter, Mutex, Queue, StateMachine } from '@corral/recipes';
import { Registry, servingOf } from '@corral/registry';
import { connect as connectSdk } from '@corral/sdk';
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

await publish(client, `${name}/web`, { workers: 1 });
const replicas = await Promise.all(['a', 'b'].map((instanceId) => subscribe(client, `${name}/web`, { instanceId })));

const corral = await connectSdk({ connect, logger: () => undefined });
await corral.job(`${name}-report`, () => undefined, { scope: 'cluster', hasSchedule: false })();
const failing = () => Promise.reject(new Error('the disk is full'));
await corral
  .job(`${name}-export`, failing, { scope: 'cluster', hasSchedule: false })()
  .catch(() => undefined);

const registry = new Registry(client, {
  selfPreservation: { instancesMin: 10 },
  localCopy: { directory: `${copyFile}.instances` },
});
await registry.register({ service: name, id: 'own', address: '127.0.0.1', port: 80 });
const pool = registry.pool(name);
await pool.ready();
await registry.registerStatic({ service: `${name}-db`, id: 'a', address: '127.0.0.1', port: 5432, tags: ['primary'] });
const databases = registry.pool(`${name}-db`, { filter: { tags: ['primary'] } });
await databases.ready();
const reporter = await registry.register({
  service: `${name}-reports`,
  id: 'own',
  address: '127.0.0.1',
  port: 82,
  checks: [{ name: 'export', kind: 'ttl', ttlMs: 600_000 }],
});
await reporter.report('export', { health: 'warning', reason: 'the disk is nearly full' });
const reports = registry.pool(`${name}-reports`);
await reports.ready();
const starting = await registry.register({
  service: `${name}-slow`,
  id: 'own',
  address: '127.0.0.1',
  port: 83,
  status: 'DOWN',
  incarnation: 'run-1',
  host: 'web-1',
});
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
    workers: replicas.map((replica) => replica.get('workers')).sort(),
    listed: idsOf(pool.instances),
    healthy: idsOf(pool.instances.filter(({ health }) => health !== 'failing')),
    databases: idsOf(databases.instances),
    reports: reports.instances.map(({ health, status }) => ({ health, status })),
    slow: { status: starting.instance.status, isServing: servingOf(starting.instance).isServing },
    holdsLock: !lock.signal.aborted,
    isActive,
    shards,
  };
  stdout.write(`${JSON.stringify(seen)}\n`);
}, 200);
