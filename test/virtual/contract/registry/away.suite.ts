/** An ensemble that is away for several session timeouts, and sessions that all expire: watchers and subscribers keep their last known state, and everything resumes by itself. */
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { createServer } from 'node:net';
import type { Client } from '@corral/client';
import { ConfigSubscription } from '@corral/live-config/internal';
import { type InstancePool, type Registration, Registry } from '@corral/registry';
import type { GrpcApi } from '../support/grpc-client.js';
import type { HttpApi } from '../support/http-api.js';
import type { PlatformStage, StagedPlatform } from '../support/platform-stage.js';
import { WatchLogs } from './watch-logs.js';

/** Time is what this is about: several session timeouts. */
const AWAY_MS = Number(process.env['CORRAL_AWAY_MS'] ?? 15_000);
const SESSION_TIMEOUT_MS = 4_000;
/** So long that every session has expired when the ensemble looks at the time again. */
const PAUSE_MS = 2 * SESSION_TIMEOUT_MS;
const TEST_MS_MAX = AWAY_MS + 120_000;

const SERVICE = '/v1/registry/services/shop';
const APP = '/v1/config/namespaces/shop/applications/web';
const PROGRAMS = ['a', 'b', 'c', 'd'];
const LEASED = 'leased';

/** Declares the suite. The tests build on each other. */
export function describeAway(openStage: () => Promise<PlatformStage>): void {
  describe('an ensemble that is away', () => {
    const logs = new WatchLogs();
    const clients: Client[] = [];
    const registrations: Registration[] = [];
    const heartbeats = { rejections: [] as unknown[], aborter: new AbortController() };
    /** Where all instances answer: self-preservation drops those that are found dead. */
    const instances = createServer((socket) => socket.destroy());
    const address = '127.0.0.1';
    let port: number;
    let stage: PlatformStage;
    let subscription: ConfigSubscription;
    let pool: InstancePool;
    let apis: HttpApi[];
    let grpcs: GrpcApi[];

    beforeAll(async () => {
      stage = await openStage();
      port = await stage.serve(instances);
      const quick = { CORRAL_PLATFORM_SESSION_TIMEOUT_MS: `${SESSION_TIMEOUT_MS}` };
      const platforms = await Promise.all([stage.startPlatform(quick), stage.startPlatform(quick)]);
      apis = platforms.map(({ url }) => stage.http(url));
      await publish(1);
      for (const id of PROGRAMS) await register(id);
      const lease = { id: LEASED, address, port, ttlMs: 8_000 };
      expect(await apis[0]?.send('POST', `${SERVICE}/instances`, lease)).toMatchObject({ status: 201 });
      void sendHeartbeats();

      const consumer = connect();
      const registry = new Registry(consumer);
      subscription = new ConfigSubscription(consumer, 'shop/web').start();
      pool = registry.pool('shop', { strategy: 'round-robin' });
      logs.library(registry, subscription);
      grpcs = platforms.flatMap((platform, i) => watchAt(platform, `platform ${i + 1}`));
      await untilAllSee([...PROGRAMS, LEASED], 1);
    });

    afterAll(async () => {
      heartbeats.aborter.abort();
      await logs.close();
      for (const grpc of grpcs ?? []) grpc.close();
      await subscription?.close();
      await Promise.all(clients.map((client) => client.close()));
      await stage?.stop();
      instances.close();
    });

    function connect(): Client {
      const client = stage.connectClient({ sessionTimeoutMs: SESSION_TIMEOUT_MS });
      clients.push(client);
      return client;
    }

    function watchAt(platform: StagedPlatform, name: string): GrpcApi[] {
      const grpc = (part: string, service: string): GrpcApi =>
        stage.grpc(platform.grpcAddress, `corral/${part}/v1/${part}.proto`, `corral.${part}.v1.${service}`);
      const [registry, config] = [grpc('registry', 'Registry'), grpc('config', 'Config')];
      logs.events(name, stage.http(platform.url));
      logs.grpc(name, registry, config);
      logs.longPolls(name, stage.http(platform.url));
      return [registry, config];
    }

    /** A program of its own: each has its session. */
    async function register(id: string): Promise<void> {
      const registry = new Registry(connect());
      registrations.push(await registry.register({ service: 'shop', id, address, port }));
    }

    /** A service in another language that goes on renewing its lease, at one platform and the other, whatever it is told. */
    async function sendHeartbeats(): Promise<void> {
      const { aborter, rejections } = heartbeats;
      for (let i = 0; !aborter.signal.aborted; i += 1) {
        const answer = await apis[i % apis.length]
          ?.send('PUT', `${SERVICE}/instances/${LEASED}/heartbeat`)
          .catch(() => undefined);
        if (answer?.status === 404) rejections.push(answer.body);
        await stage.sleep(1_000);
      }
    }

    const publish = async (x: number): Promise<void> => {
      const changes = [{ name: 'a', format: 'yaml', content: `x: ${x}` }];
      await stage.until(
        `${x} is released`,
        async () => apis[x % 2]?.send('POST', `${APP}/releases`, { changes }),
        (answer) => answer?.status === 201,
      );
    };

    const untilAllSee = (ids: readonly string[], x: number): Promise<unknown> =>
      stage.until(
        `all watchers see ${ids.join()} and ${x}`,
        async () => logs.all.map((log) => [log.name, [...log.ids].sort(), log.values.at(-1), log.end]),
        (seen) =>
          seen.every(([, known, value]) => JSON.stringify(known) === JSON.stringify([...ids].sort()) && value === x),
      );

    /** What the platforms say of the service and of the application, and whether they call it stale. */
    const served = async (): Promise<unknown[]> => {
      const answers = await Promise.all(
        apis.flatMap((api) => [api.get(`${SERVICE}/instances`), api.get(`${APP}/effective`)]),
      );
      return answers.map(({ status, headers, body }) => [
        status,
        headers.get('X-Corral-Stale') === 'true',
        (body.instances as { id: string }[] | undefined)?.map(({ id }) => id).sort() ?? (body.values as unknown),
      ]);
    };
    const expectedOf = (isStale: boolean, ids: readonly string[], x: number): unknown[] =>
      apis.flatMap(() => [
        [200, isStale, [...ids].sort()],
        [200, isStale, { x }],
      ]);
    const untilServed = (isStale: boolean, ids: readonly string[], x: number): Promise<unknown> =>
      stage.until(isStale ? 'all say stale' : 'none says stale', served, (seen) => {
        const isSame = JSON.stringify(seen) === JSON.stringify(expectedOf(isStale, ids, x));
        return isSame && pool.isStale === isStale && subscription.isStale === isStale;
      });

    /** No watcher was shown that more than half are gone, no watch has ended, and all instances belong to sessions that live. */
    async function expectAllBack(ids: readonly string[]): Promise<void> {
      await stage.until(
        'all are registered',
        async () => Promise.all(ids.map((id) => stage.client.exists(`/services/shop/${id}`))),
        (stats) => stats.every((stat) => stat !== undefined),
      );
      await stage.until(
        'each program knows that it is registered',
        async () => registrations.map(({ isRegistered }) => isRegistered),
        (known) => known.every(Boolean),
      );
      expect(logs.all.filter(({ end }) => end !== undefined).map(({ name, end }) => [name, end])).toEqual([]);
      // Self-preservation begins with more than half; fewer may be seen to go and come.
      const few = logs.all.filter(({ fewest }) => fewest * 2 < ids.length);
      expect(few.map(({ name, fewest }) => [name, fewest])).toEqual([]);
      // The one with a lease never had to register again.
      expect(heartbeats.rejections).toEqual([]);
    }

    it(
      `can be away for ${AWAY_MS / 1000} s: consumers keep the last known state, marked stale, and resume by themselves`,
      async () => {
        const ids = [...PROGRAMS, LEASED];
        await untilServed(false, ids, 1);
        await stage.killEnsemble();
        await untilServed(true, ids, 1);
        await stage.sleep(AWAY_MS);
        expect(await served()).toEqual(expectedOf(true, ids, 1));
        expect([pool.isStale, subscription.isStale, subscription.get('x')]).toEqual([true, true, 1]);
        expect(pool.instances.map(({ id }) => id).sort()).toEqual([...ids].sort());
        expect(ids).toContain(pool.pick().instance.id);

        await stage.restartEnsemble();
        await untilServed(false, ids, 1);
        await expectAllBack(ids);
        await publish(2);
        await register('e');
        await untilAllSee([...ids, 'e'], 2);
        expect(logs.all.map(({ values }) => values)).toEqual(logs.all.map(() => [1, 2]));
      },
      TEST_MS_MAX,
    );

    it(
      'may have let all sessions expire: all instances register again, and no consumer sees most of them gone',
      async () => {
        const ids = [...PROGRAMS, LEASED, 'e'];
        // A leased instance belongs to no session.
        const withSession = [...PROGRAMS, 'e'];
        const owners = async (): Promise<unknown[]> =>
          Promise.all(
            withSession.map(async (id) => (await stage.client.exists(`/services/shop/${id}`))?.ephemeralOwner),
          );
        const before = await owners();
        stage.pauseEnsemble();
        await stage.sleep(PAUSE_MS);
        stage.resumeEnsemble();
        await stage.until('each belongs to a new session', owners, (now) =>
          now.every((owner, i) => owner !== undefined && owner !== before[i]),
        );
        await untilServed(false, ids, 2);
        await expectAllBack(ids);
        await publish(3);
        await register('f');
        await untilAllSee([...ids, 'f'], 3);
      },
      TEST_MS_MAX,
    );
  });
}
