import { publish } from '@corral/live-config';
import { CorralProvider } from '@corral/openfeature';
import { afterEach, describe, expect, it } from '@jest/globals';
import { OpenFeature, ProviderEvents } from '@openfeature/server-sdk';
import { z } from 'zod';
import { start, two } from './replicas.js';

const definition = { state: 'ENABLED', variants: { on: true, off: false }, defaultVariant: 'on' };
const faulty = { ...definition, targeting: { equals: [1, 1] } };

describe('feature flags', () => {
  afterEach(() => OpenFeature.clearProviders());

  async function follow(way: 'session' | 'urls', flags: object) {
    const release = async (values: object) => {
      await two.stage.wait(publish(two.stage.cluster.client(), 'shop/checkout', values as never, { force: true }));
      await two.stage.sleep(2000);
    };
    await release({ flags });
    const { corral } = await start(way, 'a');
    // The schema leaves the flags out of `config.current`.
    const config = await two.stage.wait(corral.config('shop/checkout', { schema: z.object({}) }));
    await OpenFeature.setProviderAndWait(new CorralProvider(config));
    const isOn = (name: string) => OpenFeature.getClient().getBooleanValue(name, false);
    return { config, isOn, release };
  }

  it.each(['session', 'urls'] as const)('follow good releases, and reject a faulty one, with %s', async (way) => {
    const { config, isOn, release } = await follow(way, { dark: true, cart: false });
    const changes: unknown[] = [];
    OpenFeature.getClient().addHandler(ProviderEvents.ConfigurationChanged, (event) =>
      changes.push(event?.flagsChanged),
    );
    await release({ flags: { dark: true, cart: definition } });
    await release({ flags: { dark: true, cart: definition }, other: 1 });
    await release({ flags: { dark: false, cart: faulty } });
    expect([await isOn('dark'), await isOn('cart'), changes]).toEqual([true, true, [['cart']]]);
    expect(config.source!().lastFailure?.error).toBe('flags.cart: targeting has the unknown operator "equals"');
  });

  it('let a repair through while a flag is still faulty from before the start', async () => {
    const { isOn, release } = await follow('urls', { dark: false, cart: faulty });
    await release({ flags: { dark: true, cart: faulty } });
    expect([await isOn('dark'), await isOn('cart')]).toEqual([true, false]);
  });
});
