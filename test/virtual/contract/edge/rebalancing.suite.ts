/** After a rolling restart, the connections spread over both platforms again, and no caller notices. */
import type { TestPlatform } from '@corral/platform/testing';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { setMaxListeners } from 'node:events';
import { VirtualStage } from '../support/virtual-stage.js';

const WATCHERS = 240;
const INSTANCES = '/v1/registry/services/pricing/instances';
describe('rebalancing', () => {
  const stopped = new AbortController();
  setMaxListeners(0, stopped.signal);
  let stage: VirtualStage;
  let platforms: readonly TestPlatform[];

  beforeAll(async () => {
    stage = new VirtualStage();
    platforms = [await stage.cluster.startPlatform(), await stage.cluster.startPlatform()];
  });

  afterAll(() => {
    stopped.abort();
    return stage.stop();
  });

  const streams = async () => {
    // Connections move in steps of two seconds, and a scrape is not cheap.
    await stage.sleep(1000);
    return Promise.all(
      platforms.map(async ({ url }) =>
        Number(/^corral_platform_streams_open (\d+)/m.exec(await (await stage.fetch(`${url}/metrics`)).text())![1]),
      ),
    );
  };

  it('watchers spread out once no crowd resumes, and miss nothing, and a waiter for a lock keeps its place', async () => {
    const urls = platforms.map(({ url }) => url);
    const second = stage.http(urls[1]!);
    const lock = (await second.send('POST', '/v1/locks/a/leases', { ttlMs: 600_000 })).body;
    await platforms[1]!.stop();
    // The oldest connection, which would be the first to move.
    const waiter = stage.platformClient({ urls: [urls[0]!] }).request('post', '/v1/locks/{name}/leases', {
      path: { name: 'a' },
      body: { ttlMs: 600_000, waitMs: 300_000 },
      waitMs: 300_000,
    });
    const seen = Array.from({ length: WATCHERS }, () => '');
    const failures: unknown[] = [];
    seen.forEach((_, index) => {
      const follow = async () => {
        const input = { path: { service: 'pricing' }, signal: stopped.signal };
        const client = stage.platformClient({ urls, retryMs: 60_000 });
        for await (const { data } of client.events('/v1/registry/services/{service}/watch', input)) {
          seen[index] += JSON.stringify(data);
        }
      };
      follow().catch((error: unknown) => failures.push(error));
    });
    await stage.until(
      'all streams at the first platform',
      async () => seen,
      (texts) => !texts.includes(''),
    );

    await platforms[1]!.start();
    const crowd = stage.platformClient({ urls: [urls[0]!] });
    const follows = [{ key: 'pricing', kind: 'service', request: { service: 'pricing' } }] as const;
    for (let wave = 0; wave < 5; wave += 1) {
      const resume = (at: number) =>
        crowd.request('post', '/v1/link', { body: { process: `${wave}-${at}`.padEnd(16, '-'), sequence: 1, follows } });
      await stage.wait(Promise.all(Array.from({ length: 200 }, (_, at) => resume(at))));
      await stage.sleep(1000);
      expect((await streams())[1]).toBe(0);
    }
    crowd.close();
    const register = (id: string) => second.send('POST', INSTANCES, { id, address: '127.0.0.7', ttlMs: 600_000 });
    await stage.until('the first moves', streams, (counts) => counts[1]! > 10, 120_000);
    await register('while-moving');
    await stage.until('a balance', streams, (counts) => Math.min(...counts) > WATCHERS * 0.4, 120_000);
    await register('afterwards');
    const isComplete = (text: string) => text.includes('while-moving') && text.includes('afterwards');
    await stage.until(
      'every watcher has both instances',
      async () => seen.filter(isComplete).length,
      (count) => count === WATCHERS,
    );
    expect(failures).toEqual([]);

    await second.send('DELETE', `/v1/locks/a/leases/${lock.leaseId}`);
    expect(await stage.wait(waiter)).toMatchObject({ leaseId: expect.any(String) });
  });
});
