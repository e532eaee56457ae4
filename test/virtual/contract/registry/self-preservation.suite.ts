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
});
