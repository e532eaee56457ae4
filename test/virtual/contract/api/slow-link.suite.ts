/** Behind one URL, a path that becomes slow looks like a platform that hangs, and neither may cost a lease. */
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { remoteApi } from '@corral/api';
import { Duplex } from 'node:stream';
import { ApiStage } from './api-stage.js';

describe('the link behind a load balancer', () => {
  let stage: ApiStage;
  beforeEach(async () => void (stage = await new ApiStage().start()));
  afterEach(() => stage.stop());

  /** The balancer drops what it still holds when a client hangs up. A new connection takes one round trip more, as with TLS. */
  async function startProcess() {
    const { caller, network } = stage.cluster;
    const balancer = { requestMs: 0, answerMs: 0, connectionCount: 0, choose: () => 0 };
    const createConnection = () => {
      balancer.connectionCount += 1;
      const { hostname, port } = new URL(stage.platforms[balancer.choose()]!.url);
      const upstream = network.connect(caller, { address: hostname, port: Number(port) });
      const openAtMs = caller.clock.nowMs() + balancer.requestMs + balancer.answerMs;
      const later = (ms: number, pass: () => unknown) => caller.clock.after(ms, () => socket.destroyed || pass());
      const socket: Duplex = new Duplex({
        read: () => undefined,
        write: (chunk, _encoding, done) => {
          later(Math.max(0, openAtMs - caller.clock.nowMs()) + balancer.requestMs, () => upstream.write(chunk));
          done();
        },
      });
      upstream.on('data', (chunk) => later(balancer.answerMs, () => socket.push(chunk)));
      upstream.on('error', (error) => socket.destroy(error)).on('close', () => socket.destroy());
      return socket.on('close', () => upstream.destroy());
    };
    const client = stage.platformClient({ urls: [stage.platforms[0]!.url], token: 'team', createConnection });
    const api = remoteApi(client, caller);
    await stage.wait(api.registry.register({ service: 'shop-cart', id: 'a', address: '127.0.9.1' }));
    await stage.sleep(42_000);
    return { balancer, close: () => stage.wait(api.close().finally(() => client.close())) };
  }

  /** An instance whose lease has ended registers again, with a later time. */
  const listedLease = async () => {
    const { body } = await stage.http(stage.platforms[1]!.url, 'team').get('/v1/registry/services/shop-cart/instances');
    return (body.instances as { registeredAtMs: number }[]).map(({ registeredAtMs }) => registeredAtMs);
  };

  it.each([
    { requestMs: 0, answerMs: 4000 },
    { requestMs: 4000, answerMs: 0 },
    { requestMs: 3000, answerMs: 3000 },
  ])('keeps its lease through the sudden delay %j, and through a hang after that', async (delay) => {
    const { balancer, close } = await startProcess();
    const lease = await listedLease();
    expect(lease).toEqual([expect.any(Number)]);
    Object.assign(balancer, delay, { connectionCount: 0 });
    await stage.sleep(120_000);
    expect(await listedLease()).toEqual(lease);
    expect(balancer.connectionCount).toBeLessThanOrEqual(3);

    Object.assign(balancer, { requestMs: 0, answerMs: 0, connectionCount: 0 });
    await stage.sleep(20_000);
    balancer.choose = () => (balancer.connectionCount > 3 ? 1 : 0);
    stage.platforms[0]!.simulated.freeze();
    await stage.sleep(60_000);
    expect(await listedLease()).toEqual(lease);
    stage.platforms[0]!.simulated.resume();
    await close();
  });
});
