import { expect, it } from '@jest/globals';
import { decodeInstance, encodeInstance, type RegisteredInstance, withHealth } from './curator-json.js';
import { isSameRegistration } from './same-registration.js';

const one: Required<Omit<RegisteredInstance, 'checkResults'>> = {
  service: 'web',
  id: 'a',
  address: '127.0.0.1',
  port: 80,
  sslPort: 443,
  zone: 'eu',
  weight: 2,
  version: '1',
  host: 'web-1',
  hostAddresses: ['127.0.1.1'],
  drain: { minMs: 1 },
  ownStatus: 'UP',
  incarnation: 'first',
  ports: { grpc: 1 },
  checks: [{ name: 'db', kind: 'ttl' }],
  status: 'DRAINING',
  registeredAtMs: 1,
  serviceType: 'DYNAMIC',
  metadata: { team: 'shop' },
  tags: ['x'],
  check: { kind: 'tcp' },
  lease: { leaseId: 'l', ttlMs: 1000 },
  uriSpec: { parts: [] },
};
const other: typeof one = {
  service: 'api',
  id: 'b',
  address: '127.0.0.2',
  port: 81,
  sslPort: 444,
  zone: 'us',
  weight: 3,
  version: '2',
  host: 'web-2',
  hostAddresses: ['127.0.1.2'],
  drain: { minMs: 1, activity: 'idle' },
  ownStatus: 'DOWN',
  incarnation: 'second',
  ports: { grpc: 2 },
  checks: [{ name: 'db', kind: 'tcp' }],
  status: 'DOWN',
  registeredAtMs: 2,
  serviceType: 'STATIC',
  metadata: { team: 'shop', on: 'call' },
  tags: ['y'],
  check: { kind: 'http' },
  lease: { leaseId: 'm', ttlMs: 1000 },
  uriSpec: { parts: [{ value: 'port', variable: true }] },
};

it('takes an instance for the same after it was stored, read and checked', () => {
  const read = decodeInstance('web', 'a', Buffer.from(encodeInstance(one)));
  expect(isSameRegistration(withHealth(read, 'failing'), one)).toBe(true);
});

it.each(Object.entries(other))('tells instances apart by %s', (field, value) => {
  const changed = { ...one, [field]: value };
  expect([isSameRegistration(one, changed), isSameRegistration(changed, one)]).toEqual([false, false]);
});
