/** Locks, semaphores and elections over HTTP and gRPC: two platforms, each at another follower of an ensemble of three. */
import { afterAll, beforeAll, beforeEach, describe, expect, it } from '@jest/globals';
import { type Client, type Fence, FencedError } from '@corral/client';
import { Election, Mutex, Semaphore } from '@corral/recipes';
import type { Answer, HttpApi } from '../support/http-api.js';
import type { PlatformStage, StagedPlatform } from '../support/platform-stage.js';

const WAIT_MS = 20_000;

/** What callers may rely on, with members of either kind. */
export function describeLocksApi(openStage: () => Promise<PlatformStage>): void {
  describe('coordination through platforms', () => {
    let stage: PlatformStage;
    let platforms: StagedPlatform[];
    let client: Client;
    let first: HttpApi;
    let second: HttpApi;
    /** Below the lock of the test. */
    let leases: string;
    let lock: string;
    let tests = 0;

    beforeAll(async () => {
      stage = await openStage();
      ({ client } = stage);
      platforms = [await stage.startPlatform(), await stage.startPlatform()];
      [first, second] = platforms.map(({ url }) => stage.http(url)) as [HttpApi, HttpApi];
      // The first answer waits for the OpenAPI document, longer than a short lease lasts.
      await first.get('/v1/locks');
    });

    afterAll(() => stage?.stop());

    beforeEach(() => {
      tests += 1;
      lock = `job-${tests}`;
      leases = `/v1/locks/${lock}/leases`;
    });

    const acquire = (api: HttpApi, ttlMs = 60_000, waitMs = WAIT_MS): Promise<Answer> =>
      api.send('POST', leases, { ttlMs, waitMs });

    /** Resolves when so many hold the lock or wait for it. */
    async function contenders(count: number): Promise<void> {
      for await (const list of client.watchChildren(`/locks/${lock}`)) if (list?.children.length === count) return;
    }

    describe('a lock over HTTP', () => {
      it('has one holder; the others follow in their order, each with a higher token', async () => {
        const holder = await acquire(first);
        expect((await acquire(second, 60_000, 0)).body).toMatchObject({ status: 409, type: 'urn:corral:problem:held' });
        const order: string[] = [];
        const follow = async (name: string, api: HttpApi): Promise<Answer> => {
          const answer = await acquire(api);
          order.push(name);
          await api.send('DELETE', `${leases}/${answer.body.leaseId}`);
          return answer;
        };
        const waiting = [follow('a', second)];
        await contenders(2);
        waiting.push(follow('b', first));
        await contenders(3);
        expect((await second.send('DELETE', `${leases}/${holder.body.leaseId}`)).status).toBe(204);
        const tokens = [holder, ...(await Promise.all(waiting))].map(({ body }) => body.fence.token as number);
        expect(order).toEqual(['a', 'b']);
        expect(tokens).toEqual([...new Set(tokens)].sort((a, b) => a - b));
      });

      it('passes on when its lease is not renewed, and rejects what the old holder writes', async () => {
        // The lease must outlast the platform's first release, which loads the code for it.
        const holder = await acquire(first, 10_000);
        const { fence, leaseId } = holder.body as { fence: Fence; leaseId: string };
        await client.create(`/${lock}`, 'old', { fence });
        const publish = (content: string): Promise<Answer> =>
          first.send('POST', `/v1/config/namespaces/shop/applications/${lock}/releases`, {
            changes: [{ name: 'main', format: 'yaml', content }],
            fence,
          });
        expect((await publish('a: 1')).status).toBe(201);
        const next = await acquire(second);
        expect(next.body.fence.token).toBeGreaterThan(fence.token);
        expect((await publish('a: 2')).body).toMatchObject({ status: 409, type: 'urn:corral:problem:fenced' });
        await expect(client.set(`/${lock}`, 'late', { fence })).rejects.toBeInstanceOf(FencedError);
        expect((await first.send('PUT', `${leases}/${leaseId}/heartbeat`)).status).toBe(404);
        expect((await first.send('DELETE', `${leases}/${leaseId}`)).status).toBe(204);
        expect((await second.send('PUT', `${leases}/${next.body.leaseId}/heartbeat`)).status).toBe(200);
      });

      it('takes turns with the library', async () => {
        const grant = await new Mutex(client, `/locks/${lock}`).acquire();
        const next = acquire(first);
        await contenders(2);
        await grant.release();
        const { body } = await next;
        expect(await new Mutex(client, `/locks/${lock}`).tryAcquire()).toBeUndefined();
        await first.send('DELETE', `${leases}/${body.leaseId}`);
        await (await new Mutex(client, `/locks/${lock}`).acquire()).release();
      });

      it('survives the platform that has granted it, and is ended by another', async () => {
        const doomed = await stage.startPlatform();
        const { body } = await acquire(stage.http(doomed.url), 8_000);
        await doomed.stop('SIGKILL');
        expect((await second.send('PUT', `${leases}/${body.leaseId}/heartbeat`)).status).toBe(200);
        expect((await acquire(first, 60_000, 0)).status).toBe(409);
        expect((await acquire(first)).status).toBe(201);
      });

      it('is left by a caller that hangs up while it waits', async () => {
        const holder = await acquire(first);
        const caller = new AbortController();
        const body = JSON.stringify({ ttlMs: 60_000, waitMs: WAIT_MS });
        const headers = { 'Content-Type': 'application/json' };
        const request = { method: 'POST', headers, body, signal: caller.signal };
        const waiting = stage.fetch(platforms[1]!.url + leases, request).catch(() => undefined);
        await contenders(2);
        caller.abort();
        await waiting;
        await contenders(1);
        await first.send('DELETE', `${leases}/${holder.body.leaseId}`);
      });

      it('shows who holds it and who waits: now, by a long poll and as a stream', async () => {
        const path = `/v1/locks/${lock}`;
        expect((await first.get(path)).body).toMatchObject({ name: lock, holders: [], waiting: [] });
        const events = await second.events(`${path}/watch`);
        expect((await events.next())?.data.holders).toEqual([]);
        const { body } = await first.send('POST', leases, { ttlMs: 60_000, id: 'ada' });
        const holder = { id: 'ada', token: body.fence.token as number };
        const held = await first.get(path);
        expect(held.body).toMatchObject({ holders: [holder], waiting: [] });
        expect((await events.next())?.data).toEqual(held.body);
        const next = first.send('POST', leases, { ttlMs: 60_000, waitMs: WAIT_MS, id: 'bob' });
        const polled = await second.get(`${path}?index=${held.body.revision}&wait=20s`);
        expect(polled.body).toMatchObject({ holders: [holder], waiting: [{ id: 'bob' }] });
        await second.send('DELETE', `${leases}/${body.leaseId}`);
        expect((await next).status).toBe(201);
        expect((await first.get('/v1/locks')).body.names).toContain(lock);
        events.close();
      });

      it('is not there for another lease, nor where something else stands', async () => {
        const { body } = await acquire(first);
        expect((await first.send('PUT', `/v1/locks/other/leases/${body.leaseId}/heartbeat`)).status).toBe(404);
        await client.ensurePath('/locks/taken/config');
        const taken = await first.send('POST', '/v1/locks/taken/leases', { ttlMs: 60_000 });
        expect(taken).toMatchObject({ status: 409, body: { detail: expect.stringContaining('/locks/taken/config') } });
      });
    });

    describe('a semaphore over HTTP', () => {
      it('has as many holders as permits, also when these are changed, and also with the library', async () => {
        const path = `/v1/semaphores/${lock}`;
        const permit = (id: string, waitMs = 0) =>
          first.send('POST', `${path}/leases`, { ttlMs: 60_000, permits: 2, id, waitMs });
        const held = await permit('a');
        await new Semaphore(client, `/semaphores/${lock}`, { permits: 2, id: 'b' }).acquire();
        const detail = expect.stringContaining('all permits');
        expect((await permit('c')).body).toMatchObject({ type: 'urn:corral:problem:held', detail });
        const waiting = permit('c', WAIT_MS);
        for await (const list of client.watchChildren(`/semaphores/${lock}/leases`))
          if (list?.children.length === 3) break;
        const contender = (id: string): unknown => expect.objectContaining({ id });
        expect((await second.get(path)).body).toMatchObject({
          holders: [contender('a'), contender('b')],
          waiting: [contender('c')],
        });
        expect((await second.send('PUT', `${path}/permits`, { permits: 3 })).status).toBe(204);
        expect((await waiting).status).toBe(201);
        expect((await first.send('PUT', `${path}/leases/${held.body.leaseId}/heartbeat`)).status).toBe(200);
        expect((await first.send('DELETE', `${path}/leases/${held.body.leaseId}`)).status).toBe(204);
      });
    });

    describe('an election over HTTP', () => {
      it('has one leader, whom every observer sees; the next candidate leads when it resigns', async () => {
        const path = `/v1/elections/${lock}`;
        const campaign = (api: HttpApi, id: string) =>
          api.send('POST', `${path}/leases`, { ttlMs: 60_000, waitMs: WAIT_MS, id });
        const events = await second.events(`${path}/watch`);
        await events.next();
        const { body } = await campaign(first, 'one');
        expect((await events.next())?.data.holders).toEqual([{ id: 'one', token: body.fence.token }]);
        const election = new Election(client, `/elections/${lock}`);
        expect(await election.leader()).toEqual({ id: 'one', ...body.fence });
        const next = campaign(second, 'two');
        expect((await events.next())?.data.waiting).toMatchObject([{ id: 'two' }]);
        await first.send('DELETE', `${path}/leases/${body.leaseId}`);
        expect((await next).body.fence.token).toBeGreaterThan(body.fence.token as number);
        expect((await election.leader())?.id).toBe('two');
        events.close();
      });
    });

    describe('a lock over gRPC', () => {
      it('is the same lock: held, shown, renewed, rejected and released', async () => {
        const file = 'corral/coordination/v1/coordination.proto';
        const grpc = stage.grpc(platforms[1]!.grpcAddress, file, 'corral.coordination.v1.Coordination');
        const thing = { kind: 'lock', name: lock };
        const watch = grpc.open('Watch', thing);
        expect(await watch.next()).toMatchObject({ name: lock, holders: [] });
        const held = await grpc.call('Acquire', { ...thing, ttlMs: 60_000, id: 'ada' });
        const holders = [{ id: 'ada', token: held.fence.token as number }];
        expect(await watch.next()).toMatchObject({ holders });
        expect((await first.get(`/v1/locks/${lock}`)).body).toMatchObject({ holders });
        expect(await grpc.call('Renew', { ...thing, leaseId: held.leaseId })).toMatchObject({ fence: held.fence });
        await expect(grpc.call('Acquire', { ...thing, ttlMs: 60_000 })).rejects.toMatchObject({ code: 10 });
        const next = acquire(first);
        await contenders(2);
        await grpc.call('Release', { ...thing, leaseId: held.leaseId });
        expect((await next).status).toBe(201);
        await expect(grpc.call('Renew', { ...thing, leaseId: held.leaseId })).rejects.toMatchObject({ code: 5 });
        watch.cancel();
        grpc.close();
      });
    });
  });
}
