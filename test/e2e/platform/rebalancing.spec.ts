/** After a rolling restart, the connections spread over both platforms again, and no caller notices. */
import { PlatformClient } from '@corral/platform-client';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { setMaxListeners } from 'node:events';
import { DEFAULT_PORT_RANGE, takeFreePorts, ProcessEnsemble } from '../../harness/index.js';
import { until } from '../../harness/until.js';
import { HttpApi } from './http-api.js';
import { ANY_PORTS, PlatformProcess } from './platform-process.js';

const WATCHERS = 240;
const INSTANCES = '/v1/registry/services/pricing/instances';
const stopped = new AbortController();
setMaxListeners(0, stopped.signal);
const platforms: PlatformProcess[] = [];
let ensemble: ProcessEnsemble;

function startPlatform(member: number, port = '0') {
  return PlatformProcess.start({
    commandLine: ['platform', '--connect', `127.0.0.1:${ensemble.clientPort(member)}`],
    environment: { ...ANY_PORTS, CORRAL_PLATFORM_HTTP_PORT: port, CORRAL_PLATFORM_SESSION_TIMEOUT_MS: '30000' },
  });
}

beforeAll(async () => {
  ensemble = await ProcessEnsemble.start({ kinds: ['corral', 'corral', 'corral'] });
  await ensemble.leader();
  // The second one restarts at its port. The system could meanwhile give an ephemeral port to another process.
  const [port] = await takeFreePorts(DEFAULT_PORT_RANGE, 1);
  platforms.push(await startPlatform(1), await startPlatform(2, String(port)));
});

afterAll(async () => {
  stopped.abort();
  await Promise.all(platforms.map((platform) => platform.stop('SIGKILL')));
  await ensemble?.stop();
});

const streams = () =>
  Promise.all(
    platforms.map(async ({ url }) =>
      Number(/^corral_platform_streams_open (\d+)/m.exec(await (await fetch(`${url}/metrics`)).text())![1]),
    ),
  );

it('watchers spread out and miss nothing, and a waiter for a lock keeps its place', async () => {
  const urls = platforms.map(({ url }) => url);
  const second = new HttpApi(urls[1]!);
  const lock = (await second.send('POST', '/v1/locks/a/leases', { ttlMs: 600_000 })).body;
  await platforms[1]!.stop();
  // The oldest connection, which would be the first to move.
  const waiter = new PlatformClient({ urls: [urls[0]!] }).request('post', '/v1/locks/{name}/leases', {
    path: { name: 'a' },
    body: { ttlMs: 600_000, waitMs: 300_000 },
    waitMs: 300_000,
  });
  const seen = Array.from({ length: WATCHERS }, () => '');
  const failures: unknown[] = [];
  seen.forEach((_, index) => {
    const follow = async () => {
      const input = { path: { service: 'pricing' }, signal: stopped.signal };
      const client = new PlatformClient({ urls, retryMs: 60_000 });
      for await (const { data } of client.events('/v1/registry/services/{service}/watch', input)) {
        seen[index] += JSON.stringify(data);
      }
    };
    follow().catch((error: unknown) => failures.push(error));
  });
  await until(
    'all streams at the first platform',
    async () => seen,
    (texts) => !texts.includes(''),
  );

  platforms[1] = await startPlatform(2, new URL(urls[1]!).port);
  const register = (id: string) => second.send('POST', INSTANCES, { id, address: '127.0.0.7', ttlMs: 600_000 });
  await until('the first moves', streams, (counts) => counts[1]! > 10, 120_000);
  await register('while-moving');
  await until('a balance', streams, (counts) => Math.min(...counts) > WATCHERS * 0.4, 120_000);
  await register('afterwards');
  const isComplete = (text: string) => text.includes('while-moving') && text.includes('afterwards');
  await until(
    'every watcher has both instances',
    async () => seen.filter(isComplete).length,
    (count) => count === WATCHERS,
  );
  expect(failures).toEqual([]);

  await second.send('DELETE', `/v1/locks/a/leases/${lock.leaseId}`);
  expect(await waiter).toMatchObject({ leaseId: expect.any(String) });
}, 400_000);
