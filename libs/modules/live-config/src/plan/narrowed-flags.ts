/**
 * A person who switches a feature off has a reason that no counter shows, such as wrong prices, and its routes may then refuse requests.
 * The watch must not take that for harm and bring the feature back, so a plan notes whether a change does nothing else.
 */
import type { EncryptableDocument } from '../values/encryption/encrypted-document.js';
import { LiveConfigError } from '../values/errors.js';
import { flagsIn } from '../values/flags/changes.js';
import { isSameRule, rulesOf, settingsOf } from '../values/flags/settings.js';
import { type ConfigValue, isEqualValue, isTree } from '../values/tree.js';
import type { PreparedChange } from './draft.js';
import { readFlag } from './flag-edits.js';
import type { State } from './inputs.js';
import { valuesOf } from './restore-keys.js';

/** Returns whether some changes only take features from users: by a switch, a smaller share or fewer rules. */
export async function onlyNarrowsFlags(
  changes: readonly PreparedChange[],
  before: ReadonlyMap<string, EncryptableDocument>,
  state: State,
): Promise<boolean> {
  try {
    let count = 0;
    for (const change of changes) {
      const own = await countNarrowedFlags(change, before.get(change.id), state);
      if (own === undefined) return false;
      count += own;
    }
    return count > 0;
  } catch (error) {
    // The change may be the repair of a document that cannot be read.
    if (error instanceof LiveConfigError) return false;
    throw error;
  }
}

/** Returns `undefined` if the document changes in any other way too. */
async function countNarrowedFlags(
  change: PreparedChange,
  present: EncryptableDocument | undefined,
  { lookUp, scope }: State,
): Promise<number | undefined> {
  if (change.entry === undefined) return undefined;
  const { stored } = change;
  if (stored.encrypted || present?.encrypted === true || !stored.content.includes('flags')) return undefined;
  const before = present === undefined ? {} : await valuesOf(present, scope);
  const after = await valuesOf(stored, scope);
  if (!isTree(before) || !isTree(after)) return undefined;
  if (!isEqualValue({ ...before, flags: null }, { ...after, flags: null })) return undefined;
  const olds = flagsIn(before);
  const news = flagsIn(after);
  const names = [...new Set([...olds.keys(), ...news.keys()])];
  const changed = names.filter((name) => !isEqualValue(olds.get(name), news.get(name)));
  for (const name of changed) {
    const old = olds.get(name) ?? (await readFlag({ name: `flags.${name}`, profile: stored.profile }, lookUp));
    if (!isNarrower(news.get(name), old)) return undefined;
  }
  return changed.length;
}

function isNarrower(value: ConfigValue | undefined, earlier: ConfigValue | undefined): boolean {
  const fresh = settingsOf(value);
  const old = settingsOf(earlier);
  if (fresh === undefined || old?.isOn !== true) return false;
  if (!fresh.isOn) return true;
  if (fresh.audience === undefined || old.audience === undefined) return false;
  const oldRules = rulesOf(old.audience);
  const hasNewRule = rulesOf(fresh.audience).some((rule) => !oldRules.some((each) => isSameRule(each, rule)));
  return fresh.audience.share <= old.audience.share && !hasNewRule;
}
