/** Instances, shard workers and candidates refer to their process, on every transport. */
import { describe, expect, it } from '@jest/globals';
import { FailoverGroup } from '@corral/failover';
import { Registry } from '@corral/registry';
import { ShardGroup } from '@corral/sharding';
import { TwoPlatforms } from '../support/two-platforms.js';

const INSTANCES = '/v1/registry/services/shop-web/instances';
const PROCESS = { incarnation: 'run-1', host: 'web-3' };

describe('the roles of a process', () => {
  const two = new TwoPlatforms();
  const register = (more: object) =>
    two.apis[0].send('POST', INSTANCES, { id: 'a', address: '127.0.0.1', port: 80, ttlMs: 15_000, ...more });
  const grpc = (feature: string, service: string, token = 'team') =>
    two.stage.grpc(
      two.platforms[1].grpcAddress,
      `corral/${feature}/v1/${feature}.proto`,
      `corral.${feature}.v1.${service}`,
      token,
    );
  const listed = async (): Promise<unknown> => {
    await two.stage.sleep(100);
    return (await two.apis[1].get(`${INSTANCES}/a`)).body.incarnation;
  };

  it('keeps the incarnation of a leased instance through a change and the loss of its platform', async () => {
    await register({ incarnation: 'run-1' });
    await two.apis[0].send('PATCH', `${INSTANCES}/a`, { weight: 2 });
    two.platforms[0].crash();
    for (let beat = 0; beat < 12; beat += 1) {
      expect((await two.apis[1].send('PUT', `${INSTANCES}/a/heartbeat`)).status).toBe(200);
      await two.stage.sleep(5000);
    }
    await two.apis[1].send('PATCH', `${INSTANCES}/a`, { weight: 3 });
    const api = grpc('registry', 'Registry');
    expect((await api.call('List', { service: 'shop-web' })).instances).toMatchObject([
      { id: 'a', weight: 3, incarnation: 'run-1' },
    ]);
    api.close();
  });

  it('lets no registration inherit the incarnation of the one that it replaces', async () => {
    await register({ incarnation: 'run-1' });
    await register({ incarnation: 'run-2' });
    expect(await listed()).toBe('run-2');
    await register({});
    expect((await two.apis[0].get(`${INSTANCES}/a`)).body).toMatchObject({ id: 'a' });
    expect(await listed()).toBeUndefined();
  });

  it('takes the incarnation of a registration stream, and keeps it through a change', async () => {
    const api = grpc('registry', 'Registry');
    const stream = api.duplex('Register');
    const instance = { service: 'shop-web', id: 'a', address: '127.0.0.1', port: 80 };
    stream.write({ instance: { ...instance, incarnation: 'run-1' } });
    await stream.next();
    stream.write({ instance: { ...instance, zone: 'eu' } });
    expect((await stream.next()).instance).toMatchObject({ zone: 'eu', incarnation: 'run-1' });
    stream.cancel();
    api.close();
  });

  it('lists the incarnation of a registration with a session, and rejects an invalid one', async () => {
    const registry = new Registry(two.stage.client);
    const instance = { service: 'shop-web', id: 'a', address: '127.0.0.1', port: 80 };
    await two.stage.wait(registry.register({ ...instance, incarnation: 'run-1' }));
    expect(await listed()).toBe('run-1');
    await expect(registry.register({ ...instance, incarnation: 'a b' })).rejects.toThrow('incarnation: must be');
    expect((await register({ id: 'b', incarnation: 'a b' })).status).toBe(400);
    await two.stage.wait(registry.close());
  });

  it('lists the process of a leased shard worker', async () => {
    two.tokens.add({ name: 'sharder', grants: [{ role: 'admin', sharding: '*' }] });
    await two.stage.sleep(1000);
    const group = new ShardGroup(two.stage.client, 'indexer');
    await two.stage.wait(group.create({ shards: 2 }));
    const api = grpc('sharding', 'Sharding', 'sharder');
    await api.call('Join', { group: 'indexer', id: 'w1', ttlMs: 15_000, ...PROCESS });
    api.close();
    await two.stage.sleep(1000);
    const { body } = await two.as('sharder', 0).get('/v1/sharding/indexer');
    expect(body.workers).toMatchObject([{ id: 'w1', ...PROCESS }]);
  });

  it('lists the process of a candidate', async () => {
    const stop = new AbortController();
    const running = new FailoverGroup(two.stage.client, 'shop-db', { id: 'db-1', ...PROCESS }).run(
      ({ signal }) => new Promise((resolve) => signal.addEventListener('abort', resolve)),
      { signal: stop.signal },
    );
    await two.stage.sleep(1000);
    const candidates = [{ id: 'db-1', ...PROCESS }];
    expect((await two.apis[0].get('/v1/failover/shop-db')).body).toMatchObject({ candidates });
    const api = grpc('failover', 'Failover');
    expect(await api.call('Get', { group: 'shop-db' })).toMatchObject({ candidates });
    api.close();
    stop.abort();
    await two.stage.wait(running.catch(() => undefined));
  });
});
