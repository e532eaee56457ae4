/**
 * A service as it is written against release 0.1.0a: `4de507f.mjs HOSTS NAME COPY-FILE`. It stores data under NAME, and then prints what it
 * sees. Never adapt it to a later API.
 */
import { stdout } from 'node:process';
import { setInterval } from 'node:timers';
import { Client } from '@corral/client';
import { ConfigStore, ConfigSubscription, FileCopy } from '@corral/live-config';
import { Registry, takesWork } from '@corral/registry';

const [connect, name, copyFile] = process.argv.slice(2);
const client = await Client.connect({ connect, sessionTimeoutMs: 30_000 });
await client.create2(`/${name}`, 'stored');

const scope = { namespace: name, application: 'cart' };
const store = new ConfigStore(client);
await store.publish({ scope, changes: [{ name: 'main', format: 'yaml', content: 'vat: 0' }] });
await store.publish({ scope, changes: [{ name: 'main', profile: 'eu', format: 'yaml', content: 'vat: 19' }] });
const config = new ConfigSubscription(client, {
  target: { ...scope, profiles: ['eu'] },
  localCopy: { store: new FileCopy(copyFile) },
});
await config.ready();

const registry = new Registry(client, { guard: { instancesMin: 10 } });
await registry.register({ service: name, id: 'own', address: '127.0.0.1', port: 80 });
const pool = registry.pool(name);
await pool.ready();
// This release has no lock recipe. An ephemeral znode is held for as long as its session lasts.
await client.create(`/${name}/lock`, '', { mode: 'ephemeral' });
const { sessionId } = client;

setInterval(() => {
  const idsOf = (instances) => instances.map(({ id }) => id).sort();
  const seen = {
    vat: config.get('vat'),
    listed: idsOf(pool.instances),
    healthy: idsOf(pool.instances.filter(takesWork)),
    holdsLock: client.sessionId === sessionId,
  };
  stdout.write(`${JSON.stringify(seen)}\n`);
}, 200);
