/** The timeline through two platforms. The simulation covers order and uniqueness under faults. */
import { directApi, type EventPage, type LeaseView, type TimelineEvent } from '@corral/api';
import { appendEvent, EVENT_PATHS } from '@corral/api/internal';
import { silentLogger } from '@corral/primitives';
import { Registry } from '@corral/registry';
import { describe, expect, it } from '@jest/globals';
import { randomBytes } from 'node:crypto';
import { TwoPlatforms } from '../support/two-platforms.js';

const INSTANCES = '/v1/registry/services/shop-cart/instances';
const SCOPE = { namespace: 'shop', application: 'cart' };

describe('the timeline', () => {
  const two = new TwoPlatforms({
    CORRAL_PLATFORM_EVENTS_RETENTION_MS: '200000',
    CORRAL_PLATFORM_EVENTS_SIZE_BYTES_MAX: '65536',
  });
  const page = async (query: string, token = 'team') =>
    (await two.as(token, 1).get(`/v1/events?${query}`)).body as EventPage;
  const events = async (query: string, token?: string): Promise<readonly TimelineEvent[]> => {
    await two.stage.sleep(3000);
    return (await page(query, token)).events;
  };
  const texts = async (query: string, token?: string) => (await events(query, token)).map(({ text }) => text);
  const register = async (id: string, more: object = {}, token = 'team'): Promise<string> => {
    const instance = { id, address: '127.0.2.1', port: 80, ttlMs: 600_000, ...more };
    const { body } = await two.as(token).send('POST', INSTANCES, instance);
    await two.stage.sleep(10);
    return (body as LeaseView).lease.leaseId;
  };

  it('gives the cause of each departure of a lease, the author of a drain, and the reason of a check', async () => {
    await register('a');
    await register('b', { ttlMs: 5000 });
    await register('c', {}, 'colleague');
    const leaseId = await register('a');
    await two.apis[0].send('PATCH', `${INSTANCES}/a/availability`, { status: 'DRAINING' });
    await two.apis[0].send('DELETE', `${INSTANCES}/a?leaseId=${leaseId}`);
    await two.stage.sleep(15_000);
    two.tokens.revoke('colleague');
    await two.stage.sleep(70_000);
    await register('d', { address: '127.0.2.9', check: { kind: 'tcp', intervalMs: 1000 } });
    await two.stage.sleep(5000);

    const seen = await events('service=shop-cart&kinds=instance,check');
    expect(seen.map(({ healthy, kind, process }) => `${kind} ${process} ${healthy}`)).toEqual([
      ...['instance.registered a 1', 'instance.registered b 2', 'instance.registered c 3'],
      ...['instance.replaced a 3', 'instance.registered a 3', 'instance.draining a 2', 'instance.left a 2'],
      ...['instance.lost b 1', 'instance.revoked c 0', 'instance.registered d 1', 'check.failing d 0'],
    ]);
    expect(seen[5]!.author).toBe('team');
    expect(seen.at(-1)!.reason).toMatch(/refused/i);
    expect(await events('host=127.0.2.9')).toEqual(seen.slice(-2));
    expect(JSON.stringify((await two.apis[0].get('/v1/changes')).body)).toMatch(/b was lost.*b registered/);
  });

  it('tells a service that lost an instance from one that was stopped', async () => {
    const departures = async (): Promise<unknown> => {
      await two.stage.sleep(10_000);
      return (await two.apis[1].get('/v1/overview/departures')).body;
    };
    await two.as('root').send('POST', '/v1/registry/services/bank/instances', { address: '127.0.2.2', ttlMs: 5000 });
    await register('a', { ttlMs: 5000 });
    expect(await departures()).toMatchObject({ services: [{ lost: 1, hosts: ['127.0.2.1'], isStopped: false }] });
    expect((await two.apis[1].get('/v1/overview/hosts')).body).toEqual({
      hosts: [{ host: '127.0.2.1', instances: 0, healthy: 0, services: ['shop-cart'], hasLosses: true }],
    });
    // A platform that starts now has never seen the service.
    const environment = { CORRAL_PLATFORM_AUTH_TOKEN_FILE: two.tokens.path };
    const late = two.stage.http((await two.stage.cluster.startPlatform({ environment })).url, 'team');
    expect((await late.get('/v1/overview/problems')).body.problems).toEqual([
      { kind: 'service', name: 'shop-cart', text: 'no instances, 1 lost on 127.0.2.1', isCritical: true },
    ]);
    await register('b');
    expect(await departures()).toEqual({ services: [] });
    await two.apis[0].send('DELETE', `${INSTANCES}/b`);
    expect(await departures()).toMatchObject({ services: [{ lost: 0, isStopped: true }] });
  });

  it('gives a platform the instance history from before its start', async () => {
    await register('a');
    await register('b');
    await two.stage.sleep(2000);
    await two.apis[0].send('DELETE', `${INSTANCES}/a`);
    await two.stage.sleep(3000);
    const environment = { CORRAL_PLATFORM_AUTH_TOKEN_FILE: two.tokens.path };
    const late = two.stage.http((await two.stage.cluster.startPlatform({ environment })).url, 'team');
    await two.stage.sleep(1000);
    await two.apis[0].send('PATCH', `${INSTANCES}/b`, { status: 'DOWN' });
    await two.stage.sleep(100);
    const { events: history } = (await late.get('/v1/registry/services/shop-cart/events')).body;
    expect((history as { id: string; state: string }[]).map(({ id, state }) => `${id} ${state}`)).toEqual([
      'a up',
      'b up',
      'a gone',
      'b down',
    ]);
  });

  it('lists a registration among the changes once, before and after it has its event', async () => {
    await register('a', { version: '2' });
    for (const waitMs of [0, 5000]) {
      await two.stage.sleep(waitMs);
      expect((await two.apis[0].get('/v1/changes')).body.changes).toMatchObject([
        { text: 'instance a registered at 127.0.2.1:80' },
      ]);
    }
  });

  it('is not written by heartbeats', async () => {
    const leaseId = await register('a', { ttlMs: 5000 });
    await two.stage.sleep(2000);
    const before = await two.stage.wait(two.stage.everything(EVENT_PATHS.journal));
    for (let count = 0; count < 6; count += 1) {
      const { status } = await two.apis[count % 2]!.send('PUT', `${INSTANCES}/a/heartbeat?leaseId=${leaseId}`);
      expect(status).toBeLessThan(300);
      await two.stage.sleep(1500);
    }
    expect(await two.stage.wait(two.stage.everything(EVENT_PATHS.journal))).toEqual(before);
  });

  it('follows a rejected rollout, and holds no value', async () => {
    const { config } = directApi(two.stage.cluster.client(), { author: 'ada', logger: silentLogger });
    const publish = (content: string, more = {}) =>
      two.stage.wait(config.publish({ ...SCOPE, changes: [{ name: 'main', format: 'yaml', content }], ...more }));
    const rollout = { stages: [{ select: { percent: 100 }, soakMs: 2000, gate: 'applied' }] };
    await publish('mode: good');
    const apply = async (snapshot: unknown): Promise<void> => {
      if (JSON.stringify(snapshot).includes('hunter2')) throw new Error('mode is hunter2');
    };
    await two.stage.wait(config.subscribe(SCOPE, { instanceId: 'cart-1', apply }).then((each) => each.started()));
    await two.stage.sleep(100);
    await publish('mode: hunter2', { rollout, comment: 'faster' });
    await two.stage.sleep(5000);
    await publish('mode: better', { rollout });
    await two.stage.sleep(5000);

    expect(await texts('service=cart')).toEqual([
      'Release 1 was published',
      'Release 2 was published: faster',
      'Release 2 entered stage 1 of 1',
      'cart-1 rejected release 2',
      'Release 2 was withdrawn, and release 1 is in force: cart-1 rejected it',
      'Release 3 was published',
      'Release 3 entered stage 1 of 1',
      'Release 3 passed all stages',
    ]);
    expect(JSON.stringify(await events('', 'root'))).not.toContain('hunter2');
  });

  it('summarizes a storm, and counts only what the caller may read', async () => {
    const client = two.stage.cluster.client();
    const registry = new Registry(client, { logger: silentLogger });
    for (const service of ['shop-cart', 'shop-search', 'bank'])
      for (let port = 1; port <= 12; port += 1)
        await two.stage.wait(registry.register({ service, address: '127.0.2.1', port }));
    await two.stage.sleep(3000);
    await two.stage.wait(client.close());
    await two.stage.sleep(20_000);

    expect(await texts('kinds=instance.lost', 'root')).toEqual(['36 instances of 3 services were lost']);
    expect(await texts('kinds=instance.lost')).toEqual(['24 instances of 2 services were lost']);
    expect(await texts('kinds=instance.lost&expand=true')).toHaveLength(24);
    expect(await texts('kinds=preservation.started&expand=true')).toHaveLength(24);
    expect(await texts('service=bank')).toEqual([]);
    for (const order of ['oldest', 'newest']) {
      const paged: TimelineEvent[] = [];
      for (let next: EventPage | undefined; next?.hasMore !== false; paged.push(...next.events))
        next = await page(`order=${order}&limit=2${next ? `&cursor=${next.cursor}` : ''}`);
      expect(order === 'oldest' ? paged : paged.reverse()).toEqual((await page('')).events);
    }
  });

  it('streams from a cursor over HTTP and gRPC', async () => {
    await register('a');
    await register('b');
    const [{ id: cursor }] = (await events('kinds=instance')) as [TimelineEvent];
    const { grpcAddress } = two.platforms[1];
    const grpc = two.stage.grpc(grpcAddress, 'corral/events/v1/events.proto', 'corral.events.v1.Events', 'team');
    const messages = grpc.open('Watch', { cursor, kinds: ['instance'] });
    const stream = await two.apis[0].events(`/v1/events/watch?cursor=${cursor}&kinds=instance`);
    const expectNext = async (process: string): Promise<void> => {
      expect((await stream.next())?.data).toMatchObject({ events: [{ process }] });
      expect(await messages.next()).toMatchObject({ events: [{ process }] });
    };
    await expectNext('b');
    await two.as('root').send('POST', '/v1/registry/services/bank/instances', { address: '127.0.2.1' });
    await register('c');
    await expectNext('c');
    expect(await grpc.call('List', { order: 'newest', limit: 1 })).toMatchObject({ events: [{ process: 'c' }] });
    await expect(grpc.call('List', { kinds: ['lost'] })).rejects.toThrow(/kinds/);
  });

  it('drops events by size and by age, shows the gap, and repeats none after a compaction', async () => {
    const { client } = two.stage;
    await register('a');
    for (let count = 0; count < 80; count += 1) {
      const [text, reason, name] = [0, 1, 2].map(() => randomBytes(375).toString('base64')) as [string, string, string];
      const event = { kind: 'evacuation.started', subject: { kind: 'host', name }, text, reason } as const;
      await two.stage.wait(appendEvent(client, name, event));
      await two.stage.sleep(1000);
    }
    const [gap, next, ...rest] = await events('');
    expect(gap!.text).toBe(`Events 1 to ${next!.id - 1} are no longer stored`);
    expect(rest.length).toBeGreaterThan(30);
    expect((await two.stage.wait(client.children(EVENT_PATHS.checkpoint))).length).toBeLessThan(30);

    await two.platforms[0].stop();
    expect(await events(`cursor=${rest.at(-1)!.id}`)).toMatchObject([{ kind: 'server.stopped' }]);
    await two.stage.sleep(270_000);
    expect(await events('')).toMatchObject([{ kind: 'timeline.gap' }]);
    expect(await two.stage.wait(client.children(EVENT_PATHS.inbox))).toEqual([]);
  });

  it('records only some changes of a check that flaps, and always its final state', async () => {
    await register('flappy', { checks: [{ name: 'db', kind: 'ttl', ttlMs: 600_000 }] });
    const report = (health: string) => two.apis[0].send('PUT', `${INSTANCES}/flappy/checks/db`, { health });
    for (let count = 0; count < 81; count += 1) {
      await report(count % 2 === 0 ? 'failing' : 'passing');
      await two.stage.sleep(1000);
    }
    const flapping = (await events('kinds=check')).map(({ kind }) => kind);
    expect(flapping.length).toBeLessThan(25);
    expect(flapping.filter((kind) => kind === 'check.flapping')).toHaveLength(1);
    await report('warning');
    await two.stage.sleep(125_000);
    expect((await events('kinds=check')).at(-1)!.kind).toBe('check.warning');
  });

  it('continues after foreign data, a damaged segment and a deleted log', async () => {
    const { client } = two.stage;
    await two.stage.sleep(2000);
    await two.stage.wait(client.create(`${EVENT_PATHS.inbox}/foreign`, '{"kind":7}'));
    await register('a');
    expect(await texts('kinds=instance')).toHaveLength(1);
    const { lastId } = await page('');
    await two.stage.wait(client.deleteRecursive(EVENT_PATHS.log));
    await register('b');
    await two.stage.sleep(3000);
    expect(await events(`cursor=${lastId}`)).toMatchObject([{ kind: 'timeline.gap' }]);
    expect(await texts('kinds=instance')).toEqual(['Instance b registered at 127.0.2.1:80']);
    const [segment] = await two.stage.wait(client.children(EVENT_PATHS.log));
    await two.stage.wait(client.set(`${EVENT_PATHS.log}/${segment}`, 'damage'));
    await register('c');
    await two.stage.sleep(2000);
    expect((await two.apis[0].get('/v1/events')).body).toMatchObject({
      events: [{ kind: 'timeline.gap' }, { process: 'c' }],
    });
  });
});
