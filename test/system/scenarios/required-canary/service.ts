/** A service that reloads its configuration, and that a release can make crash or fail its health check. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { Client } from '@corral/client';
import { type ConfigSnapshot, subscribe } from '@corral/live-config';
import { Registry } from '@corral/registry';

const [connect = '127.0.0.1:2181', id = 'web-1'] = process.argv.slice(2);
const client = await Client.connect({ connect, sessionTimeoutMs: 40_000 });

// With the id of its registration, a gate knows which instances run a release.
const config = await subscribe(client, 'shop/web', {
  instanceId: id,
  validators: [
    ({ get, release }) => {
      console.log(`got ${release}`);
      return get('fault') === 'invalid' ? [{ path: 'fault', message: 'is invalid' }] : [];
    },
  ],
});

function use({ get, release }: ConfigSnapshot): void {
  if (get('fault') === 'crash') process.exit(1);
  // After it has acknowledged the release.
  if (get('fault') === 'late-crash') setTimeout(() => process.exit(1), 600);
  console.log(`runs ${release}`);
}
use(config.current);
config.onChange(use);

const server = createServer((_request, response) =>
  response.writeHead(config.get('fault') === 'unhealthy' ? 500 : 200).end(),
);
await once(server.listen(0, '127.0.0.1'), 'listening');
await new Registry(client).register({
  service: 'web',
  id,
  address: '127.0.0.1',
  port: (server.address() as AddressInfo).port,
  check: { kind: 'http', path: '/health', intervalMs: 1000, timeoutMs: 1000, rise: 1, fall: 5 },
});
