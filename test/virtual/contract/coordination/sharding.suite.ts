/** Workers in other languages beside one with the library: three members, two platforms, and no shard with two owners. */
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { ShardWorker } from '@corral/sharding';
import type { GrpcApi } from '../support/grpc-client.js';
import type { Answer, EventReader, HttpApi } from '../support/http-api.js';
import type { PlatformStage, StagedPlatform } from '../support/platform-stage.js';
import { overGrpc, overHttp, RemoteWorker } from './remote-worker.js';
import { ShardJournal } from './shard-journal.js';

const GROUP = '/v1/sharding/indexer';
const SHARDS = 12;

/** Declares the tests of what workers and operators may rely on. They end the first platform. */
export function describeShardingApi(openStage: () => Promise<PlatformStage>): void {
  describe('sharding through platforms', () => {
    // All workers run in this process, so a counter orders what happens in the same millisecond too.
    let eventCount = 0;
    const journal = new ShardJournal(() => (eventCount += 1));
    const workers: Record<string, RemoteWorker> = {};
    let stage: PlatformStage;
    let platforms: StagedPlatform[];
    let apis: HttpApi[];
    let grpc: GrpcApi;
    let library: ShardWorker;

    beforeAll(async () => {
      stage = await openStage();
      platforms = [await stage.startPlatform(), await stage.startPlatform()];
      apis = platforms.map(({ url }) => stage.http(url));
      const file = 'corral/sharding/v1/sharding.proto';
      grpc = stage.grpc(platforms[1]!.grpcAddress, file, 'corral.sharding.v1.Sharding');
    });

    afterAll(async () => {
      for (const worker of Object.values(workers)) worker.stop();
      grpc?.close();
      await stage?.stop();
    });

    /** Waits until these workers serve all shards, each about its part, and the platform says so. */
    async function untilServedBy(...ids: string[]): Promise<void> {
      // A worker may have one shard more or less than its share.
      const isBalanced = (): boolean => {
        const counts = ids.map((id) => journal.shardsOf(id).length);
        return counts.reduce((sum, count) => sum + count) === SHARDS && Math.min(...counts) >= SHARDS / ids.length - 1;
      };
      await stage.until(
        `${ids.join(', ')} serve all shards`,
        () => apis[1]!.get(GROUP),
        ({ body }) => body.movingCount === 0 && body.unserved.length === 0 && isBalanced(),
        60_000,
      );
    }

    const apply = (change: object): Promise<Answer> => apis[0]!.send('POST', `${GROUP}/apply`, change);

    describe('a group of shards', () => {
      it('is divided among workers of every kind', async () => {
        expect((await apis[0]!.get(`${GROUP}/owners`)).status).toBe(404);
        expect((await apis[0]!.send('PUT', GROUP, { shards: SHARDS })).body).toEqual({ created: true });
        expect((await apis[1]!.send('PUT', GROUP, { shards: 5 })).body).toEqual({ created: false });
        // No process with the library stands for election: the platforms control the group.
        library = new ShardWorker(stage.client, 'indexer', { id: 'library', controls: false });
        void library.serve(({ fence, shard, signal }) => {
          journal.begins('library', shard, fence.token);
          signal.addEventListener('abort', () => journal.ends('library', shard));
        });
        workers['http'] = new RemoteWorker('http', overHttp('indexer', apis), journal, stage.clock);
        workers['grpc'] = new RemoteWorker('grpc', overGrpc('indexer', grpc, stage.clock), journal, stage.clock);
        await untilServedBy('library', 'http', 'grpc');
        expect((await apis[1]!.get('/v1/sharding')).body).toEqual({ groups: ['indexer'] });
      });

      it('tells programs that route who owns a key, and every change', async () => {
        const events = await apis[0]!.events(`${GROUP}/owners/watch`);
        const full = (await events.next())!.data;
        expect(full).toMatchObject({ group: 'indexer', keys: { kind: 'hashed', count: SHARDS } });
        const { body: found } = await apis[1]!.get(`${GROUP}/owner?key=customer-4711`);
        expect(found.shard).toBe('1');
        expect(journal.shardsOf(found.owners[0].instance as string)).toContain('1');
        const watch = grpc.open('WatchOwners', { group: 'indexer' });
        expect(await watch.next()).toMatchObject({ full: { revision: full.revision, keys: { count: SHARDS } } });
        expect(await grpc.call('FindOwner', { group: 'indexer', key: 'customer-4711' })).toMatchObject(found as object);

        const polled = apis[1]!.get(`${GROUP}/owners?index=${full.revision}&wait=30s`);
        const to = found.owners[0].instance === 'http' ? 'grpc' : 'http';
        expect((await apis[0]!.send('POST', `${GROUP}/move`, { shard: '1', worker: to })).status).toBe(204);
        expect((await polled).body.revision).not.toBe(full.revision);
        expect((await watch.next()).changes.shards).toContainEqual(expect.objectContaining({ shard: '1' }));
        await untilOwner(events, '1', to);
        watch.cancel();
        events.close();
      });

      /** Reads changes until one says that the shard has this owner. */
      async function untilOwner(events: EventReader, shard: string, owner: string): Promise<void> {
        for (;;) {
          const { data } = (await events.next())!;
          const shards = data.shards as { shard: string; owners: { instance: string }[] }[];
          if (shards.some((one) => one.shard === shard && one.owners[0]?.instance === owner)) return;
        }
      }

      it('changes as planned, or says why not', async () => {
        const change = { without: ['grpc'] };
        const plan = await apis[0]!.send('POST', `${GROUP}/plan`, change);
        expect(plan.body.loads).toContainEqual(expect.objectContaining({ worker: 'grpc', after: 0 }));
        expect((await apply({ ...change, hash: 'an-old-one' })).body.detail).toContain('has changed since');
        expect((await apply({ without: ['gprc'] })).body.errors).toMatchObject([{ field: 'without' }]);
        const twice = await apis[0]!.send('PUT', `${GROUP}-by-name`, { names: ['ada', 'ada'] });
        expect(twice.body.errors).toMatchObject([{ field: 'names' }]);
        const lost = await apis[0]!.send('POST', `${GROUP}/move`, { shard: '0', worker: 'gprc' });
        expect(lost.body.errors).toMatchObject([{ field: 'worker' }]);
        expect((await apply({ ...change, hash: plan.body.hash })).body.moves).toEqual(plan.body.moves);
        await untilServedBy('library', 'http');
        await apply({ with: ['grpc'] });
        await untilServedBy('library', 'http', 'grpc');
        await apply({ shards: 2 * SHARDS });
        const isDivided = ({ body }: Answer): boolean => body.movingCount + body.unserved.length === 0;
        await stage.until('twice as many shards are served', () => apis[1]!.get(GROUP), isDivided);
        await apply({ shards: SHARDS });
        await untilServedBy('library', 'http', 'grpc');
        await apply({ isPaused: true });
        expect((await apis[1]!.get(GROUP)).body.isPaused).toBe(true);
        await apply({ isPaused: false });
        expect((await apis[0]!.send('DELETE', GROUP)).body.detail).toContain('has workers: stop ');
        const mayStop = await apis[0]!.send('POST', `${GROUP}/workers/http/may-stop`);
        expect(mayStop.body.detail).toMatch(/^http may not stop: only replica of \d shards of group indexer$/);
        expect((await apis[0]!.send('POST', `${GROUP}/workers/htpt/may-stop`)).status).toBe(404);
      });

      it('moves the shards of a worker that is cut off when its time is over, and rejects what it still writes', async () => {
        const { fence } = workers['http']!;
        const publish = (): Promise<Answer> =>
          apis[1]!.send('POST', '/v1/config/namespaces/shop/applications/indexer/releases', {
            changes: [{ name: 'main', format: 'yaml', content: `at: ${stage.clock.wallClockMs()}` }],
            fence,
          });
        expect((await publish()).status).toBe(201);
        const assignments = await apis[1]!.events(`${GROUP}/workers/${workers['http']!.leaseId}/watch`);
        workers['http']!.cutOff();
        while ((await assignments.next()) !== undefined) continue;
        await untilServedBy('library', 'grpc');
        expect((await publish()).body.type).toBe('urn:corral:problem:fenced');
      });

      it('goes on when a platform dies', async () => {
        await platforms[0]!.stop('SIGKILL');
        apis[0] = apis[1]!;
        await apply({ without: ['library'] });
        await untilServedBy('grpc');
        await apply({ with: ['library'] });
        await untilServedBy('library', 'grpc');
      });
    });

    it('ends in order, and no shard has had two owners', async () => {
      workers['grpc']!.drain();
      await untilServedBy('library');
      const isAlone = ({ body }: Answer): boolean => body.workers.length === 1;
      await stage.until('the worker has left', () => apis[1]!.get(GROUP), isAlone);
      await stage.wait(library.stop());
      expect((await apis[1]!.send('DELETE', GROUP)).status).toBe(204);
      expect((await apis[1]!.get('/v1/sharding')).body).toEqual({ groups: [] });
      expect(journal.violations).toEqual([]);
    });
  });
}
