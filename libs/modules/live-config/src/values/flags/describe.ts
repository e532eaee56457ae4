/** Puts flags into words, for lists, plans and the history. */
import { type ConfigValue, isTree } from '../tree.js';
import { type Audience, isDefinition, rulesOf, settingsOf } from './settings.js';
import type { FlagRule, FlagStep, ListedFlag } from './types.js';

const VERBS = { is: '', starts_with: ' starting with', ends_with: ' ending with' };

/** Says who has a feature, such as `on for tenant acme, and 10 % of the others`. */
export function describeFlag(value: ConfigValue | undefined): string {
  if (value == null) return 'not defined';
  const settings = settingsOf(value);
  if (settings === undefined) return isTree(value) ? 'not a whole definition' : `${JSON.stringify(value)} for everyone`;
  const { audience, isOn, names, targeting } = settings;
  const isDisabled = isDefinition(value) && value['state'] !== 'ENABLED';
  const off = isDisabled ? "disabled, so the program's default applies" : 'off';
  if (audience === undefined) {
    const variant = isDefinition(value) && names === undefined ? value['defaultVariant'] : undefined;
    if (isOn && targeting === undefined && typeof variant === 'string') return `variant ${variant} for everyone`;
    return isOn ? 'on by custom rules' : `${off} (when on: custom rules)`;
  }
  const who = describeAudience(audience);
  if (isOn) return `on for ${who}`;
  return who === 'everyone' ? off : `${off} (when on: ${who})`;
}

function describeAudience(audience: Audience): string {
  const rules = describeRules(rulesOf(audience));
  const { share } = audience;
  if (rules === '') return share === 100 ? 'everyone' : share === 0 ? 'nobody' : `${percent(share)} of the users`;
  if (share === 0) return rules;
  return `${rules}, and ${share === 100 ? 'all' : percent(share)} of the others`;
}

function describeRules(rules: readonly FlagRule[]): string {
  const groups = new Map<string, string[]>();
  for (const { attribute, operator, value } of rules) {
    const subject = attribute + VERBS[operator];
    if (groups.get(subject)?.push(value) === undefined) groups.set(subject, [value]);
  }
  return [...groups].map(([subject, values]) => `${subject} ${values.join(' or ')}`).join(', ');
}

const percent = (share: number): string => `${Number(share.toFixed(2))} %`;

/** Says what a step does, such as `new-checkout: add tenant acme, switch on`. */
export function describeFlagStep(name: string, { add = [], isNew, isOn, remove = [], share }: FlagStep): string {
  const parts = [
    isNew === true && 'create',
    add.length > 0 && `add ${describeRules(add)}`,
    remove.length > 0 && `remove ${describeRules(remove)}`,
    share !== undefined && `set the share to ${percent(share)}`,
    isOn !== undefined && `switch ${isOn ? 'on' : 'off'}`,
  ];
  return `${name}: ${parts.filter(Boolean).join(', ')}`;
}

/** Says which answers a flag has given, such as `90 % off, 10 % on, of 1,200`. The text is empty if it has given none. */
export function describeSplit(split: ListedFlag['split']): string {
  const total = split.reduce((sum, { count }) => sum + count, 0);
  const shares = split.map(({ count, variant }) => `${Number(((100 * count) / total).toPrecision(3))} % ${variant}`);
  return total === 0 ? '' : `${shares.join(', ')}, of ${total.toLocaleString('en')}`;
}
