import { Registry } from '@corral/registry';
import { readLanes, removeUnusedLanes, runInLane, setProcessLane } from '@corral/registry/internal';
import type { Corral } from '@corral/sdk';
import { afterEach, describe, expect, it } from '@jest/globals';
import { createServer } from 'node:http';
import { start, two } from './replicas.js';

const SERVICE = 'shop-prices';
const HIDDEN = `/v1/registry/services/${encodeURIComponent('shop-prices@corral-lanes')}`;
const DAY_MS = 86_400_000;

afterEach(() => {
  delete process.env['CORRAL_LANE'];
  setProcessLane(undefined);
});

/** The simulated processes share one real one, so each has its lane only while it starts. */
async function serve(way: 'session' | 'urls', address: string, lane?: string) {
  if (lane !== undefined) process.env['CORRAL_LANE'] = lane;
  const replica = await start(way, `prices-${address}`);
  const server = Object.defineProperty(createServer(), 'listening', { value: true });
  await two.stage.wait(replica.corral.register(SERVICE, server, { address, port: 80 }));
  delete process.env['CORRAL_LANE'];
  setProcessLane(undefined);
  await two.stage.sleep(1000);
  return replica;
}

function callerOf(corral: Corral) {
  const pool = corral.pool(SERVICE);
  const call = (): Promise<string> => pool.call(({ instance }) => instance.address).catch(String);
  return { pool, call: (lane?: string) => two.stage.wait(lane === undefined ? call() : runInLane(lane, call)) };
}

describe.each(['urls', 'session'] as const)('a lane with %s', (way) => {
  it('gets only its own calls, fails them after a crash, and gives them back when it leaves', async () => {
    await serve(way, '10.0.0.1');
    const [crashing, leaving] = [await serve(way, '10.0.1.1', 'pr-1'), await serve(way, '10.0.2.1', 'pr-2')];
    const { corral } = await start(way, 'cart');
    const { call } = callerOf(corral);
    const callAll = async () => [await call(), await call('pr-1'), await call('pr-2'), await call('pr-9')];
    expect(await callAll()).toEqual(['10.0.0.1', '10.0.1.1', '10.0.2.1', '10.0.0.1']);
    await two.stage.sleep(10_000);
    // DNS, xDS, Consul's API and Curator all read these znodes.
    expect(await two.stage.wait(two.stage.client.children('/services'))).toEqual([SERVICE]);
    expect(await two.stage.wait(two.stage.client.children(`/services/${SERVICE}`))).toEqual(['prices-10.0.0.1']);
    expect((await two.stage.wait(corral.api.registry.callGraph())).edges.map(({ to }) => to)).toEqual([SERVICE]);

    two.stage.cluster.crash(crashing.host);
    await two.stage.wait(leaving.corral.close());
    await two.stage.sleep(60_000);
    const crashed = expect.stringContaining('in lane pr-1: prices-10.0.1.1 has crashed');
    expect(await callAll()).toEqual(['10.0.0.1', crashed, '10.0.0.1', '10.0.0.1']);

    const successor = await serve(way, '10.0.1.2', 'pr-1');
    expect(await call('pr-1')).toBe('10.0.1.2');
    await two.stage.wait(successor.corral.close());
    await two.stage.sleep(1000);
    expect(await call('pr-1')).toBe('10.0.0.1');
  });
});

describe('a lane', () => {
  it('keeps failing after a shutdown that an uncaught exception has caused', async () => {
    await serve('urls', '10.0.0.1');
    const preview = await serve('urls', '10.0.1.1', 'pr-1');
    const { call } = callerOf((await start('urls', 'cart')).corral);
    for (const listener of process.listeners('uncaughtExceptionMonitor'))
      listener(new Error('bug'), 'uncaughtException');
    await two.stage.wait(preview.corral.close());
    await two.stage.sleep(1000);
    expect(await call('pr-1')).toContain('has crashed');
  });

  it('ejects no ordinary instance with its failures, as an ordinary caller would', async () => {
    await serve('urls', '10.0.0.1');
    await serve('urls', '10.0.0.2');
    const { call, pool } = callerOf((await start('urls', 'cart')).corral);
    const failAtFirst = async (): Promise<void> => {
      await pool.ready();
      for (let count = 0; count < 20; count += 1) {
        const picked = pool.pick();
        picked.done(picked.instance.address === '10.0.0.1' ? 'failure' : 'success');
      }
    };
    await two.stage.wait(runInLane('pr-1', failAtFirst));
    expect([await call(), await call()].sort()).toEqual(['10.0.0.1', '10.0.0.2']);
    await two.stage.wait(failAtFirst());
    expect([await call(), await call()]).toEqual(['10.0.0.2', '10.0.0.2']);
  });

  it('has its profile on top of the values of a process without one, and is no subscriber', async () => {
    const scope = { namespace: 'shop', application: SERVICE };
    const { api } = (await start('urls', 'operator')).corral;
    const documentOf = (content: string, profile?: string) => ({
      name: 'main',
      format: 'yaml' as const,
      content,
      profile,
    });
    const changes = [documentOf('a: 1'), documentOf('{ b: 1, c: 1 }', 'without-profile'), documentOf('c: 2', 'pr-1')];
    await two.stage.wait(api.config.publish({ ...scope, changes }));
    const valuesIn = async (lane: string): Promise<unknown> => {
      process.env['CORRAL_LANE'] = lane;
      const { corral } = await start('urls', lane);
      return (await two.stage.wait(corral.config(`shop/${SERVICE}`))).current;
    };
    expect(await valuesIn('pr-1')).toEqual({ a: 1, b: 1, c: 2 });
    // The name is one slip away from a profile, which would stop a process that had named it itself.
    expect(await valuesIn('pr-11')).toEqual({ a: 1, b: 1, c: 1 });
    expect((await two.stage.wait(api.config.subscribers(scope))).subscribers).toEqual([]);
  });

  it('can be granted without the ordinary service', async () => {
    two.tokens.add({ name: 'pipeline', grants: [{ role: 'writer', lanes: SERVICE }] });
    two.tokens.add({ name: 'stranger', grants: [{ role: 'writer', lanes: 'other' }] });
    await serve('urls', '10.0.1.1', 'pr-1');
    const [pipeline, stranger] = [two.as('pipeline'), two.as('stranger')];
    const instance = { id: 'pr-2:a', address: '10.0.2.1', port: 80 };
    expect((await pipeline.send('POST', `${HIDDEN}/instances`, instance)).status).toBe(201);
    expect((await pipeline.send('POST', `/v1/registry/services/${SERVICE}/instances`, instance)).status).toBe(403);
    expect((await stranger.send('POST', `${HIDDEN}/instances`, instance)).status).toBe(403);
    expect((await stranger.get('/v1/registry/lanes')).body).toEqual({ members: [] });
    const refused = await stranger.send('DELETE', '/v1/registry/lanes/pr-1');
    expect(refused.status).toBe(403);
    expect(JSON.stringify(refused.body)).not.toContain(SERVICE);
    expect((await pipeline.send('DELETE', '/v1/registry/lanes/pr-1')).body).toEqual({ services: [SERVICE] });
    expect((await pipeline.get('/v1/registry/lanes')).body).toEqual({ members: [] });
  });

  it('is removed a week after its crash, however long it has run', async () => {
    const { cluster } = two.stage;
    await serve('urls', '10.0.0.1');
    const { host } = await serve('urls', '10.0.1.1', 'pr-1');
    await serve('urls', '10.0.2.1', 'pr-2');
    const registry = new Registry(two.stage.client);
    const lanesAfter = async (days: number): Promise<string[]> => {
      cluster.ensemble.timers.wallClockStepMs += days * DAY_MS;
      const { client } = two.stage;
      const nowMs = (await two.stage.wait(client.set('/services', ''))).mtimeMs;
      await two.stage.wait(removeUnusedLanes(client, registry, nowMs, {}));
      return (await two.stage.wait(readLanes(client, registry, {}))).map(({ lane }) => lane);
    };
    expect(await lanesAfter(30)).toEqual(['pr-1', 'pr-2']);
    cluster.crash(host);
    await two.stage.sleep(60_000);
    expect(await lanesAfter(7)).toEqual(['pr-1', 'pr-2']);
    expect(await lanesAfter(1)).toEqual(['pr-2']);
  });
});
