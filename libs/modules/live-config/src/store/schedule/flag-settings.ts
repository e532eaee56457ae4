/**
 * A step of a flag is applied to the flag as it is when the step is due, so it conflicts only with a change of the setting that it names. A
 * share for tonight therefore survives a new tenant, but not another share. Each setting counts as a key, such as `flags.search (share)`.
 * In the same way, a temporary step ends with the opposite step, so its end outlasts the changes of other settings.
 */
import { changesBetween, type Draft, inlineOf } from '../../plan/draft.js';
import { readFlag } from '../../plan/flag-edits.js';
import type { LookUp } from '../../plan/inputs.js';
import { entryIn } from '../../plan/key-reader.js';
import { valuesOf } from '../../plan/restore-keys.js';
import { flagsIn } from '../../values/flags/changes.js';
import { type FlagSettings, isSameRule, rulesOf, settingsOf } from '../../values/flags/settings.js';
import type { FlagRule, FlagStep } from '../../values/flags/types.js';
import type { KeyEdit } from '../../values/keys/types.js';
import { documentId, type DocumentKeyName } from '../../values/names.js';
import type { ConfigValue } from '../../values/tree.js';
import { planContextOf, type ReadContext } from '../planning/stored-scope.js';

type Documents = Pick<Draft, 'documents'> & Partial<Pick<Draft, 'contents'>>;

const settingOf = ({ document, name }: DocumentKeyName, setting: string): DocumentKeyName => ({
  document,
  name: `${name} (${setting})`,
});

/** Returns the name of the key that holds a setting. Any other name stays as it is. */
export const withoutSetting = (name: string): string => name.replace(/ \((?:rule .*|share|switch)\)$/su, '');

const hasRule = (settings: FlagSettings | undefined, rule: FlagRule): boolean =>
  settings?.audience !== undefined && rulesOf(settings.audience).some((each) => isSameRule(each, rule));

/** Returns one step for each setting that these steps would change, which gives it its present value. */
export async function readStepsBack(steps: readonly KeyEdit[], lookUp: LookUp): Promise<KeyEdit[]> {
  const stepsBack: KeyEdit[] = [];
  for (const { flag, name, profile } of steps) {
    const { add = [], isOn, remove = [], share } = flag!;
    // A flag that is yet to be created begins as the value false.
    const now = settingsOf((await readFlag({ name, profile }, lookUp)) ?? false);
    const own: FlagStep[] = [
      ...(isOn === undefined || isOn === now?.isOn ? [] : [{ isOn: !isOn }]),
      ...(share === undefined || share === now?.audience?.share ? [] : [{ share: roundedShareOf(now) }]),
      ...add.filter((rule) => !hasRule(now, rule)).map((rule) => ({ remove: [rule] })),
      ...remove.map((rule) => ({ add: [rule] })),
    ];
    stepsBack.push(...own.map((step) => ({ name, profile, flag: step })));
  }
  return stepsBack;
}

/** A definition may have weights such as 1 and 2, whose share no step can name. */
const roundedShareOf = (settings: FlagSettings | undefined): number => Number(settings?.audience?.share.toFixed(2));

/** Joins the steps of each flag, because a release can give it only one. A rule that somebody has removed already is left out. */
export async function joinSteps(steps: readonly KeyEdit[], lookUp: LookUp): Promise<KeyEdit[]> {
  const byFlag = new Map<string, KeyEdit>();
  for (const edit of steps) {
    const id = documentId(edit);
    const known = byFlag.get(id)?.flag;
    const add = [...(known?.add ?? []), ...(edit.flag!.add ?? [])];
    const remove = [...(known?.remove ?? []), ...(edit.flag!.remove ?? [])];
    byFlag.set(id, { ...edit, flag: { ...known, ...edit.flag, add, remove } });
  }
  const joined: KeyEdit[] = [];
  for (const edit of byFlag.values()) {
    const now = settingsOf(await readFlag(edit, lookUp));
    // Custom targeting may still hold the rule, so the step must fail there.
    const remove = edit.flag!.remove!.filter((rule) => now?.audience === undefined || hasRule(now, rule));
    joined.push({ ...edit, flag: { ...edit.flag, remove } });
  }
  return joined;
}

/** Returns the settings that a step names. */
export function settingsOfStep(
  flag: DocumentKeyName,
  { add = [], isOn, remove = [], share }: FlagStep,
): DocumentKeyName[] {
  const settings: DocumentKeyName[] = [];
  if (isOn !== undefined) settings.push(settingOf(flag, 'switch'));
  if (share !== undefined) settings.push(settingOf(flag, 'share'));
  for (const { attribute, operator, value } of [...add, ...remove])
    settings.push(settingOf(flag, `rule ${attribute} ${operator} ${value}`));
  return settings;
}

/** Returns the switches and shares that differ. Rules are left out, because a step adds or removes only its own. */
export async function readChangedSettings(
  before: Documents,
  after: Documents,
  context: ReadContext,
): Promise<DocumentKeyName[]> {
  const changed: DocumentKeyName[] = [];
  for (const document of changesBetween(before.documents, after.documents).map(documentId)) {
    const olds = await readFlags(before, document, context);
    const news = await readFlags(after, document, context);
    for (const name of new Set([...olds.keys(), ...news.keys()])) {
      const flag = { document, name: `flags.${name}` };
      const old = settingsOf(olds.get(name));
      const fresh = settingsOf(news.get(name));
      if (old?.isOn !== fresh?.isOn) changed.push(settingOf(flag, 'switch'));
      if (old?.audience?.share !== fresh?.audience?.share) changed.push(settingOf(flag, 'share'));
    }
  }
  return changed;
}

/** A step refuses an encrypted flag, so a document that is encrypted as a whole has none that matters here. */
async function readFlags(holder: Documents, id: string, context: ReadContext): Promise<Map<string, ConfigValue>> {
  const entry = entryIn(holder, id);
  if (entry === undefined || entry.encrypted) return new Map();
  const inline = inlineOf({ contents: [], schemas: {}, ...holder });
  const [document] = await planContextOf(context).lookUp.intact([entry], inline);
  return flagsIn(document && (await valuesOf(document, context.scope)));
}
