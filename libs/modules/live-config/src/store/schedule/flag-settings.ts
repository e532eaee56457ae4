/**
 * A step of a flag is applied to the flag as it is when the step is due, so it conflicts only with a change of the setting that it names. A
 * share for tonight therefore survives a new tenant, but not another share. Each setting counts as a key, such as `flags.search (share)`.
 */
import { changesBetween, type Draft, inlineOf } from '../../plan/draft.js';
import { entryIn } from '../../plan/key-reader.js';
import { valuesOf } from '../../plan/restore-keys.js';
import type { ReleaseRequest } from '../../records/types.js';
import { flagsIn } from '../../values/flags/changes.js';
import { settingsOf } from '../../values/flags/settings.js';
import type { FlagStep } from '../../values/flags/types.js';
import type { KeyEdit } from '../../values/keys/types.js';
import { documentId, type DocumentKeyName } from '../../values/names.js';
import type { ConfigValue } from '../../values/tree.js';
import { planContextOf, type ReadContext } from '../planning/stored-scope.js';

type Documents = Pick<Draft, 'documents'> & Partial<Pick<Draft, 'contents'>>;

const settingOf = ({ document, name }: DocumentKeyName, setting: 'rules' | 'share' | 'switch'): DocumentKeyName => ({
  document,
  name: `${name} (${setting})`,
});

/** Returns the name of the key that holds a setting. Any other name stays as it is. */
export const withoutSetting = (name: string): string => name.replace(/ \((?:rules|share|switch)\)$/u, '');

export const isSwitch = ({ name }: DocumentKeyName): boolean => name.endsWith(' (switch)');

/** Returns whether a request does nothing but switch flags. */
export const onlySwitches = ({ changes, edits = [], revert }: ReleaseRequest): boolean =>
  changes.length === 0 &&
  revert === undefined &&
  edits.every(({ flag }) => flag !== undefined && (flag.add ?? flag.remove ?? flag.share) === undefined);

/** Returns the steps that put these switches where they are in `before`. */
export async function stepsBackTo(
  before: Documents,
  switches: readonly DocumentKeyName[],
  context: ReadContext,
): Promise<KeyEdit[]> {
  const steps: KeyEdit[] = [];
  for (const { document, name: setting } of switches) {
    const name = withoutSetting(setting);
    const { isOn } = settingsOf((await readFlags(before, document, context)).get(name.slice('flags.'.length)))!;
    steps.push({ name, profile: entryIn(before, document)!.profile, flag: { isOn } });
  }
  return steps;
}

/** Returns the settings that a step names. */
export function settingsOfStep(flag: DocumentKeyName, { add, isOn, remove, share }: FlagStep): DocumentKeyName[] {
  const settings: DocumentKeyName[] = [];
  if (isOn !== undefined) settings.push(settingOf(flag, 'switch'));
  if (share !== undefined) settings.push(settingOf(flag, 'share'));
  if ((add ?? remove) !== undefined) settings.push(settingOf(flag, 'rules'));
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
