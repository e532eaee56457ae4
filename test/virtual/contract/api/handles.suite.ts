/** What lasts beyond one request: registrations, watches and locks, and reads that a platform answers from memory. */
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { type Api, remoteApi } from '@corral/api';
import type { Body } from '../support/http-api.js';
import { ApiStage } from './api-stage.js';

const web = { service: 'shop-web' };
const lock = { kind: 'lock', name: 'shop-report' } as const;

let stage: ApiStage;
let ended: AbortController;

function collect<T>(states: AsyncIterable<T>): T[] {
  const seen: T[] = [];
  void (async () => {
    for await (const state of states) seen.push(state);
  })();
  return seen;
}

const listed = async (): Promise<Body[]> => {
  const api = stage.api('direct');
  return [...(await stage.wait(api.registry.instances(web).finally(() => api.close())))];
};

function eachStage(): void {
  beforeEach(async () => {
    ended = new AbortController();
    stage = await new ApiStage().start();
  });
  afterEach(async () => {
    ended.abort();
    await stage.stop();
  });
}

describe.each(['direct', 'remote'] as const)('the %s API', (way) => {
  let api: Api;
  eachStage();
  beforeEach(() => void (api = stage.api(way)));

  it('keeps an instance registered, shows healthy ones to a watch, and removes it on close', async () => {
    const seen = collect(api.registry.watch({ ...web, healthy: true }, { signal: ended.signal }));
    await stage.sleep(100);
    const registration = await stage.wait(
      api.registry.register({ ...web, address: '127.0.9.1', metadata: { team: 'a:b' } }),
    );
    await stage.sleep(60_000);
    const { id } = registration.instance;
    expect(await stage.wait(api.registry.instances({ ...web, metadata: { team: 'a:b' } }))).toMatchObject([{ id }]);

    await expect(stage.wait(registration.update({ port: 0 }))).rejects.toMatchObject({ kind: 'invalid-input' });
    await stage.wait(registration.update({ status: 'DOWN' }));
    await stage.sleep(100);
    expect(await listed()).toMatchObject([{ id, status: 'DOWN' }]);
    expect(seen).toMatchObject([{ kind: 'full', instances: [] }, { added: [{ id }] }, { removed: [id] }]);
    await stage.wait(api.close());
    await stage.sleep(100);
    expect(await listed()).toEqual([]);
  });

  it('holds a lock until it is released, and queues others', async () => {
    const hold = await stage.wait(api.coordination.acquire({ ...lock, id: 'first' }));
    const other = stage.api(way === 'direct' ? 'remote' : 'direct');
    for (const waitMs of [0, 2000]) {
      await expect(stage.wait(api.coordination.acquire({ ...lock, waitMs }))).rejects.toMatchObject({ kind: 'held' });
    }
    const next = other.coordination.acquire({ ...lock, id: 'second' });
    await stage.sleep(120_000);
    expect(hold.signal.aborted).toBe(false);
    expect(await stage.wait(api.coordination.list({ kind: 'lock' }))).toEqual({ names: ['shop-report'] });
    expect(await stage.wait(api.coordination.holders(lock))).toMatchObject({
      holders: [{ id: 'first' }],
      waiting: [{ id: 'second' }],
    });

    await stage.wait(hold.release());
    expect(hold.signal.aborted).toBe(true);
    expect((await stage.wait(next)).fence.token).toBeGreaterThan(hold.fence.token);
    await stage.wait((await next).release());
  });

  it('ends its locks and subscriptions when it is closed', async () => {
    const hold = await stage.wait(api.coordination.acquire(lock));
    await stage.wait((await stage.wait(api.config.subscribe('shop/cart'))).started());
    const other = stage.api('direct');
    const subscribers = async () =>
      (await stage.wait(other.config.subscribers({ namespace: 'shop', application: 'cart' }))).subscribers;
    await stage.sleep(1000);
    expect(await subscribers()).toHaveLength(1);
    await stage.wait(api.close());
    await stage.sleep(1000);
    expect([hold.signal.aborted, await subscribers()]).toEqual([true, []]);
    expect(await stage.wait(other.coordination.holders(lock))).toEqual({ holders: [], waiting: [] });
  });

  it('starts on the newest release that its validator accepts, and those that it rejects go back', async () => {
    const cart = { namespace: 'shop', application: 'cart' };
    for (const content of ['n: 1', 'n: 2', 'n: 30', 'n: 40'])
      await stage.wait(api.config.publish({ ...cart, changes: [{ name: 'main', format: 'yaml', content }] }));
    const validate = ({ values }: { values: Record<string, unknown> }) => {
      if ((values['n'] as number) > 9) throw new Error('n is too large');
    };
    const subscription = await stage.wait(api.config.subscribe('shop/cart', { validate }));
    expect((await stage.wait(subscription.started())).values).toEqual({ n: 2 });
    await stage.sleep(10_000);
    expect((await stage.wait(api.config.subscribers(cart))).subscribers).toMatchObject([{ release: 6 }]);
    expect((await stage.wait(api.config.effective(cart))).values).toEqual({ n: 2 });
    expect(JSON.stringify(await stage.wait(api.config.history(cart)))).toContain('release 3 was rejected');
    await stage.wait(api.close());
  });

  it.each([0, -1, 1.5])('rejects a time limit of %p', async (timeoutMs) => {
    const invalid = { kind: 'invalid-input', extras: { errors: [{ field: 'timeoutMs' }] } };
    await expect(stage.wait(api.registry.services(undefined, { timeoutMs }))).rejects.toMatchObject(invalid);
    await expect(stage.wait(api.failover.list({}, { timeoutMs }))).rejects.toMatchObject(invalid);
  });

  it('gives a validator as long as it takes', async () => {
    const validate = () => stage.cluster.clock.sleep(45_000);
    const subscription = await stage.wait(api.config.subscribe('shop/cart', { validate }));
    await stage.wait(subscription.started());
    expect(subscription.lastFailure).toBeUndefined();
    await stage.wait(api.close());
  });

  it('shows a failover group, and follows it from before its first candidate', async () => {
    const group = { group: 'shop-db' };
    await expect(stage.wait(api.failover.status(group))).rejects.toMatchObject({ kind: 'not-found' });
    const seen = collect(api.failover.watch(group, { signal: ended.signal }));
    await stage.startCandidates();
    const status = await stage.wait(api.failover.status(group));
    expect(status).toMatchObject({ active: { id: 'a' }, candidates: [{ id: 'a' }, { id: 'b' }], stale: false });
    expect(seen.at(-1)).toEqual(status);
  });

  it('merges a configuration without decrypting it, and decrypts it for a subscriber', async () => {
    const publish = (application: string | undefined, content: string) =>
      stage.wait(
        api.config.publish({ namespace: 'shop', application, changes: [{ name: 'main', format: 'yaml', content }] }),
      );
    await publish(undefined, 'a: 1\nb: 1');
    await publish('cart', 'b: "{encrypt}s3cret"');
    const { values } = await stage.wait(api.config.effective({ namespace: 'shop', application: 'cart' }));
    expect(values).toEqual({ a: 1, b: expect.stringContaining('aes-gcm') });
    await expect(stage.wait(api.config.effective({ namespace: 'shop' }))).rejects.toMatchObject({
      kind: 'invalid-input',
    });

    const subscription = await stage.wait(api.config.subscribe('shop/cart'));
    expect((await stage.wait(subscription.started())).values).toEqual({ a: 1, b: 's3cret' });
    await stage.wait(subscription.close());
  });
});

describe('the remote API', () => {
  let api: Api;
  eachStage();
  beforeEach(() => void (api = stage.api('remote')));

  it('moves its instance, its lock and its watch to the other platform', async () => {
    const errors: unknown[] = [];
    const { instance } = await stage.wait(
      api.registry.register({ ...web, address: '127.0.9.1' }, { onError: (error) => errors.push(error) }),
    );
    const hold = await stage.wait(api.coordination.acquire(lock));
    const seen = collect(api.registry.watch(web, { signal: ended.signal }));
    await stage.sleep(1000);
    await stage.platforms[0]!.stop('SIGKILL');
    await stage.sleep(90_000);

    expect([hold.signal.aborted, errors]).toEqual([false, []]);
    expect(await listed()).toMatchObject([{ id: instance.id, lease: instance.lease }]);
    await stage.wait(api.registry.registerStatic({ ...web, id: 'late', address: '127.0.9.2' }));
    await stage.sleep(100);
    expect(seen.at(-1)).toMatchObject({ added: [{ id: 'late' }] });
    await stage.wait(Promise.all([hold.release(), api.close()]));
  });

  it('gives up a lock before another process gets it, and registers again with its last status, after it was cut off', async () => {
    const registration = await stage.wait(api.registry.register({ ...web, address: '127.0.9.1' }));
    await stage.wait(registration.update({ status: 'DRAINING' }));
    const hold = await stage.wait(api.coordination.acquire(lock));
    const stale: boolean[] = [];
    const seen = collect(api.registry.watch(web, { signal: ended.signal, onStale: (isStale) => stale.push(isStale) }));
    await stage.sleep(1000);

    stage.cluster.cutOff(stage.cluster.caller, 'everything');
    const wasGivenUp = stage
      .api('direct')
      .coordination.acquire(lock)
      .then(() => hold.signal.aborted);
    await stage.sleep(120_000);
    expect(await stage.wait(wasGivenUp)).toBe(true);
    expect([await listed(), stale.at(-1)]).toEqual([[], true]);

    stage.cluster.heal(stage.cluster.caller);
    await stage.sleep(30_000);
    expect(await listed()).toMatchObject([{ id: registration.instance.id, status: 'DRAINING' }]);
    expect(stale.at(-1)).toBe(false);
    expect(JSON.stringify(seen.at(-1))).toContain(registration.instance.lease!.leaseId);
    await stage.wait(api.close());
  });

  it("reads a platform's last known configuration only during an outage, if the client accepts that", async () => {
    const cart = { namespace: 'shop', application: 'cart' };
    await stage.wait(
      api.config.publish({ ...cart, changes: [{ name: 'main', format: 'yaml', content: 'a: "{encrypt}x"' }] }),
    );
    const [platform] = stage.platforms;
    const client = stage.platformClient({ urls: [platform!.url], token: 'team', acceptStale: true });
    const read = async () => (await stage.wait(remoteApi(client).config.effective(cart))).values['a'];
    expect(await read()).toContain('aes-gcm');
    platform!.simulated.cutOff();
    await stage.sleep(30_000);
    expect(await read()).toBe('{encrypted}');
    platform!.simulated.heal();
    await stage.sleep(30_000);
    expect(await read()).toContain('aes-gcm');
    client.close();
  });

  it('moves its watch with its heartbeats when a platform hangs', async () => {
    await stage.wait(api.registry.register({ ...web, address: '127.0.9.1' }));
    const seen = collect(api.registry.watch(web, { signal: ended.signal }));
    await stage.sleep(1000);
    stage.platforms[0]!.simulated.freeze();
    await stage.wait(stage.api('direct').registry.registerStatic({ ...web, id: 'late', address: '127.0.9.2' }));
    await stage.sleep(15_000);
    expect(JSON.stringify(seen)).toContain('"late"');
    stage.platforms[0]!.simulated.resume();
    await stage.wait(api.close());
  });

  it('repeats a failover group when it becomes stale, and when it is current again', async () => {
    await stage.startCandidates();
    const seen = collect(api.failover.watch({ group: 'shop-db' }));
    await stage.sleep(1000);
    for (const { simulated } of stage.platforms) simulated.cutOff();
    await stage.sleep(20_000);
    expect(seen.at(-1)).toMatchObject({ stale: true, active: { id: 'a' } });
    for (const { simulated } of stage.platforms) simulated.heal();
    await stage.sleep(20_000);
    expect(seen.at(-1)).toMatchObject({ stale: false, active: { id: 'a' } });
    await stage.wait(api.close());
  });

  it('knows after a stall that its lock is lost, before any timer has run', async () => {
    const host = stage.cluster.host();
    const client = stage.platformClient({ urls: [stage.platforms[0]!.url], token: 'team' }, host);
    const hold = await stage.wait(remoteApi(client, { clock: host.clock }).coordination.acquire(lock));
    host.freeze();
    await stage.sleep(19_500);
    expect(hold.signal.aborted).toBe(true);
    host.resume();
    client.close();
  });

  it('never registers again with a status that it changed during an outage', async () => {
    const registration = await stage.wait(api.registry.register({ ...web, address: '127.0.9.1' }));
    stage.cluster.cutOff(stage.cluster.caller, 'everything');
    await expect(stage.wait(registration.update({ status: 'DOWN' }))).rejects.toMatchObject({ kind: 'unreachable' });
    await stage.sleep(120_000);
    expect(await listed()).toEqual([]);
    stage.cluster.heal(stage.cluster.caller);
    await stage.sleep(30_000);
    expect(await listed()).toMatchObject([{ status: 'DOWN' }]);
    await stage.wait(api.close());
  });

  it('says when its subscription becomes stale, and when it is current again', async () => {
    const told: boolean[] = [];
    const subscription = await stage.wait(api.config.subscribe('shop/cart', { onStale: (is) => told.push(is) }));
    await stage.wait(subscription.started());
    stage.cluster.cutOff(stage.cluster.caller, 'everything');
    await stage.sleep(120_000);
    expect(told.at(-1)).toBe(true);
    stage.cluster.heal(stage.cluster.caller);
    await stage.sleep(60_000);
    expect(told.at(-1)).toBe(false);
    await stage.wait(api.close());
  });

  it('fails a first call and a first watch when no platform answers', async () => {
    for (const platform of stage.platforms) await platform.stop('SIGKILL');
    await expect(stage.wait(api.registry.services())).rejects.toMatchObject({ kind: 'unreachable' });
    const first = api.registry.watch(web)[Symbol.asyncIterator]().next();
    await expect(stage.wait(first)).rejects.toMatchObject({ kind: 'unreachable' });
  });
});

describe('a platform', () => {
  eachStage();

  it('filters a gRPC watch by health', async () => {
    const api = stage.api('direct');
    const set = (id: string, status: 'UP' | 'DOWN') =>
      stage.wait(api.registry.registerStatic({ ...web, id, address: '127.0.9.1', status }));
    await set('up', 'UP');
    await set('down', 'DOWN');
    const grpc = stage.grpc(
      stage.platforms[0]!.grpcAddress,
      'corral/registry/v1/registry.proto',
      'corral.registry.v1.Registry',
      'team',
    );
    const watch = grpc.open('Watch', { ...web, healthy: true });
    expect((await watch.next()).full.instances).toMatchObject([{ id: 'up' }]);
    await set('up', 'DOWN');
    expect((await watch.next()).delta).toMatchObject({ added: [], removed: ['up'] });
    await set('down', 'UP');
    expect((await watch.next()).delta).toMatchObject({ added: [{ id: 'down' }] });
    watch.cancel();
    grpc.close();
  });

  it('shows over gRPC the lock, the instances and the configuration that both APIs show', async () => {
    const open = (name: string, service: string) =>
      stage.grpc(
        stage.platforms[0]!.grpcAddress,
        `corral/${name}/v1/${name}.proto`,
        `corral.${name}.v1.${service}`,
        'team',
      );
    const clients = [
      open('coordination', 'Coordination'),
      open('registry', 'Registry'),
      open('config', 'Config'),
    ] as const;
    const [locks, registry, config] = clients;
    const cart = { namespace: 'shop', application: 'cart' };
    const { fence, leaseId } = await locks.call('Acquire', { ...lock, ttlMs: 60_000, id: 'job' });
    const stream = registry.duplex('Register');
    stream.write({ instance: { ...web, id: 'a', address: '127.0.9.1' } });
    await stream.next();
    await config.call('Publish', { ...cart, changes: [{ name: 'main', format: 'yaml', content: 'n: 1' }] });
    await stage.sleep(100);
    for (const api of [stage.api('direct'), stage.api('remote')]) {
      const { holders } = await stage.wait(api.coordination.holders(lock));
      expect(holders).toMatchObject([{ id: 'job', token: fence.token }]);
      expect(holders).toMatchObject((await locks.call('Get', lock)).holders as object[]);
      const [{ address, id, registeredAtMs }] = (await registry.call('List', web)).instances;
      expect(await stage.wait(api.registry.instances(web))).toMatchObject([{ address, id, registeredAtMs }]);
      expect(JSON.stringify((await stage.wait(api.config.effective(cart))).values)).toBe(
        (await config.call('Get', cart)).valuesJson,
      );
    }
    await locks.call('Release', { ...lock, leaseId });
    await stage.wait((await stage.wait(stage.api('remote').coordination.acquire({ ...lock, waitMs: 0 }))).release());
    stream.cancel();
    for (const client of clients) client.close();
  });

  it('shows an earlier configuration, and its secrets only to readers', async () => {
    const api = stage.api('direct');
    for (const content of ['a: "{encrypt}old"', 'a: new']) {
      const changes = [{ name: 'main', format: 'yaml', content }] as const;
      await stage.wait(api.config.publish({ namespace: 'shop', application: 'cart', changes }));
    }
    const read = (token: string, query: string) =>
      stage.http(stage.platforms[0]!.url, token).get(`/v1/config/namespaces/shop/applications/cart/effective?${query}`);
    expect((await read('team', 'earlier=1')).body).toMatchObject({ release: 1, values: { a: 'old' } });
    expect((await read('viewer', 'earlier=1')).body).toMatchObject({ release: 1, values: { a: '{encrypted}' } });
    expect((await read('team', 'earlier=2')).status).toBe(404);
    expect((await read('team', 'earlier=1&index=2.0')).status).toBe(400);
  });

  it('gives every operation a readable id of its own', async () => {
    const paths = (await stage.http(stage.platforms[0]!.url).get('/openapi.json')).body.paths as Record<
      string,
      Record<string, { operationId: string }>
    >;
    const ids = Object.values(paths).flatMap((methods) => Object.values(methods).map(({ operationId }) => operationId));
    expect(ids).toContain('registerInstance');
    expect(
      ids.filter((id, i) => !/^[a-z][A-Za-z]+$/.test(id) || id.includes('Controller') || ids.indexOf(id) !== i),
    ).toEqual([]);
  });
});
