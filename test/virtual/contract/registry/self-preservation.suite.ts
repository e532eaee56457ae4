import { Registry } from '@corral/registry';
import { describe, expect, it } from '@jest/globals';
import { createServer } from 'node:http';
import { TwoPlatforms } from '../support/two-platforms.js';

describe('self-preservation', () => {
  const two = new TwoPlatforms({
    CORRAL_PLATFORM_REGISTRY_SELF_PRESERVATION_INTERVAL_MS: '2000',
    CORRAL_PLATFORM_REGISTRY_SELF_PRESERVATION_TIMEOUT_MS: '500',
  });

  it('keeps a vanished instance that answers, and drops those whose probes time out', async () => {
    const { cluster } = two.stage;
    const hosts = [cluster.host(), cluster.host(), cluster.host(), cluster.host()];
    for (const [index, host] of hosts.entries()) {
      const answerMs = index === 0 ? 400 : 600;
      const server = createServer((_request, response) => cluster.clock.setTimeout(() => response.end(), answerMs));
      const instance = {
        service: 'shop-web',
        id: `i${index}`,
        address: '127.0.0.1',
        port: await two.stage.serve(server),
      };
      await new Registry(cluster.client({}, host)).register({ ...instance, check: { kind: 'http' } });
    }
    const listed = async () => {
      const { body } = await two.apis[0].get('/v1/registry/services/shop-web/instances');
      return (body.instances as { id: string }[]).map(({ id }) => id).sort();
    };
    expect(await listed()).toHaveLength(4);
    for (const host of hosts) cluster.crash(host);
    await two.stage.sleep(11_000);
    expect(await two.stage.client.getOrUndefined('/services/shop-web/i1')).toBeUndefined();
    expect(await listed()).toHaveLength(4);
    await two.stage.sleep(20_000);
    expect(await listed()).toEqual(['i0']);
  });

  it('is not ended by a platform that has just started, and still waits for the next sessions', async () => {
    const { cluster } = two.stage;
    const client = cluster.client({ sessionTimeoutMs: 40_000 });
    const registry = new Registry(client);
    for (let index = 0; index < 8; index += 1) {
      const port = await two.stage.serve(createServer((_request, response) => response.end()));
      const instance = { service: 'shop-web', id: `i${index}`, address: '127.0.0.1', port };
      await two.stage.wait(registry.register({ ...instance, check: { kind: 'http' } }));
    }
    const view = new Registry(cluster.client()).view('shop-web');
    await two.stage.sleep(20_000);
    await two.stage.wait(two.platforms[1].restart());
    await two.stage.sleep(3000);
    const removed: unknown[] = [];
    view.onChange((change) => removed.push(...change.removed));
    await two.stage.wait(client.close());
    await two.stage.sleep(5000);
    expect([view.instances.length, removed]).toEqual([8, []]);
  });
});
