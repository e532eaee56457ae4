import { describe, expect, it } from '@jest/globals';
import { askDns } from '../support/ask-dns.js';
import { TwoPlatforms } from '../support/two-platforms.js';

describe('an instance whose address is a name of Corral', () => {
  const two = new TwoPlatforms({ CORRAL_PLATFORM_DNS_ENABLED: 'true' });

  it('is answered with the whole chain, whose last name decides the response code', async () => {
    const addresses = {
      'shop-a': 'shop-b.service.corral',
      'shop-b': 'shop-c.service.corral.',
      'shop-c': '127.0.0.3',
      'shop-dangling': 'shop-none.service.corral',
      'shop-loop': 'shop-loop.service.corral',
    };
    for (const [service, address] of Object.entries(addresses)) {
      await two.apis[0].send('PUT', `/v1/registry/services/${service}/static-instances/1`, { address, port: 80 });
    }
    await two.stage.sleep(100);
    const ask = (service: string, type: 'A' | 'AAAA' = 'A') =>
      askDns(two.platforms[1], `${service}.service.corral`, type);
    const chain = [
      'shop-a.service.corral CNAME shop-b.service.corral',
      'shop-b.service.corral CNAME shop-c.service.corral',
    ];

    expect(await ask('shop-a')).toEqual({
      rcode: 'NOERROR',
      answers: [...chain, 'shop-c.service.corral A 127.0.0.3'],
      hasAuthority: false,
    });
    expect(await ask('shop-a', 'AAAA')).toEqual({ rcode: 'NOERROR', answers: chain, hasAuthority: true });
    expect(await ask('shop-dangling')).toEqual({
      rcode: 'NXDOMAIN',
      answers: ['shop-dangling.service.corral CNAME shop-none.service.corral'],
      hasAuthority: true,
    });
    expect(await ask('shop-loop')).toMatchObject({ rcode: 'SERVFAIL', answers: [] });
  });
});
