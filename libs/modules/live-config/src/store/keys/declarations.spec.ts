import { TestEnsemble } from '@corral/client/testing';
import type { HostClock } from '@corral/timing';
import { expect, it } from '@jest/globals';
import { scopePaths } from '../../records/paths.js';
import { renewDeclaration } from '../../subscription/reporting/declaration-renewal.js';
import { boundDeclaration } from '../../values/keys/declaration.js';
import { DeclaredKeys } from '../../values/keys/declared-keys.js';
import { findNearMisses } from '../../values/keys/near-misses.js';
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
  expect([declared.isUnread(name), ...findNearMisses([name], names)]).toEqual([true, meant]);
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
  // The age of a declaration counts from its last use, which that pruning has recorded.
  expect((await client.exists(`${paths.declarations}/${used}`))?.version).toBe(1);
  servers.stopAutomatic();
});

it('declares again after a pause or an outage, and otherwise once an hour', () => {
  let nowMs = 0;
  let isCutOff = false;
  let count = 0;
  let tick = (): void => undefined;
  const every = (_ms: number, run: () => void) => ((tick = run), () => undefined);
  const clock = { wallClockMs: () => nowMs, background: { every } } as unknown as HostClock;
  renewDeclaration(
    clock,
    () => isCutOff,
    () => (count += 1),
    new AbortController().signal,
  );
  const countAfter = (...stepsMs: number[]): number => {
    for (const stepMs of stepsMs) {
      nowMs += stepMs;
      tick();
    }
    return count;
  };
  expect([countAfter(5000, 5000), countAfter(60_000, 5000)]).toEqual([0, 1]);
  isCutOff = true;
  expect(countAfter(5000, 5000)).toBe(1);
  isCutOff = false;
  expect([countAfter(5000), countAfter(...Array<number>(720).fill(5000))]).toEqual([2, 3]);
});
