import { describeScope } from '@corral/live-config/internal';
import { expect, it } from '@jest/globals';
import { baseOfKeys, mayHoldPrefix, placeOfKey, scopeOfKey } from './key-place.js';

const SCOPES = {
  foo: 'consul/root-keys',
  '_odd/shop/a': 'consul/root-keys',
  'billing/': 'billing/consul-keys',
  'billing/rate': 'billing/consul-keys',
  'billing/_odd/a': 'billing/consul-keys',
  'billing/consul-keys/a': 'billing/consul-keys',
  'consul/root-keys/a': 'consul/consul-keys',
  'config/application,eu/a': 'config',
  'config/application.yml': 'config',
  'config/shop,no profile/a': 'config/shop',
  'config/shop.yml.bak': 'config/shop',
  'config/shop.v2/a': 'config/shop.v2',
};

it.each(Object.entries(SCOPES))('%s is stored in %s, where each of its prefixes looks for it', (key, name) => {
  const scope = scopeOfKey(key);
  expect([describeScope(scope), key.startsWith(baseOfKeys(scope))]).toEqual([name, true]);
  const prefixes = Array.from({ length: key.length + 1 }, (_, length) => key.slice(0, length));
  expect(prefixes.filter((prefix) => !mayHoldPrefix(scope, prefix))).toEqual([]);
});

it('a key stands for a property or a file of its profile, and a folder for neither', () => {
  expect(placeOfKey('config/shop,eu/db/host')).toMatchObject({ profile: 'eu', property: 'db.host' });
  expect(placeOfKey('config/shop,eu.yaml')).toMatchObject({ profile: 'eu', file: 'yaml' });
  expect(placeOfKey('config/shop/db/')).toEqual({ scope: { namespace: 'config', application: 'shop' } });
});
