/** `shop-host.js CONNECT HOST`: one instance of each service of the shop, and a candidate of a failover group. */
import { directApi } from '@corral/api';
import { Client } from '@corral/client';
import { FailoverGroup } from '@corral/failover';
import { Registry } from '@corral/registry';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { HOSTS, SHOP } from './shop.js';

const [connect, host] = process.argv.slice(2) as [string, string];
const number = HOSTS.indexOf(host) + 1;
const address = `127.0.0.${10 + number}`;
const client = await Client.connect({ connect, sessionTimeoutMs: 10_000 });
const { config } = directApi(client);

for (const [service, callees] of Object.entries(SHOP)) {
  const id = `${service}-${number}`;
  let [isMisconfigured, isBroken] = [false, false];
  const subscription = await config.subscribe(
    { namespace: 'shop', application: service },
    { instanceId: id, host, apply: async (snapshot) => void (isMisconfigured = snapshot.get('poolSize') === 0) },
  );
  await subscription.started();
  const server = createServer(({ url }, response) => {
    isBroken ||= url === '/break';
    response.writeHead(isBroken || isMisconfigured ? 503 : 200).end();
  });
  await once(server.listen(0, address), 'listening');
  const { port } = server.address() as AddressInfo;
  const registry = new Registry(client, { caller: { name: id, service, host } });
  await registry.register({
    service,
    id,
    host,
    address,
    port,
    check: { kind: 'http', path: '/health', intervalMs: 1000 },
  });
  for (const callee of callees) registry.pool(callee);
}
console.log('ready');
await new FailoverGroup(client, 'orders-db', { id: `db-${number}`, host }).run(({ signal }) => once(signal, 'abort'));
