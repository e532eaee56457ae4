/** The fields of the flag form, and the step that leads from the released flag to them. */
import { type ConfigValue, type FlagRule, type FlagStep, isSameRule, rulesOf, settingsOf } from '@corral/serving/rules';

/** The rules on one attribute with one operator. */
export interface RuleRow extends Omit<FlagRule, 'value'> {
  readonly values: readonly string[];
  /** The value that is being typed. It counts already, because nobody expects to have to press Enter. */
  readonly typed?: string;
}

/** People type and paste lists, and a value that keeps a separator or the space after it would match nobody. */
const splitValues = (text: string): string[] => text.split(/[,\t\n]/u).map((value) => value.trim());

/** Returns the values of a row after its field has changed. Those that it had stay as they are, so that the form changes no rule unasked. */
export const editedValues = (known: readonly string[], given: readonly string[]): string[] =>
  [...new Set(given.flatMap((text) => (known.includes(text) ? text : splitValues(text))))].filter(Boolean);

export const valuesOf = ({ typed = '', values }: RuleRow): string[] => editedValues(values, [...values, typed]);

export interface FlagDraft {
  readonly isOn: boolean;
  readonly rows: readonly RuleRow[];
  /** This is a string while the field holds no number. */
  readonly share: number | string;
}

/** A new flag begins with nobody, so that a forgotten field gives the feature to too few users. */
const NEW_FLAG: FlagDraft = { isOn: true, rows: [], share: 0 };

export function draftOf(value: ConfigValue | undefined): FlagDraft {
  if (value === undefined) return NEW_FLAG;
  const { audience, isOn = false } = settingsOf(value) ?? {};
  const rows: (RuleRow & { values: string[] })[] = [];
  for (const { attribute, operator, value: text } of audience ? rulesOf(audience) : []) {
    const row = rows.find((each) => each.attribute === attribute && each.operator === operator);
    if (row?.values.push(text) === undefined) rows.push({ attribute, operator, values: [text] });
  }
  return { isOn, rows, share: Number((audience?.share ?? 100).toFixed(2)) };
}

const rulesIn = ({ rows }: FlagDraft): FlagRule[] =>
  rows.flatMap((row) =>
    valuesOf(row).map((value) => ({ attribute: row.attribute.trim(), operator: row.operator, value })),
  );

/** The step names only what the user has changed, so that it leaves alone what others change before it is released. */
export function stepOf(value: ConfigValue | undefined, draft: FlagDraft): FlagStep {
  const released = draftOf(value);
  const without = (all: FlagDraft, known: FlagDraft): FlagRule[] =>
    rulesIn(all).filter((rule) => !rulesIn(known).some((each) => isSameRule(each, rule)));
  const add = without(draft, released);
  const remove = without(released, draft);
  const isNew = value === undefined;
  // The first rule of a flag that is off would otherwise set its share to 0, while the form shows 100.
  const keepsEveryone = add.length > 0 && !released.isOn && draft.share === 100;
  return {
    ...(isNew && { isNew }),
    ...((isNew || draft.isOn !== released.isOn) && { isOn: draft.isOn }),
    ...((isNew || keepsEveryone || draft.share !== released.share) && {
      share: draft.share === '' ? NaN : Number(draft.share),
    }),
    ...(add.length > 0 && { add }),
    ...(remove.length > 0 && { remove }),
  };
}
