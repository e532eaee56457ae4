/** The provider, and with it flagd's evaluator, judges the definitions that steps write. */
import { ConfigStore, type FlagRule, type FlagStep, type KeyEdit } from '@corral/live-config';
import { applyFlagStep, type ConfigValue, describeFlag } from '@corral/live-config/flag-settings';
import { CorralProvider } from '@corral/openfeature';
import { afterEach, describe, expect, it } from '@jest/globals';
import { OpenFeature } from '@openfeature/server-sdk';
import fc from 'fast-check';
import { start, two } from './replicas.js';

const ignore = (): void => undefined;
const SILENT = { debug: ignore, info: ignore, warn: ignore, error: ignore };
const ACME: FlagRule = { attribute: 'tenant', operator: 'is', value: 'acme' };
const RULES: FlagRule[] = [
  ACME,
  { attribute: 'tenant', operator: 'is', value: '42' },
  { attribute: 'email', operator: 'ends_with', value: '@example.com' },
  { attribute: 'tenant', operator: 'starts_with', value: 'eu-' },
];
/** Each of the first users matches the rule with the same index, and the others match none. */
const USERS = [
  { tenant: 'acme' },
  { tenant: 42 },
  { email: 'a@example.com' },
  { tenant: 'eu-1' },
  ...Array.from({ length: 30 }, () => ({})),
].map((attributes, i) => ({ ...attributes, targetingKey: `u${i}` }));

/** The program's own default is true, so a flag that merely falls back to it counts as on. */
async function answersOf(value: ConfigValue, users: readonly object[]): Promise<boolean[]> {
  const source = { current: { values: { flags: { cart: value } } } };
  const provider = new CorralProvider({ isStale: false, source: () => source } as never);
  const details = await Promise.all(
    users.map((user) => provider.resolveBooleanEvaluation('cart', true, { ...user }, SILENT)),
  );
  expect(details.flatMap(({ errorMessage }) => errorMessage ?? [])).toEqual([]);
  return details.map((each) => each.value);
}

const shareOf = (percent: number): ConfigValue => ({
  state: 'ENABLED',
  variants: { on: true, off: false },
  defaultVariant: 'off',
  targeting: {
    fractional: [
      ['on', percent * 100],
      ['off', 10_000 - percent * 100],
    ],
  },
});

describe('the steps of a flag', () => {
  afterEach(() => OpenFeature.clearProviders());

  it('give each user what the switch, the rules and the share say, in any order', async () => {
    const shares = [0, 0.5, 10, 50, 100];
    const selected = new Map(
      await Promise.all(shares.map(async (share) => [share, await answersOf(shareOf(share), USERS)] as const)),
    );
    const steps = fc.record(
      { isOn: fc.boolean(), share: fc.constantFrom(...shares), toggled: fc.nat(RULES.length - 1) },
      { requiredKeys: [] },
    );
    const starts = fc.constantFrom<ConfigValue>(true, false, {
      state: 'ENABLED',
      variants: { yes: true, no: false },
      defaultVariant: 'yes',
    });
    const property = fc.asyncProperty(starts, fc.array(steps, { maxLength: 8 }), async (first, all) => {
      let value = first;
      const model = { isOn: first !== false, share: 100, rules: new Set<number>() };
      for (const { isOn, share, toggled } of all) {
        const rules = toggled === undefined ? [] : [RULES[toggled]!];
        const isRemoval = model.rules.has(toggled!);
        value = applyFlagStep(value, { isOn, share, [isRemoval ? 'remove' : 'add']: rules });
        if (toggled !== undefined && !model.isOn && model.rules.size === 0 && model.share === 100) model.share = 0;
        if (toggled !== undefined) model.rules[isRemoval ? 'delete' : 'add'](toggled);
        Object.assign(model, { isOn: isOn ?? model.isOn, share: share ?? model.share });
        const expected = selected.get(model.share)!.map((isSelected, i) => isSelected || model.rules.has(i));
        // Only a share of 100 % includes a user without a targeting key.
        expect(await answersOf(value, [...USERS, {}])).toEqual(
          [...expected, model.share === 100].map((has) => has && model.isOn),
        );
      }
    });
    await fc.assert(property, { numRuns: 30, seed: Number(process.env['PROPERTY_SEED'] ?? 1) });
  });

  it('switch a definition with custom rules off and on, and change nothing else of it', async () => {
    const targeting = { fractional: [{ var: 'tenant' }, ['off', 1], ['on', 99]] };
    const custom = { ...(shareOf(0) as object), metadata: { owner: 'ada' }, targeting };
    const off = applyFlagStep(custom, { isOn: false });
    expect([describeFlag(off), await answersOf(off, USERS.slice(0, 2))]).toEqual([
      'off (when on: custom rules)',
      [false, false],
    ]);
    expect(applyFlagStep(off, { isOn: true })).toEqual(custom);
    expect(() => applyFlagStep(custom, { share: 5 })).toThrow('edit its definition as JSON');
  });

  it.each(['session', 'urls'] as const)('reach a process with %s, which reports its use of the flags', async (way) => {
    const { stage } = two;
    const client = stage.cluster.client();
    const store = new ConfigStore(client);
    const edit = (change: KeyEdit, force = false) =>
      stage.wait(store.publish({ scope: 'shop/checkout', changes: [], edits: [change], force }));
    const step = (flag: FlagStep) => edit({ name: 'flags.cart', flag });
    const list = async () => (await stage.wait(store.keys.list('shop/checkout'))).flags;
    const writes = async () => (await stage.wait(client.exists('/corral/config/shop/checkout/flag-use')))?.version;
    await step({ isNew: true, isOn: true, add: [ACME] });
    const { corral } = await start(way, 'a');
    await OpenFeature.setProviderAndWait(new CorralProvider(await stage.wait(corral.config('shop/checkout'))));
    const ask = (name: string, tenant = 'other') => OpenFeature.getClient().getBooleanValue(name, true, { tenant });
    expect([await ask('cart', 'acme'), await ask('cart'), await ask('cart'), await ask('wanted')]).toEqual([
      true,
      false,
      false,
      true,
    ]);
    await stage.sleep(6000);
    expect(await list()).toMatchObject([
      {
        name: 'cart',
        summary: 'on for tenant acme',
        split: [
          { variant: 'off', count: 2 },
          { variant: 'on', count: 1 },
        ],
      },
      { name: 'wanted', summary: 'not defined' },
    ]);
    const before = await writes();
    await stage.sleep(70_000);
    expect(await writes()).toBe(before);

    await expect(edit({ name: 'flags.cart', unset: true })).rejects.toThrow('shop/checkout has evaluated it');
    await step({ isOn: false });
    await stage.sleep(2000);
    expect(await ask('cart', 'acme')).toBe(false);
    // A process that ends at once still reports, and the split is that of the present definition.
    await stage.wait(corral.close());
    expect((await list())![0]).toMatchObject({
      summary: 'off (when on: tenant acme)',
      split: [{ variant: 'off', count: 1 }],
    });
    await edit({ name: 'flags.cart', unset: true }, true);
  });
});
