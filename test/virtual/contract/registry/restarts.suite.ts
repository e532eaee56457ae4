/** What platforms owe services that restart, vanish, and read what they have just written. */
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import type { GrpcApi } from '../support/grpc-client.js';
import type { HttpApi } from '../support/http-api.js';
import { VirtualStage } from '../support/virtual-stage.js';

const SERVICES = '/v1/registry/services';
const REGISTRY = ['corral/registry/v1/registry.proto', 'corral.registry.v1.Registry'] as const;

describe('restarts and own writes', () => {
  let stage: VirtualStage;
  let api: HttpApi;
  let other: HttpApi;
  let grpcAddress: string;
  let grpc: GrpcApi;

  beforeAll(async () => {
    stage = new VirtualStage();
    const platforms = await Promise.all([stage.startPlatform(), stage.startPlatform()]);
    [api, other] = [stage.http(platforms[0].url), stage.http(platforms[1].url)];
    grpcAddress = platforms[0].grpcAddress;
    grpc = stage.grpc(grpcAddress, ...REGISTRY);
  });

  afterAll(async () => {
    grpc?.close();
    await stage?.stop();
  });

  const register = (from: HttpApi, service: string, id: string, more: object = {}) =>
    from.send('POST', `${SERVICES}/${service}/instances`, {
      id,
      address: '127.0.0.1',
      port: 80,
      ttlMs: 20_000,
      ...more,
    });

  describe('a platform', () => {
    it('shows what it has acknowledged', async () => {
      const instances = `${SERVICES}/own/instances`;
      for (let i = 1; i <= 50; i += 1) {
        expect((await register(api, 'own', `i${i}`)).status).toBe(201);
        expect((await api.get(`${instances}/i${i}`)).status).toBe(200);
        await api.send('PATCH', `${instances}/i${i}`, { weight: i });
        expect((await api.get(`${instances}/i${i}`)).body).toMatchObject({ weight: i });
        const listed = await grpc.call('List', { service: 'own' });
        expect(listed.instances).toMatchObject([{ id: `i${i}`, weight: i }]);
        await api.send('DELETE', `${instances}/i${i}`);
        expect((await api.get(instances)).body.instances).toEqual([]);
      }
    });

    it('shows the release that it has acknowledged', async () => {
      const application = '/v1/config/namespaces/own/applications/app';
      const config = stage.grpc(grpcAddress, 'corral/config/v1/config.proto', 'corral.config.v1.Config');
      const shown = async (): Promise<unknown[]> => {
        const effective = await api.get(`${application}/effective`);
        const message = await config.call('Get', { namespace: 'own', application: 'app' });
        return [effective.body.values as unknown, JSON.parse(message.valuesJson as string) as unknown];
      };
      for (let i = 1; i <= 20; i += 1) {
        const changes = [{ name: 'main', format: 'yaml', content: `round: ${i}` }];
        expect((await api.send('POST', `${application}/releases`, { changes })).status).toBe(201);
        expect(await shown()).toEqual([{ round: i }, { round: i }]);
      }
      await api.send('POST', `${application}/releases/3/rollback`, {});
      expect(await shown()).toEqual([{ round: 3 }, { round: 3 }]);
      config.close();
    });

    it('knows at once what another platform has acknowledged, when it is asked to change it', async () => {
      for (let i = 1; i <= 20; i += 1) {
        await register(api, 'shared', `i${i}`);
        expect((await other.send('PUT', `${SERVICES}/shared/instances/i${i}/heartbeat`)).status).toBe(200);
        await api.send('DELETE', `${SERVICES}/shared/instances/i${i}`);
        expect((await other.send('PATCH', `${SERVICES}/shared/instances/i${i}`, { weight: 2 })).status).toBe(404);
        expect((await other.send('PUT', `${SERVICES}/shared/instances/i${i}/heartbeat`)).status).toBe(404);
      }
    });
  });

  describe('a service that crashed', () => {
    it('registers again under its id, at any platform; heartbeats of either kind renew the new lease alone', async () => {
      const instance = `${SERVICES}/crashed/instances/a`;
      const old = (await register(api, 'crashed', 'a')).body.lease.leaseId as string;
      const again = await register(other, 'crashed', 'a', { port: 81 });
      expect(again).toMatchObject({ status: 201, body: { instance: { port: 81 } } });
      const { leaseId } = again.body.lease;
      // Heartbeats are answered from memory, which follows the writes of another platform with a delay.
      await stage.until(
        'the first platform shows the new registration',
        () => api.get(instance),
        ({ body }) => body.port === 81,
      );
      for (const from of [api, other]) {
        expect((await from.send('PUT', `${instance}/heartbeat`)).body.lease.leaseId).toBe(leaseId);
        expect((await from.send('PUT', `${instance}/heartbeat?leaseId=${leaseId}`)).status).toBe(200);
        expect((await from.send('PUT', `${instance}/heartbeat?leaseId=${old}`)).status).toBe(409);
        expect((await from.send('PATCH', `${instance}?leaseId=${old}`, { weight: 9 })).status).toBe(409);
        expect((await from.send('DELETE', `${instance}?leaseId=${old}`)).status).toBe(409);
        expect((await from.get(instance)).body).toMatchObject({ port: 81, weight: 1 });
      }
    });

    it('is told when another live process has its id, and does not replace it again', async () => {
      const instance = { service: 'fought', id: 'a', address: '127.0.0.1' };
      const [first, second] = [grpc.duplex('Register'), grpc.duplex('Register')];
      first.write({ instance, ttlMs: 10_000 });
      const { leaseId } = await first.next();
      second.write({ instance: { ...instance, address: '127.0.0.2' }, ttlMs: 10_000 });
      expect(await second.next()).toMatchObject({ instance: { address: '127.0.0.2' } });
      expect(await first.failure()).toMatchObject({ code: 10, details: expect.stringContaining('127.0.0.2') });
      const third = grpc.duplex('Register');
      third.write({ instance, ttlMs: 10_000, leaseId });
      expect(await third.failure()).toMatchObject({ code: 10 });
      second.end();
    });
  });

  describe('a host that vanishes without closing its connections', () => {
    it('is no longer listed after the time of its lease', async () => {
      const host = stage.cluster.host();
      const behind = stage.grpc(grpcAddress, ...REGISTRY, undefined, host);
      const stream = behind.duplex('Register');
      stream.write({ instance: { service: 'vanished', id: 'a', address: '127.0.0.1' }, ttlMs: 5_000 });
      await stream.next();
      stage.cluster.cutOff(host);
      await stage.until(
        'it is gone',
        () => api.get(`${SERVICES}/vanished/instances`),
        ({ body }) => body.instances.length === 0,
      );
      // The platform has not even noticed that the connection is dead.
      expect((await api.get('/metrics')).body).toMatch(/corral_platform_streams_open 1/);
      behind.close();
    });
  });
});
