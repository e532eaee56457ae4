/** A NestJS application as the canary of a rollout. */
import 'reflect-metadata';
import { awaitRelease, remoteApi } from '@corral/api';
import { CorralModule, LiveConfigService, ServiceRegistrar } from '@corral/nest';
import { beforeEach, describe, expect, it } from '@jest/globals';
import { Module } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { FastifyAdapter } from '@nestjs/platform-fastify';
import type { Server } from 'node:net';
import { TwoPlatforms } from '../support/two-platforms.js';

const APP = '/v1/config/namespaces/shop/applications/cart';
const STAGE = { select: { percent: 100 }, soakMs: 20_000, gate: 'applied' };
const LATE_MS = 5000;

describe.each(['with a session', 'through a platform'])('a NestJS application as a canary, %s', (way) => {
  const two = new TwoPlatforms();
  const isDirect = way === 'with a session';
  const connect = () => {
    const { cluster } = two.stage;
    if (isDirect) return { client: cluster.client() };
    return {
      api: remoteApi(
        two.stage.platformClient({ urls: two.platforms.map(({ url }) => url), token: 'team' }),
        cluster.caller,
      ),
    };
  };
  const publish = (limit: number, stage?: object) =>
    two.apis[0].send('POST', `${APP}/releases`, {
      changes: [{ name: 'main', format: 'yaml', content: `limit: ${limit}` }],
      ...(stage && { rollout: { stages: [stage] } }),
    });

  async function outcomeAfter(durationMs: number): Promise<unknown> {
    await two.stage.sleep(durationMs);
    return (await two.apis[0].get(`${APP}/status`)).body.lastRollout?.outcome;
  }

  /** Resolves once the application runs the candidate, before its hooks are called. */
  async function create(bootstrap: () => Promise<void> = async () => undefined) {
    const config = { namespace: 'shop', application: 'cart' };
    @Module({ imports: [CorralModule.forRoot({ ...connect(), config })] })
    class Root {
      readonly onApplicationBootstrap = bootstrap;
    }
    const app = await two.stage.wait(NestFactory.create(Root, new FastifyAdapter(), { logger: false }));
    await two.stage.sleep(2000);
    await publish(2, STAGE);
    await two.stage.sleep(3000);
    return app;
  }

  beforeEach(async () => void (await publish(1)));

  it('soaks only after the last bootstrap hook has ended', async () => {
    let finish = (): void => undefined;
    const app = await create(() => new Promise((resolve) => (finish = resolve)));
    const started = app.init();
    expect(await outcomeAfter(STAGE.soakMs + LATE_MS)).toBeUndefined();
    finish();
    await two.stage.wait(started);
    expect(await outcomeAfter(STAGE.soakMs - 100)).toBeUndefined();
    expect(await outcomeAfter(LATE_MS)).toBe('completed');
    await two.stage.wait(app.close());
  });

  it('passes no stage while it is drained, also if its id in the registry is not its name', async () => {
    const config = { namespace: 'shop', application: 'cart' };
    const registerService = { name: 'shop-cart', id: 'cart-7', address: '127.0.0.1', port: 80 };
    // Through a platform, two different names fail the start.
    const processName = isDirect ? 'pod-a' : 'cart-7';
    @Module({ imports: [CorralModule.forRoot({ ...connect(), config, processName, registerService })] })
    class Root {}
    const app = await two.stage.wait(NestFactory.createApplicationContext(Root, { logger: false }));
    await two.stage.wait(app.get(ServiceRegistrar).register());
    const availability = '/v1/registry/services/shop-cart/instances/cart-7/availability';
    expect((await two.apis[0].send('PATCH', availability, { status: 'DRAINING' })).status).toBeLessThan(300);
    await publish(2, { ...STAGE, gateTimeoutMs: 5000 });
    expect(await outcomeAfter(STAGE.soakMs + 2 * LATE_MS)).toBe('rolled-back');
    await two.stage.wait(app.close());
  });

  describe('that reads a value at its start', () => {
    const SMALL = { select: { percent: 0.01 }, soakMs: 5000, gate: 'applied' };
    async function replica(processName: string, registers = false) {
      const registerService = registers ? { name: 'shop-cart', address: '127.0.0.1', port: 80 } : undefined;
      const config = { namespace: 'shop', application: 'cart' };
      const kept = {
        provide: 'kept',
        inject: [LiveConfigService],
        useFactory: (live: LiveConfigService) => live.get('limit'),
      };
      @Module({
        imports: [CorralModule.forRoot({ ...connect(), config, processName, registerService })],
        providers: [kept],
      })
      class Root {}
      const app = await two.stage.wait(NestFactory.createApplicationContext(Root, { logger: false }));
      await two.stage.wait(app.get(ServiceRegistrar).register());
      return app;
    }

    it('passes the stage with the next process that starts, under whichever name, and only with that one', async () => {
      const apps = [await replica('pod-a'), await replica('pod-b')];
      await publish(2, SMALL);
      await two.stage.sleep(4000);
      apps.push(await replica('pod-c'), await replica('pod-d'));
      expect(apps.map((app) => app.get<number>('kept'))).toEqual([1, 1, 2, 1]);
      expect(await outcomeAfter(SMALL.soakMs + LATE_MS)).toBe('completed');
      for (const app of apps) await two.stage.wait(app.close());
    });

    it('passes the stage after one restart under the same name, although a successor was named meanwhile', async () => {
      const apps = new Map([
        ['pod-a', await replica('pod-a')],
        ['pod-b', await replica('pod-b')],
      ]);
      await publish(2, SMALL);
      await two.stage.sleep(4000);
      const [name] = (await two.apis[0].get(`${APP}/status`)).body.rollout.canaries as [string];
      await two.stage.wait(apps.get(name)!.close());
      await two.stage.sleep(3000);
      apps.set(name, await replica(name));
      expect(await outcomeAfter(SMALL.soakMs + LATE_MS)).toBe('completed');
      for (const app of apps.values()) await two.stage.wait(app.close());
    });

    it('gives the place of a drained canary to the next process that starts', async () => {
      const apps = [await replica('pod-a', true), await replica('pod-b', true)];
      await publish(2, SMALL);
      await two.stage.sleep(4000);
      apps.push(await replica('pod-c', true));
      const availability = '/v1/registry/services/shop-cart/instances/pod-c/availability';
      await two.apis[0].send('PATCH', availability, { status: 'DRAINING' });
      await two.stage.sleep(SMALL.soakMs + LATE_MS);
      apps.push(await replica('pod-d', true));
      expect(apps.map((app) => app.get<number>('kept'))).toEqual([1, 1, 2, 2]);
      expect(await outcomeAfter(SMALL.soakMs + LATE_MS)).toBe('completed');
      for (const app of apps) await two.stage.wait(app.close());
    });

    it('is named by a wait if it keeps a release that was withdrawn', async () => {
      await publish(2, { ...STAGE, promote: 'manual' });
      const app = await replica('pod-a');
      const api = remoteApi(
        two.stage.platformClient({ urls: [two.platforms[0].url], token: 'team' }),
        two.stage.cluster.caller,
      );
      const release = { namespace: 'shop', application: 'cart', release: 2 };
      const waiting = awaitRelease(api.config, release, { clock: two.stage.clock });
      await two.stage.wait(api.config.abort({ namespace: 'shop', application: 'cart', reason: 'errors' }));
      expect((await two.stage.wait(waiting)).error).toContain('release 2 stays in force at pod-a until a restart');
      await two.stage.wait(app.close());
    });
  });

  type App = Awaited<ReturnType<typeof create>>;
  const failToListen = (app: App): boolean =>
    (app.getHttpServer() as Server).once('error', () => undefined).emit('error', new Error('EADDRINUSE'));

  it.each<[string, string, (app: App) => unknown]>([
    ['left', 'while it works', () => undefined],
    ['lost', 'after its server has failed to listen', failToListen],
    ['lost', 'after an uncaught exception', () => process.emit('uncaughtExceptionMonitor', new Error('crash'))],
  ])('ends as %s if it is closed %s', async (ending, _when, fault) => {
    const app = await create();
    await two.stage.wait(app.init());
    fault(app);
    await two.stage.wait(app.close());
    expect(await outcomeAfter(LATE_MS)).toBe(ending === 'lost' ? 'rolled-back' : undefined);
    expect((await two.apis[0].get(`${APP}/subscribers`)).body.ended).toMatchObject([{ ending }]);
  });

  it('is not counted by a wait until it has finished its start', async () => {
    const config = { namespace: 'shop', application: 'cart' };
    @Module({ imports: [CorralModule.forRoot({ ...connect(), config })] })
    class Root {}
    const app = await two.stage.wait(NestFactory.create(Root, new FastifyAdapter(), { logger: false }));
    const laggingAfter = async (durationMs: number): Promise<unknown> => {
      await two.stage.sleep(durationMs);
      return (await two.apis[0].get(`${APP}/releases/1/acknowledgement`)).body.laggingCount;
    };
    expect(await laggingAfter(2000)).toBe(1);
    await two.stage.wait(app.init());
    expect(await laggingAfter(2000)).toBe(0);
    await two.stage.wait(app.close());
  });

  it('fails the stage if a provider cannot be created', async () => {
    let fail = (_error: Error): void => undefined;
    const database = { provide: 'database', useFactory: () => new Promise((_resolve, reject) => (fail = reject)) };
    const config = { namespace: 'shop', application: 'cart' };
    @Module({ imports: [CorralModule.forRoot({ ...connect(), config })], providers: [database] })
    class Root {}
    const started = NestFactory.createApplicationContext(Root, { logger: false, abortOnError: false });
    await two.stage.until(
      'it has subscribed',
      () => two.apis[0].get(`${APP}/subscribers`),
      ({ body }) => body.subscribers.length === 1,
    );
    await publish(2, STAGE);
    await two.stage.sleep(3000);
    fail(new Error('no database'));
    await expect(two.stage.wait(started)).rejects.toThrow('no database');
    expect(await outcomeAfter(LATE_MS)).toBe('rolled-back');
  });

  it('fails the stage if it is closed after a bootstrap hook has failed', async () => {
    const app = await create(() => Promise.reject(new Error('no database')));
    await expect(two.stage.wait(app.init())).rejects.toThrow('no database');
    await two.stage.wait(app.close());
    expect(await outcomeAfter(LATE_MS)).toBe('rolled-back');
  });
});
