/** These tests cover the properties of `TestCluster` that simulations rely on. */
import { KeyRing } from '@corral/live-config';
import { TestCluster } from '@corral/platform/testing';
import { FileCopy } from '@corral/recipes/internal';
import { afterEach, describe, expect, it, jest } from '@jest/globals';
import { decode, encode } from 'dns-packet';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Prng } from '../../harness/prng.js';

const SERVICE = '/v1/registry/services/web/instances';
const APP = '/v1/config/namespaces/shop/applications/cart';

describe('a test cluster', () => {
  const clusters: TestCluster[] = [];

  function open(seed = 1): TestCluster {
    clusters.push(new TestCluster({ seed }));
    return clusters.at(-1)!;
  }

  afterEach(async () => {
    jest.restoreAllMocks();
    for (const cluster of clusters.splice(0)) await cluster.close();
  });

  async function send(cluster: TestCluster, url: string, method = 'GET', body?: object): Promise<string> {
    const headers = { 'content-type': 'application/json', 'x-request-id': 'test' };
    const request = { method, headers, body: JSON.stringify(body), signal: cluster.clock.timeout(8000) };
    const response = await cluster.fetch(url, request);
    return `${response.status} ${await response.text()}`;
  }

  /** Concurrent requests among random faults. Returns every answer with its time, and every znode with its data and zxids. */
  async function transcript(seed: number): Promise<string[]> {
    const cluster = open(seed);
    const random = new Prng(7);
    const platforms = [await cluster.startPlatform(), await cluster.startPlatform()];
    const lines: string[] = [];
    for (let round = 0; round < 12; round += 1) {
      const [at, victim] = random.next() < 0.5 ? platforms : platforms.toReversed();
      const changes = [{ name: 'main', format: 'yaml', content: `round: ${round}` }];
      const requests = [
        send(cluster, at!.url + SERVICE, 'POST', {
          address: '127.0.0.1',
          ttlMs: 9000,
          check: { kind: 'tcp', port: 1 },
        }),
        send(cluster, `${victim!.url}${APP}/releases`, 'POST', { changes }),
        send(cluster, `${at!.url}/v1/locks/a/leases`, 'POST', { ttlMs: 5000, waitMs: 3000 }),
      ].map(async (answer) => lines.push(`${await answer.catch(String)} at ${cluster.clock.wallClockMs()}`));
      if (round % 4 === 1) victim!.freeze();
      if (round % 4 === 2) victim!.cutOff('everything');
      if (round % 4 === 3) cluster.ensemble.restart();
      await cluster.sleep(random.next() * 8000);
      victim!.resume();
      victim!.heal();
      if (round % 6 === 5) await victim!.restart();
      await Promise.all(requests);
    }
    const client = cluster.client();
    const dump = async (path: string): Promise<void> => {
      const { data, stat } = await client.get(path);
      lines.push(`${path} ${stat.czxid} ${stat.mzxid} ${stat.mtimeMs} ${data.toString('hex')}`);
      for (const child of (await client.children(path)).sort()) await dump(`${path === '/' ? '' : path}/${child}`);
    };
    await dump('/');
    await cluster.close();
    return [...lines, ...platforms.map(({ output }) => output)];
  }

  it('gives the same run for the same seed, and another for another, without a real timer or socket', async () => {
    // A process does not read again the contents that it has cached, so both compared runs must find them there.
    await transcript(1);
    const first = await transcript(1);
    expect(first.filter((line) => line.startsWith('201 ')).length).toBeGreaterThan(15);
    const timers = [jest.spyOn(globalThis, 'setTimeout'), jest.spyOn(globalThis, 'setInterval')];
    expect(await transcript(1)).toEqual(first);
    // Fastify limits the time in which it loads a plugin.
    expect(
      timers.flatMap(({ mock }) => mock.calls.map(([, delayMs]) => delayMs)).filter((ms) => ms !== 10_000),
    ).toEqual([]);
    expect(await transcript(2)).not.toEqual(first);
  });

  it('gives each platform its own wall clock', async () => {
    const cluster = open();
    const { url } = await cluster.startPlatform({ wallClockOffsetMs: -60_000 });
    const answer = await send(cluster, `${url}${APP}/releases`, 'POST', {
      changes: [{ name: 'a', format: 'text', content: '' }],
    });
    expect(answer).toContain(`"createdAtMs":${cluster.clock.wallClockMs() - 60_000}`);
  });

  it('expires the session of a crashed platform when its time is over, and ends that of a stopped one at once', async () => {
    const cluster = open();
    const [crashed, stopped] = [await cluster.startPlatform(), await cluster.startPlatform()];
    const client = cluster.client();
    const count = async () => (await client.children('/corral/registry/platforms')).length;
    expect(await count()).toBe(2);
    crashed.crash();
    await stopped.stop();
    await cluster.sleep(9000);
    expect(await count()).toBe(1);
    await cluster.sleep(2000);
    expect(await count()).toBe(0);
    await expect(send(cluster, `${crashed.url}/health/live`)).rejects.toMatchObject({ code: 'ECONNREFUSED' });
  });

  it('lets a frozen platform answer only after it is resumed', async () => {
    const cluster = open();
    const platform = await cluster.startPlatform();
    const startMs = cluster.clock.nowMs();
    platform.freeze();
    cluster.clock.setTimeout(() => platform.resume(), 3000);
    expect(await send(cluster, `${platform.url}/health/live`)).toMatch(/^200/);
    expect(cluster.clock.nowMs() - startMs).toBe(3000);
  });

  it('answers DNS', async () => {
    const cluster = open();
    const platform = await cluster.startPlatform();
    await send(cluster, platform.url + SERVICE, 'POST', { address: '127.0.0.7', port: 80 });
    await cluster.sleep(0);
    const answer = await platform.askDns(
      encode({ type: 'query', questions: [{ type: 'A', name: 'web.service.corral' }] }),
    );
    expect(decode(answer!).answers).toMatchObject([{ data: '127.0.0.7' }]);
  });

  it('fails a wait that nothing ends', async () => {
    await expect(open().wait(new Promise(() => undefined), 5000)).rejects.toThrow('still waiting after 5000 ms');
  });

  it.each([
    ['a key file', (path: string): Promise<unknown> => KeyRing.fromFile(path)],
    ['a local copy', (path: string): Promise<unknown> => new FileCopy(path).read()],
  ])('lets no time pass while %s is read, because a slow disk must not change a result', async (_what, read) => {
    const cluster = open();
    const directory = mkdtempSync(join(tmpdir(), 'corral-time-'));
    const path = join(directory, 'file');
    writeFileSync(path, `1:${Buffer.alloc(32).toString('base64')}\n`);
    const startedAtMs = cluster.clock.nowMs();
    try {
      // A single read often ends before the simulation looks for its next timer.
      for (let round = 0; round < 300; round += 1) expect(await cluster.wait(read(path))).toBeDefined();
    } finally {
      rmSync(directory, { recursive: true });
    }
    expect(cluster.clock.nowMs() - startedAtMs).toBe(0);
  });
});
