import { TestEnsemble } from '@corral/client/testing';
import { expect, it } from '@jest/globals';
import { scopePaths } from '../../records/paths.js';
import { boundDeclaration } from '../../values/keys/declaration.js';
import { DeclaredKeys } from '../../values/keys/declared-keys.js';
import { pruneDeclarations, storeDeclaration } from '../../znodes/declaration-store.js';

const names = ['limits.amountMax', 'db.host', 'tierA', 'discount.percent', 'eu.url', 'routes'];
const declared = new DeclaredKeys([{ keys: names.map((name) => ({ name })) }], false);

it.each([
  ['limits.amontMax', 'limits.amountMax'],
  ['limits.amount_max', 'limits.amountMax'],
  ['limit.amountMax', 'limits.amountMax'],
  ['DISCOUNT_PERCENT', 'discount.percent'],
  ['discount.precent', 'discount.percent'],
  ['limits.amountMin', undefined],
  ['db.host2', undefined],
  ['db.port', undefined],
  ['cache.host', undefined],
  ['tierB', undefined],
  ['us.url', undefined],
])('takes %s for %s', (name, meant) => {
  expect([declared.isUnread(name), declared.meantBy(name)]).toEqual([true, meant]);
});

it.each(['routes[0].url', 'routes.a.b', 'limits', 'flags.dark'])('counts %s as read', (name) => {
  expect(declared.isUnread(name)).toBe(false);
});

it('makes a declaration partial that is too large or malformed', () => {
  const many = Array.from({ length: 20_000 }, (_, i) => ({ name: `key${i}`, description: 'x'.repeat(1000) }));
  const bounded = boundDeclaration({ keys: many });
  expect([bounded.isPartial, JSON.stringify(bounded).length < 140_000]).toEqual([true, true]);
  expect(boundDeclaration({ keys: [{ name: 'a', type: 'x', choices: [1] }, 7] })).toEqual({
    keys: [{ name: 'a' }],
    isPartial: true,
  });
  expect(boundDeclaration('text')).toEqual({ keys: [], isPartial: true });
});

it('keeps the declarations that subscribers name, and ten others for 30 days', async () => {
  const servers = new TestEnsemble();
  servers.automatic();
  const client = servers.client().start();
  const paths = scopePaths('/config', { namespace: 'shop', application: 'cart' });
  const used = await storeDeclaration(client, paths, { keys: [{ name: 'used' }] });
  const record = JSON.stringify({ details: { abilities: { declaration: used } } });
  await client.create(`${paths.acks}/:a`, record, { createParents: true });
  for (let i = 0; i < 30; i += 1) await storeDeclaration(client, paths, { keys: [{ name: `key${i}` }] });
  const kept = await client.children(paths.declarations);
  expect([kept.length <= 11, kept.includes(used)]).toEqual([true, true]);
  await pruneDeclarations(client, paths, Date.now() + 31 * 86_400_000);
  expect(await client.children(paths.declarations)).toEqual([used]);
  servers.stopAutomatic();
});
