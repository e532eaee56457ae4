/** A rotation as the manual describes it, in which the token `colleague` replaces the token `team`. */
import { describe, expect, it } from '@jest/globals';
import { TwoPlatforms } from '../support/two-platforms.js';

const WEB = '/v1/registry/services/shop-web/instances';
const SPEC = { id: 'a', address: '127.0.2.1', port: 8080 };
/** A third of this time is far more than the 25 s in which a revoked token's leases end. */
const TTL_MS = 300_000;

describe('an instance whose token is rotated', () => {
  const two = new TwoPlatforms();
  const listed = async (at: 0 | 1 = 0) => (await two.as('root', at).get(WEB)).body.instances as unknown[];
  const register = async () =>
    (await two.apis[0].send('POST', WEB, { ...SPEC, ttlMs: TTL_MS })).body.lease as {
      heartbeatEveryMs: number;
      leaseId: string;
    };
  const beat = async () => (await two.as('colleague', 1).send('PUT', `${WEB}/a/heartbeat`)).status;
  const beatInBatch = () =>
    two.as('colleague', 1).send('POST', '/v1/registry/heartbeats', { heartbeats: [{ service: 'shop-web', id: 'a' }] });
  const revoke = async (name: string) => {
    two.tokens.revoke(name);
    await two.stage.sleep(2000);
  };

  it('keeps a long lease if it renews at the recommended interval', async () => {
    const { heartbeatEveryMs } = await register();
    expect(await beat()).toBe(200);
    two.tokens.revoke('team');
    for (let count = 0; count < 4; count += 1) {
      await two.stage.sleep(heartbeatEveryMs);
      expect(await beat()).toBe(200);
    }
  });

  it.each([
    ['alone', beat],
    ['in a batch', beatInBatch],
  ])('needs only one heartbeat %s, although its platform stops and another token is revoked', async (_how, send) => {
    two.tokens.add({ name: 'intern', grants: [{ role: 'reader', locks: 'shop-' }] });
    await register();
    await revoke('team');
    await send();
    await two.stage.sleep(20_000);
    await two.stage.wait(two.platforms[1].stop());
    await revoke('intern');
    await two.stage.sleep(60_000);
    expect(await listed()).toHaveLength(1);
  });

  it('can be changed and replaced with the new token, but only after the revocation', async () => {
    const colleague = two.as('colleague', 1);
    await register();
    expect(await beat()).toBe(200);
    expect((await colleague.send('PATCH', `${WEB}/a`, { zone: 'eu' })).status).toBe(403);
    expect((await colleague.send('POST', WEB, SPEC)).status).toBe(409);
    await revoke('team');
    expect((await colleague.send('PATCH', `${WEB}/a`, { zone: 'eu' })).status).toBe(200);
    expect((await colleague.send('POST', WEB, SPEC)).status).toBe(201);
  });

  it('sets its status with the new token before the revocation', async () => {
    await register();
    expect((await two.as('colleague', 1).send('PATCH', `${WEB}/a`, { status: 'DOWN' })).status).toBe(200);
    expect((await two.as('root', 1).get(`${WEB}/a`)).body).toMatchObject({ status: 'DOWN' });
  });

  it('reports the activity of its drain with the new token before the revocation', async () => {
    await register();
    const report = await two.as('colleague', 1).send('PATCH', `${WEB}/a`, { drain: { activity: 'idle' } });
    expect(report.status).toBe(200);
    expect(await listed(1)).toMatchObject([{ drain: { activity: 'idle' } }]);
  });

  it.each([
    ['an admin has changed it', 'root', { zone: 'eu' }],
    ['another writer has changed it', 'operator', { zone: 'eu' }],
    ['its weight was changed', 'colleague', { weight: 5 }],
  ])('passes to the new token although %s before the first heartbeat', async (_what, token, patch) => {
    two.tokens.add({ name: 'operator', grants: [{ role: 'writer', services: 'shop-' }] });
    await register();
    await revoke('team');
    expect((await two.as(token, 1).send('PATCH', `${WEB}/a`, patch)).status).toBe(200);
    await beat();
    await two.stage.sleep(1000);
    expect((await two.as('operator', 1).send('POST', WEB, SPEC)).status).toBe(409);
    expect((await two.as('colleague', 1).send('POST', WEB, SPEC)).status).toBe(201);
  });

  describe.each([0, 1] as const)('at platform %i', (at) => {
    it.each([
      ['changes its weight', 'colleague', 'PATCH', 'a', { weight: 0 }],
      ['changes its zone as a writer', 'colleague', 'PATCH', 'a', { zone: 'eu' }],
      ['changes its zone as an admin', 'root', 'PATCH', 'a', { zone: 'eu' }],
      ['drains it', 'colleague', 'POST', 'a/drain', { graceMs: 200_000 }],
    ])('ends early although an operator %s', async (_what, token, method, path, body) => {
      await register();
      await revoke('team');
      expect((await two.as(token, at).send(method, `${WEB}/${path}`, body)).status).toBe(200);
      await two.stage.sleep(20_000);
      expect(await listed()).toHaveLength(1);
      await two.stage.sleep(7000);
      expect(await listed()).toEqual([]);
    });

    it('gets its TTL again from the change of an operator, while no token is revoked', async () => {
      await register();
      await two.stage.sleep(TTL_MS - 10_000);
      expect((await two.as('colleague', at).send('PATCH', `${WEB}/a`, { weight: 5 })).status).toBe(200);
      await two.stage.sleep(TTL_MS - 10_000);
      expect(await listed()).toHaveLength(1);
      await two.stage.sleep(15_000);
      expect(await listed()).toEqual([]);
    });
  });

  describe('at a platform that has started after the revocation', () => {
    const restartAll = async () => {
      const environment = { CORRAL_PLATFORM_AUTH_TOKEN_FILE: two.tokens.path };
      for (const platform of two.platforms) await two.stage.wait(platform.stop());
      two.tokens.revoke('team');
      return two.stage.cluster.startPlatform({ environment });
    };

    it('can be changed and replaced with the new token, and then belongs to it', async () => {
      two.tokens.add({ name: 'operator', grants: [{ role: 'writer', services: 'shop-' }] });
      await register();
      const { url } = await restartAll();
      const [colleague, operator] = [two.stage.http(url, 'colleague'), two.stage.http(url, 'operator')];
      expect((await colleague.send('PATCH', `${WEB}/a`, { zone: 'eu' })).status).toBe(200);
      expect((await colleague.send('POST', WEB, SPEC)).status).toBe(201);
      expect((await operator.send('PATCH', `${WEB}/a`, { zone: 'us' })).status).toBe(403);
      expect((await operator.send('POST', WEB, SPEC)).status).toBe(409);
    });

    it('resumes its gRPC stream with the new token, and then belongs to it', async () => {
      two.tokens.add({ name: 'operator', grants: [{ role: 'writer', services: 'shop-' }] });
      const { leaseId } = await register();
      const { grpcAddress, url } = await restartAll();
      const proto = 'corral/registry/v1/registry.proto';
      const client = two.stage.grpc(grpcAddress, proto, 'corral.registry.v1.Registry', 'colleague');
      const stream = client.duplex('Register');
      stream.write({ instance: { ...SPEC, service: 'shop-web' }, leaseId });
      expect(await stream.next()).toMatchObject({ leaseId });
      expect((await two.stage.http(url, 'operator').send('PATCH', `${WEB}/a`, { zone: 'us' })).status).toBe(403);
      client.close();
    });
  });

  it('ends early if the new token is revoked too', async () => {
    await register();
    await revoke('team');
    await beat();
    await two.stage.sleep(30_000);
    await revoke('colleague');
    await two.stage.sleep(27_000);
    expect(await listed()).toEqual([]);
  });

  it.each([
    ['the new token after the revocation', 'colleague', true],
    ['the new token before the revocation', 'colleague', false],
    ['the token of an admin before the revocation', 'root', false],
  ])('resumes its gRPC stream with %s', async (_when, newToken, isRevokedFirst) => {
    two.tokens.add({ name: 'operator', grants: [{ role: 'writer', services: 'shop-' }] });
    const connect = (token: string) =>
      two.stage.grpc(
        two.platforms[1].grpcAddress,
        'corral/registry/v1/registry.proto',
        'corral.registry.v1.Registry',
        token,
      );
    const [before, after] = [connect('team'), connect(newToken)];
    const instance = { ...SPEC, service: 'shop-web', tags: ['v1'], metadata: { team: 'shop', tier: 'web' } };
    const first = before.duplex('Register');
    first.write({ instance, ttlMs: TTL_MS });
    const { leaseId } = await first.next();
    if (isRevokedFirst) await revoke('team');
    const second = after.duplex('Register');
    second.write({ instance, leaseId });
    expect(await second.next()).toMatchObject({ leaseId });
    if (!isRevokedFirst) await revoke('team');
    await two.stage.sleep(60_000);
    expect(await listed()).toMatchObject([{ lease: { leaseId } }]);
    expect((await two.as('operator', 1).send('PATCH', `${WEB}/a`, { zone: 'us' })).status).toBe(403);
    for (const each of [before, after]) each.close();
  });

  it('is not renewed by a resume that is refused', async () => {
    const { leaseId } = await register();
    await two.stage.sleep(TTL_MS - 10_000);
    const proto = 'corral/registry/v1/registry.proto';
    const client = two.stage.grpc(two.platforms[1].grpcAddress, proto, 'corral.registry.v1.Registry', 'colleague');
    const stream = client.duplex('Register');
    stream.write({ instance: { ...SPEC, service: 'shop-web', address: '127.0.2.2' }, leaseId });
    await expect(stream.next()).rejects.toThrow('another token has registered the instance');
    await two.stage.sleep(15_000);
    expect(await listed()).toEqual([]);
    client.close();
  });

  it.each([
    ['when it resumes', false],
    ['later', true],
  ])('cannot be moved by the gRPC stream of another writer %s', async (_when, isResumedFirst) => {
    const { leaseId } = await register();
    const proto = 'corral/registry/v1/registry.proto';
    const client = two.stage.grpc(two.platforms[1].grpcAddress, proto, 'corral.registry.v1.Registry', 'colleague');
    const instance = { ...SPEC, service: 'shop-web' };
    const stream = client.duplex('Register');
    if (isResumedFirst) {
      stream.write({ instance, leaseId });
      await stream.next();
      stream.write({ instance: { ...instance, weight: 5, status: 'DRAINING' } });
      expect(await stream.next()).toMatchObject({ instance: { weight: 5, status: 'DRAINING' } });
    }
    stream.write({ instance: { ...instance, address: '127.0.2.2' }, leaseId });
    await expect(stream.next()).rejects.toThrow('another token has registered the instance');
    expect(await listed(1)).toMatchObject([{ address: SPEC.address, lease: { leaseId } }]);
    client.close();
  });
});
