/** Finds the keys of a proposal. It outlasts the releases that were made after it, as long as none of them has changed one of these. */
import { changesBetween, type Draft } from '../../plan/draft.js';
import { KeyReader } from '../../plan/key-reader.js';
import { WHOLE_DOCUMENT } from '../../plan/merge-keys.js';
import type { ReleaseRecord } from '../../records/record.js';
import { differingNames, isWithin } from '../../values/keys/key-names.js';
import { documentId, type DocumentKeyName } from '../../values/names.js';
import { planContextOf, type ReadContext } from '../planning/stored-scope.js';

/** A list of proposals reads the keys of each. A proposal with more is outdated by any release. */
const KEYS_MAX = 100;

/** Returns the keys that a draft changes. A document that is removed, changes its form, or differs only in its comments counts as one key. */
export async function proposedKeys(
  base: ReleaseRecord,
  draft: Draft,
  context: ReadContext,
): Promise<DocumentKeyName[] | undefined> {
  const history = new KeyReader(planContextOf(context));
  const keys: DocumentKeyName[] = [];
  for (const document of changesBetween(base.documents, draft.documents).map(documentId)) {
    const [old, fresh] = [base, draft].map(({ documents }) => documents.find((each) => documentId(each) === document));
    const [before, after] = [await history.keysIn(base.release, document), await history.keysInDraft(draft, document)];
    const names = differingNames(before ?? new Map(), after);
    const isReshaped = old !== undefined && (old.format !== fresh?.format || old.encrypted !== fresh.encrypted);
    if (isReshaped || names.length === 0) names.push(WHOLE_DOCUMENT);
    for (const name of names) keys.push({ document, name });
  }
  return keys.length > 0 && keys.length <= KEYS_MAX ? keys : undefined;
}

/** Whether the releases from `base` to `current` have left the keys alone. A key counts in all documents, because they override each other. */
export async function areUntouched(
  keys: readonly DocumentKeyName[],
  { base, current }: Readonly<Record<'base' | 'current', number>>,
  context: ReadContext,
): Promise<boolean> {
  const [history, stored] = [
    new KeyReader(planContextOf(context)),
    new KeyReader(planContextOf({ ...context, keys: undefined })),
  ];
  let release = current;
  while (release > base) {
    const record = await context.reader.intactRecord(context.scope, release, context.signal);
    if (record === undefined) return false;
    // A key that has only been encrypted counts too, because the proposal would store it in plain text again, or with a retired key.
    const encrypted = (await stored.changedBy(record)).filter(({ name }) => name !== WHOLE_DOCUMENT);
    const changed = [...(await history.changedBy(record)), ...encrypted];
    const isTouched = ({ document, name }: DocumentKeyName): boolean =>
      name === WHOLE_DOCUMENT
        ? record.changes.some((each) => documentId(each) === document)
        : changed.some(
            (each) =>
              isWithin(each.name, name) ||
              isWithin(name, each.name) ||
              (each.name === WHOLE_DOCUMENT && each.document === document),
          );
    if (keys.some(isTouched)) return false;
    release = record.parent;
  }
  return release === base;
}
