/** Decides which releases conflict with a change that waits for its time. It must not overwrite what somebody has set meanwhile. */
import { KeyReader } from '../../plan/key-reader.js';
import { WHOLE_DOCUMENT } from '../../plan/merge-keys.js';
import type { ReleaseRecord } from '../../records/record.js';
import type { Timing } from '../../records/scheduled-change.js';
import type { ReleaseRequest } from '../../records/types.js';
import { isEncrypted, keyIdOf } from '../../values/encryption/encrypted-value.js';
import { isWithin } from '../../values/keys/key-names.js';
import type { KeyEdit } from '../../values/keys/types.js';
import { documentId, type DocumentKeyName } from '../../values/names.js';
import { leavesOf } from '../../values/tree.js';
import { planContextOf, type ReadContext } from '../planning/stored-scope.js';
import { proposedKeys } from '../policy/proposed-keys.js';
import type { PlannedRelease } from '../publishing/publisher.js';
import { readChangedSettings, settingsOfStep, withoutSetting } from './flag-settings.js';

/** A release that has changed a key of a waiting change. */
export interface Conflict {
  readonly release: number;
  readonly reason: string;
  /** Whether later releases have changed all the keys, so that a revert has nothing left to do. */
  readonly isComplete: boolean;
}

const profileOf = ({ document }: DocumentKeyName): string => document.slice(0, document.indexOf('/') + 1);

/** A key counts in all documents of its profile, because they override each other. */
export function overlap(one: DocumentKeyName, other: DocumentKeyName): boolean {
  if (one.name === WHOLE_DOCUMENT || other.name === WHOLE_DOCUMENT) return one.document === other.document;
  return profileOf(one) === profileOf(other) && (isWithin(one.name, other.name) || isWithin(other.name, one.name));
}

export const isAmong = (key: DocumentKeyName, keys: readonly DocumentKeyName[]): boolean =>
  keys.some((each) => overlap(each, key));

export const nameOf = ({ document, name }: DocumentKeyName): string => (name === WHOLE_DOCUMENT ? document : name);

/** Returns the keys that a planned release changes. */
export async function changedKeysOf(
  { base, draft, record }: PlannedRelease,
  context: ReadContext,
): Promise<DocumentKeyName[]> {
  const keys = await proposedKeys(base, draft, context);
  return keys ?? record.changes.map((each) => ({ document: documentId(each), name: WHOLE_DOCUMENT }));
}

/**
 * Adds the keys that a request sets to those that it changes now, because a key may have another value by the time that it is due.
 */
export function withRequestedKeys(
  changed: readonly DocumentKeyName[],
  { changes = [], edits = [], file }: Partial<Pick<ReleaseRequest, 'changes' | 'edits' | 'file'>>,
): DocumentKeyName[] {
  const documents = file === undefined ? changes.map(documentId) : [];
  const keys: DocumentKeyName[] = documents.map((document) => ({ document, name: WHOLE_DOCUMENT }));
  keys.push(...changed.filter(({ document }) => !documents.includes(document)));
  for (const key of edits.map(keyOfEdit)) if (!isAmong(key, keys)) keys.push(key);
  return keys;
}

/** A list is one key. */
const keyOfEdit = ({ document = 'main', name, profile }: KeyEdit): DocumentKeyName => ({
  document: documentId({ name: document, profile }),
  name: name.replace(/\[\d+\].*/u, ''),
});

/** Returns the settings that the steps among these edits name. */
export const settingsOfSteps = (edits: readonly KeyEdit[]): DocumentKeyName[] =>
  edits.flatMap((edit) => (edit.flag === undefined ? [] : settingsOfStep(keyOfEdit(edit), edit.flag)));

/** Returns the keys and the settings whose values some edits state. `corral flag on --add` is about its rule, and not about the switch. */
export function statedBy(edits: readonly KeyEdit[] = []): DocumentKeyName[] {
  return edits.flatMap((edit) => {
    const key = keyOfEdit(edit);
    if (edit.flag === undefined) return [key];
    const others = settingsOfStep(key, { ...edit.flag, isOn: undefined });
    return others.length > 0 ? others : settingsOfStep(key, edit.flag);
  });
}

/** Returns the key that holds a setting of a flag. Any other key stays as it is. */
export const holderOf = ({ document, name }: DocumentKeyName): DocumentKeyName => ({
  document,
  name: withoutSetting(name),
});

/** Returns the keys that a change for later depends on. Those of a flag's step are its settings, and not the keys that hold them now. */
export function keysToWaitWith(
  changed: readonly DocumentKeyName[],
  { changes, edits = [], file }: Pick<ReleaseRequest, 'changes' | 'edits' | 'file'>,
): DocumentKeyName[] {
  const steps = edits.filter(({ flag }) => flag !== undefined);
  const others = changed.filter((key) => !isAmong(key, steps.map(keyOfEdit)));
  return [
    ...withRequestedKeys(others, { changes, edits: edits.filter((edit) => !steps.includes(edit)), file }),
    ...settingsOfSteps(steps),
  ];
}

/** Returns the keys and the settings of flags that a release has changed. */
export async function readChangeOf(record: ReleaseRecord, context: ReadContext): Promise<DocumentKeyName[]> {
  const history = new KeyReader(planContextOf(context));
  const parent = await history.context.lookUp.record(record.parent);
  const settings = await readChangedSettings(parent ?? { documents: [] }, record, context);
  return [...(await history.changedBy(record)), ...settings];
}

/** Says why a revert cannot be made if one of its secrets has a key that was removed. Such a secret would look changed in every release. */
export async function findUnreadableSecret(
  { keys, reverts = [] }: Timing,
  context: ReadContext,
): Promise<string | undefined> {
  const history = new KeyReader(planContextOf(context));
  const first = reverts.length === 0 ? undefined : await history.context.lookUp.record(reverts[0]!);
  for (const release of first === undefined ? [] : [first.parent, ...reverts])
    for (const key of keys) {
      const values = await history.keysIn(release, key.document);
      for (const [, leaf] of leavesOf(values?.get(key.name) ?? values?.get(WHOLE_DOCUMENT) ?? null))
        if (typeof leaf === 'string' && isEncrypted(leaf))
          return `${nameOf(key)} keeps its temporary value, because release ${release} needs the encryption key ${keyIdOf(leaf)}, which is missing; set the value that you want`;
    }
  return undefined;
}

/** Reads the releases after `timing.checkedRelease`, up to `current`. Returns `undefined` if none of them conflicts with the change. */
export async function findConflict(
  timing: Timing,
  current: number,
  context: ReadContext,
): Promise<Conflict | undefined> {
  const touched = new Set<DocumentKeyName>();
  let first: Omit<Conflict, 'isComplete'> | undefined;
  let release = current;
  while (release > timing.checkedRelease) {
    const record = await context.reader.intactRecord(context.scope, release, context.signal);
    if (record === undefined)
      return { release, reason: `release ${release} is no longer kept, and may have changed a key`, isComplete: false };
    // Changes with a time follow each other by design, as the steps of a ramp do. Only a whole document would undo the earlier ones.
    const isEarlierStep = record.scheduled !== undefined && timing.reverts === undefined;
    const changed = await readChangeOf(record, context);
    const own = timing.keys.filter((key) => isAmong(key, changed) && (!isEarlierStep || key.name === WHOLE_DOCUMENT));
    const hasNewerFile = timing.file !== undefined && record.file === timing.file && !isEarlierStep;
    for (const key of own) touched.add(key);
    const what = own[0] === undefined ? 'the file' : nameOf(own[0]);
    if (own.length > 0 || hasNewerFile)
      first = { release, reason: `release ${release} by ${record.author} has changed ${what} meanwhile` };
    release = record.parent;
  }
  return first && { ...first, isComplete: touched.size === timing.keys.length };
}
