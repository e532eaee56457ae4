import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { HttpCheckSpec, ServiceInstance } from '../instance/instance.js';
import { networkProbes } from './probe.js';

const limited = createServer((_request, response) => response.writeHead(429).end());
beforeAll(() => once(limited.listen(0, '127.0.0.1'), 'listening'));
afterAll(() => void limited.close());

it.each<[Partial<ServiceInstance>, Partial<HttpCheckSpec>, string]>([
  [{ status: 'UP', health: 'passing' }, {}, 'warning'],
  [{ status: 'UP', health: 'warning' }, {}, 'warning'],
  [{ status: 'UP', health: 'failing' }, {}, 'failing'],
  [{ status: 'DOWN', health: 'unknown' }, {}, 'failing'],
  [{ status: 'UP', health: 'passing' }, { statuses: [200] }, 'failing'],
  [{ status: 'UP', health: 'failing' }, { warningStatuses: [429] }, 'warning'],
])('a rate limit before the check of %j with %j gives %s', async (state, options, expected) => {
  const instance = { ...state, address: '127.0.0.1', port: (limited.address() as AddressInfo).port } as ServiceInstance;
  let health = 'passing';
  await networkProbes
    .http({
      instance,
      check: { kind: 'http', ...options },
      signal: new AbortController().signal,
      onWarning: () => void (health = 'warning'),
    })
    .catch(() => (health = 'failing'));
  expect(health).toBe(expected);
});
