import { RegistryStage } from '@corral/registry/testing';
import { describe, expect, it } from '@jest/globals';

async function registryOfTwo() {
  const stage = new RegistryStage();
  const { registry } = await stage.actor();
  for (const id of ['a', 'b']) {
    await stage.result(registry.register({ service: 'web', id, address: '127.0.0.1', port: 80 }));
  }
  await stage.result(registry.pool('web').ready());
  return registry;
}

describe('a service that opens a pool for each request', () => {
  it('takes turns among the instances', async () => {
    const registry = await registryOfTwo();
    const picked = Array.from({ length: 4 }, () => registry.pool('web').pick().instance.id);
    expect(picked).toEqual([picked[0], picked[1], picked[0], picked[1]]);
    expect(new Set(picked)).toEqual(new Set(['a', 'b']));
  });

  it('leaves out an instance that failed its earlier requests', async () => {
    const registry = await registryOfTwo();
    const options = { ejection: { consecutiveFailures: 1 } };
    const failing = registry.pool('web', options).pick();
    failing.done('failure');
    for (let i = 0; i < 3; i += 1) {
      expect(registry.pool('web', options).pick().instance.id).not.toBe(failing.instance.id);
    }
  });

  it('has other turns for another strategy', async () => {
    const registry = await registryOfTwo();
    const byKey = (): string => registry.pool('web', { strategy: { kind: 'sticky' } }).pick({ key: 'ada' }).instance.id;
    const first = byKey();
    registry.pool('web').pick();
    expect([byKey(), byKey()]).toEqual([first, first]);
  });
});
