import { describe, expect, it } from '@jest/globals';
import { addReport, type FlagUseRecord, revisionOf, summarizeUse } from '../../records/flag-use.js';
import { scopePaths } from '../../records/paths.js';
import { client, stage, store } from '../../store-stage.fake.js';
import type { DocumentWrite } from '../../values/documents.js';
import { KeyRing } from '../../values/encryption/key-ring.js';
import { type FlagRule, type FlagStep, MISSING_VARIANT } from '../../values/flags/types.js';
import { storeFlagCounts } from '../../znodes/flag-use-store.js';

const DAY_MS = 86_400_000;
const ACME: FlagRule = { attribute: 'tenant', operator: 'is', value: 'acme' };
const WRITTEN = `flags:
  # Owned by the checkout team.
  cart:
    state: ENABLED
    variants: { 'on': true, 'off': false }
    defaultVariant: 'off'
    description: The new cart
    targeting:
      if:
        - '==': [{ var: tenant }, acme]
        - 'on'
        - fractional: [['on', 10], ['off', 90]]
`;

const write = (scope: string, content: string, more: Partial<DocumentWrite> = {}) =>
  stage.run(store.publish({ scope, changes: [{ name: 'main', format: 'yaml', content, ...more }] }));
const requestOf = (flag: FlagStep, name = 'cart') => ({
  scope: 'shop/web',
  changes: [],
  edits: [{ name: `flags.${name}`, flag }],
});
const step = (flag: FlagStep, name?: string) => stage.run(store.publish(requestOf(flag, name)));
const summaries = async (scope = 'shop/web', profiles: string[] = []) =>
  (await stage.run(store.keys.list(scope, { profiles }))).flags?.map(({ summary }) => summary);

describe('a step', () => {
  it('changes only its part of a flag, and is described in the plan and in the history', async () => {
    await write('shop/web', WRITTEN);
    const [{ flags, values }] = (await stage.run(store.planRelease(requestOf({ isOn: false })))).documents as [never];
    const after = 'off (when on: tenant acme, and 10 % of the others)';
    const paths = (values as { path: string }[]).map(({ path }) => path);
    expect(flags).toEqual([{ name: 'cart', before: 'on for tenant acme, and 10 % of the others', after, paths }]);
    await step({ isOn: false });
    expect((await stage.run(store.diff('shop/web', 1, 2))).documents[0]!.flags).toMatchObject([{ after }]);
    expect((await step({ share: 25 })).release.comment).toBe('flags.cart: set the share to 25 %');
    expect(await summaries()).toEqual(['off (when on: tenant acme, and 25 % of the others)']);
    expect((await step({ isOn: false })).isUnchanged).toBe(true);
    const { content } = await stage.run(store.getDocument('shop/web', { name: 'main' }));
    expect(content).toContain('# Owned by the checkout team.');
    expect(content).toContain('description: The new cart');
  });

  it.each([
    ['yaml', 'reset-password', 'flags: { reset-password: false }'],
    ['json', 'reset-password', '{ "flags.reset-password": false }'],
    ['properties', 'cart', 'flags.cart=off\nother=1'],
  ] as const)('turns a plain flag in %s into a definition', async (format, name, content) => {
    const keys = KeyRing.parse(`k:${Buffer.alloc(32, 7).toString('base64')}`);
    const withKeys = stage.store(client, { keys });
    await write('shop/web', content, { format });
    for (const [flag, summary] of [
      [{ share: 5 }, 'off (when on: 5 % of the users)'],
      [{ isOn: true }, 'on for 5 % of the users'],
      [{ add: [ACME] }, 'on for tenant acme, and 5 % of the others'],
      [{ remove: [ACME], share: 100 }, 'on for everyone'],
      [{ isOn: false }, 'off'],
    ] as const) {
      await stage.run(withKeys.publish(requestOf(flag, name)));
      expect(await summaries()).toEqual([summary]);
    }
  });

  it('overrides an inherited flag for one application, and says so', async () => {
    await write('shop', WRITTEN);
    expect((await step({ remove: [ACME] })).warnings?.join()).toContain('overrides the inherited flag');
    expect(await summaries()).toEqual(['on for 10 % of the users']);
    expect(await summaries('shop')).toEqual(['on for tenant acme, and 10 % of the others']);
  });

  it('is refused for a mistyped name, and where a running profile would keep the feature', async () => {
    await write('shop/web', WRITTEN);
    await expect(step({ isOn: false }, 'carts')).rejects.toThrow('is not defined');
    await expect(step({ isNew: true })).rejects.toThrow('exists already');
    await write('shop/web', 'flags: { cart: true }', { profile: 'eu' });
    await stage.run(client.create('/corral/config/shop/web/acks/eu:a', '{}'));
    await expect(step({ isOn: false })).rejects.toThrow('switch it off in that profile first');
  });
});

describe('the use of flags', () => {
  it('keeps a flag in the defaults, unless the application has its own', async () => {
    await write('shop', 'flags: { cart: true, unused: true }');
    await write('shop/web', 'n: 1');
    const paths = scopePaths('/corral/config', { namespace: 'shop', application: 'web' });
    const nowMs = client.lifetime.host.clock.wallClockMs();
    await stage.run(
      storeFlagCounts(client, paths, [{ name: 'cart', revision: 'true', variants: { on: 1 } }], { nowMs }),
    );
    await write('shop', 'flags: { cart: true }');
    await expect(write('shop', 'm: 1')).rejects.toThrow('flags.cart would be removed');
    await expect(write('shop/web', "flags: { cart: '{corral:remove}' }")).rejects.toThrow(
      'flags.cart would be removed',
    );
    await write('shop/web', 'flags: { cart: false }');
    await write('shop', 'm: 1');
    const errorsOf = async (content: string, force = false) => {
      const scopes = [{ application: 'web', documents: [{ name: 'main', format: 'yaml' as const, content }] }];
      return (await stage.run(store.plan({ namespace: 'shop', scopes, force }))).scopes.flatMap(({ errors }) => errors);
    };
    const changes = [{ name: 'main', format: 'yaml' as const, content: 'flags: { cart: false }' }];
    await stage.run(store.publish({ scope: 'shop/web', changes, source: { plan: 'first' } }));
    expect(await errorsOf('n: 2')).toEqual([expect.stringContaining('flags.cart would be removed')]);
    expect(await errorsOf('n: 2', true)).toEqual([]);
    expect(await errorsOf('flags: { cart: true }')).toEqual([]);
  });

  it.each([
    ['nothing was ever reported', [], 0, undefined],
    ['its last use is 30 days ago', [[10, 'on']], 0, 'not evaluated for 30 days'],
    [
      'it has had one answer for 30 days',
      [
        [5, 'on'],
        [39, 'on'],
      ],
      0,
      'only one answer for 30 days',
    ],
    [
      'it has had another answer since',
      [
        [5, 'on'],
        [20, 'off'],
        [39, 'on'],
      ],
      0,
      undefined,
    ],
    ['it was changed lately', [[10, 'on']], 35, undefined],
  ] as const)('say whether a flag is stale if %s', (_case, reports, changedDay, stale) => {
    let record: FlagUseRecord | undefined;
    for (const [day, variant] of reports)
      record = addReport(
        record,
        [{ name: 'cart', revision: revisionOf(true), variants: { [variant]: 1 } }],
        day * DAY_MS,
      );
    const records = record ? [{ sinceMs: record.sinceMs, byName: new Map([['cart', record.flags[0]!]]) }] : [];
    const changed = { release: 1, author: 'ada', atMs: changedDay * DAY_MS };
    expect(summarizeUse({ name: 'cart', value: true, changed }, records, 40 * DAY_MS).stale).toBe(stale);
  });

  it('stays bounded, and keeps the defined flags, when code makes up names', () => {
    const missing = Array.from({ length: 8000 }, (_each, i) => ({
      name: `user-${i}`,
      revision: 'none',
      variants: { [MISSING_VARIANT]: 1 },
    }));
    const record = addReport(
      addReport(undefined, [{ name: 'cart', revision: 'true', variants: { on: 1 } }], 0),
      missing,
      1,
    );
    expect(JSON.stringify(record).length).toBeLessThan(600_000);
    expect(record.flags[0]!.name).toBe('cart');
  });
});
