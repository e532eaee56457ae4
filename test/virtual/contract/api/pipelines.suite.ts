/** What a deployment tool does over gRPC alone. Each outcome is read back over HTTP. */
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import type { Body } from '../support/http-api.js';
import { VirtualStage, type VirtualPlatform } from '../support/virtual-stage.js';

describe('a pipeline over gRPC', () => {
  let stage: VirtualStage;
  let platform: VirtualPlatform;

  const client = (name: string) => {
    const feature = name.toLowerCase();
    return stage.grpc(platform.grpcAddress, `corral/${feature}/v1/${feature}.proto`, `corral.${feature}.v1.${name}`);
  };
  const get = async (path: string): Promise<Body> => (await stage.http(platform.url).get(`/v1/${path}`)).body;
  const statuses = async (service: string): Promise<string[]> =>
    ((await get(`registry/services/${service}/instances`)).instances as Body[])
      .map(({ id, status }) => `${id} ${status}`)
      .sort();
  const register = (service: string, id: string, address: string) =>
    stage
      .http(platform.url)
      .send('POST', `/v1/registry/services/${service}/instances`, { id, address, ttlMs: 3_600_000 });

  beforeAll(async () => {
    stage = new VirtualStage();
    platform = await stage.startPlatform();
  });
  afterAll(() => stage.stop());

  it('evacuates a host, and puts it back in service', async () => {
    const [hosts, host] = [client('Hosts'), '127.0.9.1'];
    await register('web', 'a', host);
    expect(await hosts.call('MayStop', { id: 'a', reserveMs: 0 })).toMatchObject({ mayStop: false, isKnown: true });
    await register('web', 'b', '127.0.9.2');
    expect(await hosts.call('Evacuate', { host, dryRun: true, force: true })).toMatchObject({ state: 'planned' });
    expect(await statuses('web')).toEqual(['a UP', 'b UP']);

    await hosts.call('Evacuate', { host, force: true });
    await stage.sleep(120_000);
    expect(await hosts.call('GetEvacuation', { host })).toMatchObject({
      state: 'safe',
      steps: expect.arrayContaining([
        expect.objectContaining({ kind: 'service', name: 'web', ids: ['a'], state: 'done' }),
      ]),
    });
    expect(await statuses('web')).toEqual(['a DRAINING', 'b UP']);
    expect((await hosts.call('ListEvacuations', {})).evacuations).toEqual((await get('evacuations')).evacuations);

    await hosts.call('UndoEvacuation', { host });
    await stage.sleep(1000);
    expect(await statuses('web')).toEqual(['a UP', 'b UP']);
    hosts.close();
  });

  it('waits for the default share of the subscribers if a wait names only its time', async () => {
    const [config, scope] = [client('Config'), { namespace: 'shop', application: 'silent' }];
    const changes = (n: number) => [{ name: 'main', format: 'yaml', content: `n: ${n}` }];
    await config.call('Publish', { ...scope, changes: changes(1) });
    await get('config/namespaces/shop/applications/silent/effective?instance=mute&acknowledge=true');
    const unreached = { acknowledgement: { subscribers: 1, reached: false } };
    const wait = { timeoutMs: 2000 };
    expect(await config.call('Publish', { ...scope, changes: changes(2), wait })).toMatchObject(unreached);
    expect(await config.call('Rollback', { ...scope, release: 1, wait })).toMatchObject(unreached);
    config.close();
  });

  it('finds the parameters in the OpenAPI document in the order of the route', async () => {
    const { paths } = (await stage.http(platform.url).get('/openapi.json')).body;
    expect(paths['/v1/registry/services/{service}/instances/{id}/heartbeat'].put.parameters).toMatchObject([
      { name: 'service' },
      { name: 'id' },
      { name: 'leaseId' },
    ]);
  });

  it('lists a large service to several callers, and shows the next one a change', async () => {
    const registry = client('Registry');
    const idsListed = async () =>
      ((await registry.call('List', { service: 'large' })).instances as { id: string }[]).map(({ id }) => id).sort();
    // Long ids make the answer large enough for its frame to be shared.
    const ids = Array.from({ length: 31 }, (_, index) => `${'i'.repeat(200)}${index + 10}`);
    for (const id of ids.slice(0, -1)) await register('large', id, '127.0.9.5');
    expect([await idsListed(), await idsListed()]).toEqual([ids.slice(0, -1), ids.slice(0, -1)]);
    await register('large', ids.at(-1)!, '127.0.9.5');
    expect(await idsListed()).toEqual(ids);
    registry.close();
  });

  it('drains and deregisters an instance only under its own lease', async () => {
    const registry = client('Registry');
    const which = { service: 'mail', id: 'm1' };
    const { leaseId } = (await register('mail', 'm1', '127.0.9.3')).body.lease;
    await expect(registry.call('Drain', { ...which, leaseId: 'another', graceMs: 60_000 })).rejects.toMatchObject({
      code: 10,
    });
    expect(await registry.call('Drain', { ...which, leaseId, graceMs: 60_000 })).toMatchObject({
      instance: { status: 'DRAINING' },
      lease: { leaseId },
    });
    expect(await statuses('mail')).toEqual(['m1 DRAINING']);
    await registry.call('Deregister', { ...which, leaseId });
    expect(await statuses('mail')).toEqual([]);
    registry.close();
  });

  it('waits in a drain for a watcher that confirms, and believes one that says that it cannot', async () => {
    const registry = client('Registry');
    const which = { service: 'cart', id: 'c1' };
    await register('cart', 'c1', '127.0.9.4');
    const watch = registry.open('Watch', { service: 'cart' }, { 'corral-caller': 'id=w1&name=checkout' });
    const report = (sequence: number, fields: object) =>
      registry.call('ReportCaller', { service: 'cart', id: 'w1', sequence, ...fields });
    await report(1, { revision: (await watch.next()).revision });
    await registry.call('ChangeAvailability', { ...which, status: 'DRAINING' });
    const { revision } = await watch.next();
    expect(await registry.call('GetDrainConfirmations', which)).toMatchObject({
      confirmed: 0,
      waitingFor: [{ name: 'checkout' }],
    });
    await report(2, { revision, released: ['c1'] });
    expect(await registry.call('GetDrainConfirmations', which)).toMatchObject({ confirmed: 1, waitingFor: [] });
    await report(3, { revision, confirms: false });
    expect((await registry.call('ListCallers', { service: 'cart' })).callers).toMatchObject([
      { name: 'checkout', confirms: false },
    ]);
    watch.cancel();
    registry.close();
  });
});
