/**
 * People think of a flag as a switch, some rules and a share, whereas flagd's format is a small program. This file reads those settings
 * from a definition, `steps.ts` writes them, and `describe.ts` puts them into words. The console runs all three in the browser.
 *
 * The rules and the share are one `if`, whose conditions give the variant that is true. A flag that is off has its whole targeting inside
 * `{ if: [true, OFF, …] }`. The state `DISABLED` would not do, because the program then gets its own default, which may be true.
 */
import { type ConfigTree, type ConfigValue, isTree } from '../tree.js';
import type { FlagRule } from './types.js';

/** One condition of the targeting, with the rules that it stands for. */
export interface Condition {
  readonly logic: ConfigValue;
  readonly rules: readonly FlagRule[];
}

/** Who has a feature while it is on. */
export interface Audience {
  readonly conditions: readonly Condition[];
  /** The percentage of the other users. */
  readonly share: number;
  /** The rule for the other users, as it is written. */
  readonly others: ConfigValue | undefined;
}

export interface FlagSettings {
  readonly isOn: boolean;
  /** The names of the variants that are true and false. They are absent if the flag has other variants. */
  readonly names?: { readonly on: string; readonly off: string } | undefined;
  /** The targeting that applies while the flag is on. */
  readonly targeting?: ConfigValue | undefined;
  /** This is absent if the targeting is more than simple rules and a share. */
  readonly audience?: Audience | undefined;
}

const EVERYONE: Audience = { conditions: [], share: 100, others: undefined };

export const isDefinition = (value: ConfigValue | undefined): value is ConfigTree =>
  isTree(value) && isTree(value['variants']) && 'state' in value;

/** Returns `undefined` for a value that cannot be switched, such as a number. */
export function settingsOf(value: ConfigValue | undefined): FlagSettings | undefined {
  if (!isDefinition(value)) {
    // Properties and `.env` files have only strings, which the provider converts.
    const word = typeof value === 'boolean' || typeof value === 'string' ? String(value) : '';
    if (!/^(?:true|on|yes|false|off|no)$/iu.test(word)) return undefined;
    return { isOn: /^(?:true|on|yes)$/iu.test(word), names: { on: 'on', off: 'off' }, audience: EVERYONE };
  }
  const isEnabled = value['state'] === 'ENABLED';
  const written =
    isTree(value['targeting']) && Object.keys(value['targeting']).length > 0 ? value['targeting'] : undefined;
  const names = switchNamesOf(value['variants'] as ConfigTree);
  if (names === undefined) return { isOn: isEnabled, targeting: written };
  const branches = operandsOf('if', written);
  const isSwitchedOff = branches?.[0] === true && branches[1] === names.off && branches.length <= 3;
  const targeting = (isSwitchedOff ? branches[2] : written) ?? undefined;
  const { defaultVariant } = value;
  // Such a definition says no more than the plain value false.
  if (targeting === undefined && defaultVariant === names.off) return { isOn: false, names, audience: EVERYONE };
  return {
    isOn: isEnabled && !isSwitchedOff,
    names,
    targeting,
    audience: audienceOf(targeting, defaultVariant, names),
  };
}

export const rulesOf = ({ conditions }: Audience): FlagRule[] => conditions.flatMap(({ rules }) => rules);

export const isSameRule = (one: FlagRule, other: FlagRule): boolean =>
  one.attribute === other.attribute && one.operator === other.operator && one.value === other.value;

export function operandsOf(operator: string, logic: ConfigValue | undefined): readonly ConfigValue[] | undefined {
  const operands = isTree(logic) && Object.keys(logic).length === 1 ? logic[operator] : undefined;
  return Array.isArray(operands) ? (operands as readonly ConfigValue[]) : undefined;
}

function switchNamesOf(variants: ConfigTree): FlagSettings['names'] {
  const names = Object.keys(variants);
  const on = names.find((name) => variants[name] === true);
  const off = names.find((name) => variants[name] === false);
  return names.length === 2 && on !== undefined && off !== undefined ? { on, off } : undefined;
}

function audienceOf(
  targeting: ConfigValue | undefined,
  defaultVariant: ConfigValue | undefined,
  names: NonNullable<FlagSettings['names']>,
): Audience | undefined {
  const branches = operandsOf('if', targeting) ?? (targeting === undefined ? [] : [targeting]);
  const conditions: Condition[] = [];
  for (let i = 0; i + 1 < branches.length; i += 2) {
    const rules = rulesIn(branches[i]!);
    if (rules === undefined || branches[i + 1] !== names.on) return undefined;
    conditions.push({ logic: branches[i]!, rules });
  }
  const others = (branches.length % 2 === 1 ? branches.at(-1) : undefined) ?? undefined;
  const variant = others ?? defaultVariant;
  if (variant === names.on || variant === names.off)
    return { conditions, others, share: variant === names.on ? 100 : 0 };
  // A user without a targeting key gets the default variant, which a share must not hide.
  const share = defaultVariant === names.off ? shareIn(others, names) : undefined;
  return share === undefined ? undefined : { conditions, others, share };
}

/** Another order of the buckets, or another attribute to hash, selects other users. A new share would lose that, so it is not simple. */
function shareIn(logic: ConfigValue | undefined, names: NonNullable<FlagSettings['names']>): number | undefined {
  const buckets = operandsOf('fractional', logic);
  const weightOf = (bucket: ConfigValue | undefined, variant: string): number =>
    Array.isArray(bucket) && bucket[0] === variant && Number.isInteger(bucket[1]) ? (bucket[1] as number) : NaN;
  const on = weightOf(buckets?.[0], names.on);
  const off = weightOf(buckets?.[1], names.off);
  return buckets?.length === 2 && on >= 0 && off >= 0 && on + off > 0 ? (100 * on) / (on + off) : undefined;
}

function rulesIn(logic: ConfigValue): FlagRule[] | undefined {
  const [name = ''] = isTree(logic) ? Object.keys(logic) : [];
  const [subject, given, ...more] = operandsOf(name, logic) ?? [];
  const attribute = attributeOf(subject);
  if (attribute === undefined || more.length > 0) return undefined;
  if (name === 'starts_with' || name === 'ends_with')
    return typeof given === 'string' ? [{ attribute, operator: name, value: given }] : undefined;
  const values = name === 'in' ? given : name === '==' || name === '===' ? [given] : undefined;
  const isScalar = (value: unknown): value is boolean | number | string =>
    ['string', 'number', 'boolean'].includes(typeof value);
  if (!Array.isArray(values) || !values.every(isScalar)) return undefined;
  return values.map((value) => ({ attribute, operator: 'is', value: String(value) }));
}

function attributeOf(subject: ConfigValue | undefined): string | undefined {
  const joined = operandsOf('cat', subject);
  const variable = joined?.length === 2 && joined[1] === '' ? joined[0] : subject;
  const name = isTree(variable) && Object.keys(variable).length === 1 ? variable['var'] : undefined;
  return typeof name === 'string' ? name : undefined;
}
