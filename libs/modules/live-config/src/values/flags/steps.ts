/** Turns the steps that people take with a flag into flagd's format. `settings.ts` describes the layout. */
import { type ConfigTree, type ConfigValue, isEqualValue } from '../tree.js';
import {
  type Audience,
  type Condition,
  type FlagSettings,
  isDefinition,
  isSameRule,
  operandsOf,
  rulesOf,
  settingsOf,
} from './settings.js';
import { FLAG_OPERATORS, type FlagRule, type FlagStep } from './types.js';

export const FLAG_RULES_MAX = 1000;
export const FLAG_TEXT_LENGTH_MAX = 256;

type Names = NonNullable<FlagSettings['names']>;

const NEW_DEFINITION = { state: 'ENABLED', variants: { on: true, off: false }, defaultVariant: 'off' };

/** Returns the value of a flag after a step. @throws RangeError whose message continues the name of the flag */
export function applyFlagStep(present: ConfigValue | undefined, step: FlagStep): ConfigValue {
  checkStep(step);
  if (step.isNew === true && present != null) throw new RangeError('exists already; change it instead of creating it');
  if (step.isNew !== true && present == null)
    throw new RangeError('is not defined; correct the name, or create the flag');
  const value = present ?? false;
  const settings = settingsOf(value);
  if (settings === undefined)
    throw new RangeError('is neither true, false nor a definition; set its value as that of any key');
  const { audience, names } = settings;
  const { add = [], isOn = settings.isOn, remove = [], share } = step;
  const changesAudience = share !== undefined || add.length + remove.length > 0;
  if (changesAudience && (audience === undefined || names === undefined))
    throw new RangeError('has more than simple rules and a share; edit its definition as JSON');
  // A flag with other variants has none that means off, so the program's own default is all that it can fall back to.
  if (names === undefined) return { ...(value as ConfigTree), state: isOn ? 'ENABLED' : 'DISABLED' };
  const wanted = audience && changeAudience(audience, step, settings);
  const isForEveryone = wanted?.conditions.length === 0 && wanted.share === 100;
  if (!isDefinition(value) && isForEveryone) return isOn === settings.isOn ? value : isOn;
  const { targeting: _targeting, ...rest } = isDefinition(value) ? value : (NEW_DEFINITION as ConfigTree);
  const state = step.isOn === undefined ? rest['state']! : 'ENABLED';
  // A flag that stays disabled needs no second switch, and keeps giving the program its own default.
  const isSwitchedOff =
    !isOn && (state === 'ENABLED' || operandsOf('if', (value as ConfigTree)['targeting'])?.[0] === true);
  const isSameAudience = wanted === audience && settings.targeting !== undefined;
  if (isForEveryone && !isSameAudience) return { ...rest, state, defaultVariant: isSwitchedOff ? names.off : names.on };
  const targeting = wanted === undefined || isSameAudience ? settings.targeting : targetingOf(wanted, names);
  const hasNewShare = wanted !== undefined && wanted.share !== audience?.share;
  const switchedOff = { if: [true, names.off, ...(targeting === undefined ? [] : [targeting])] };
  return {
    ...rest,
    state,
    ...(hasNewShare && { defaultVariant: names.off }),
    ...(isSwitchedOff ? { targeting: switchedOff } : targeting !== undefined && { targeting }),
  };
}

function checkStep({ add = [], remove = [], share }: FlagStep): void {
  const isShare = typeof share === 'number' && share >= 0 && share <= 100 && Number(share.toFixed(2)) === share;
  if (share !== undefined && !isShare) throw new RangeError('needs a share from 0 to 100, with at most two decimals');
  if (add.length + remove.length > FLAG_RULES_MAX)
    throw new RangeError(`can change at most ${FLAG_RULES_MAX} rules at once`);
  const isText = (text: unknown): boolean =>
    typeof text === 'string' && text !== '' && text.length <= FLAG_TEXT_LENGTH_MAX;
  for (const { attribute, operator, value } of [...add, ...remove])
    if (!isText(attribute) || !isText(value) || !FLAG_OPERATORS.includes(operator))
      throw new RangeError(
        `needs an attribute and a value of 1 to ${FLAG_TEXT_LENGTH_MAX} characters in each rule, and one of the operators ${FLAG_OPERATORS.join(', ')}`,
      );
}

/** Returns the same object if the step changes nothing, so that the targeting stays as it is written. */
function changeAudience(
  audience: Audience,
  { add = [], remove = [], share }: FlagStep,
  { isOn, names }: FlagSettings,
): Audience {
  const unknown = remove.find((rule) => !rulesOf(audience).some((each) => isSameRule(each, rule)));
  if (unknown !== undefined)
    throw new RangeError(`has no rule for ${unknown.attribute} ${unknown.value}; correct it, or leave it out`);
  let conditions = audience.conditions.flatMap((condition) => withoutRules(condition, remove));
  for (const rule of add) conditions = withRule(conditions, rule);
  // Whoever gives the first rule to a flag that nobody has had means only those users.
  const isFirstAudience = !isOn && audience.conditions.length === 0 && audience.share === 100 && add.length > 0;
  const wanted = share ?? (isFirstAudience ? 0 : audience.share);
  if (wanted !== audience.share) return { conditions, share: wanted, others: othersOf(wanted, names!) };
  const isSame = isEqualValue(
    conditions.map(({ logic }) => logic),
    audience.conditions.map(({ logic }) => logic),
  );
  return isSame ? audience : { ...audience, conditions };
}

function withoutRules(condition: Condition, removed: readonly FlagRule[]): Condition[] {
  const stays = condition.rules.map((rule) => !removed.some((each) => isSameRule(each, rule)));
  if (stays.every(Boolean)) return [condition];
  if (!stays.includes(true)) return [];
  // Only `in` stands for several rules.
  const [subject, values] = operandsOf('in', condition.logic) as [ConfigValue, readonly ConfigValue[]];
  return [
    {
      logic: { in: [subject, values.filter((_value, i) => stays[i])] },
      rules: condition.rules.filter((_rule, i) => stays[i]),
    },
  ];
}

function withRule(conditions: Condition[], rule: FlagRule): Condition[] {
  if (conditions.some(({ rules }) => rules.some((each) => isSameRule(each, rule)))) return conditions;
  // The attribute is compared as text, because an id may be a number, for which `==` fails and `in` finds nothing.
  const subject = { cat: [{ var: rule.attribute }, ''] };
  if (rule.operator !== 'is')
    return [...conditions, { logic: { [rule.operator]: [subject, rule.value] }, rules: [rule] }];
  const list = conditions.find(({ logic }) => isEqualValue(operandsOf('in', logic)?.[0], subject));
  const values = (operandsOf('in', list?.logic)?.[1] ?? []) as readonly ConfigValue[];
  const longer = { logic: { in: [subject, [...values, rule.value]] }, rules: [...(list?.rules ?? []), rule] };
  return list === undefined ? [...conditions, longer] : conditions.map((each) => (each === list ? longer : each));
}

/** The variant that is true comes first, so the users who have a feature keep it when its share grows. */
function othersOf(share: number, { off, on }: Names): ConfigValue {
  if (share === 0) return off;
  if (share === 100) return on;
  // Weights must be whole numbers.
  const total = Number.isInteger(share) ? 100 : 10_000;
  const weight = Math.round((share * total) / 100);
  return {
    fractional: [
      [on, weight],
      [off, total - weight],
    ],
  };
}

function targetingOf({ conditions, others, share }: Audience, names: Names): ConfigValue {
  const rest = others ?? othersOf(share, names);
  if (conditions.length > 0) return { if: [...conditions.flatMap(({ logic }) => [logic, names.on]), rest] };
  // Targeting must be a rule, and without one the flag would count as off.
  return typeof rest === 'string'
    ? {
        fractional: [
          [names.on, share],
          [names.off, 100 - share],
        ],
      }
    : rest;
}
