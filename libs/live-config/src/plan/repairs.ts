/**
 * A pipeline applies its whole folder, so its next run would undo whatever an operator has repaired by hand. The rule against that is a
 * three-way merge of keys, as in `kubectl apply`: a key that an emergency or a rollback has set stays until the folder changes that key.
 *
 * The keys of one rollback stay or go together, because half of a change is something that nobody has written. They go once the folder has
 * changed one of them in each of their documents. An emergency names its keys, so each stays alone, also if its old value moves within a list
 * or to another file. An emergency from a folder is that folder's own change, and needs no protection from it.
 *
 * This file finds those keys in the history, which it reads back to the last release from a folder. That release records the keys that it
 * has kept, so they stay protected however many others follow. `restore-keys.ts` puts their values into the folder's documents.
 */
import { isDeepStrictEqual } from 'node:util';
import { rewriteSecrets } from '../background/offload.js';
import { type EncryptableDocument, hasEncryptedValues } from '../encryption/encrypted-document.js';
import { IntegrityError, KeyMissingError } from '../errors.js';
import { type FlatKeys, flatKeysOf } from '../keys/key-names.js';
import { EMPTY_RECORD, type ReleaseRecord } from '../layout/record.js';
import { documentId } from '../names.js';
import { readIntact, type SecretsContext } from '../store/publishing/secret-holders.js';
import { releasesBackwards } from '../store/reading/withdrawals.js';
import type { KeptKey } from '../store/types.js';
import { type ConfigValue, isTree } from '../values/tree.js';
import { valuesOf, WHOLE_DOCUMENT } from './restore-keys.js';
import { onlyAddsItems, undoes } from './undoes.js';

type Documents = ReadonlyMap<string, EncryptableDocument>;

/** How a folder stands to the repairs of a scope. */
export interface RepairVerdict {
  /** The folder has not changed these keys, and would undo their repair. */
  readonly kept: readonly KeptKey[];
  /** The folder has changed these keys to the values that they have now. */
  readonly adopted: readonly string[];
  readonly warnings: readonly string[];
}

/** The documents that a plan compares. `wanted` are those of the folder, and `inherited` those that the defaults will have. */
export interface Compared {
  readonly present: Documents;
  readonly wanted: Documents;
  readonly inherited: readonly EncryptableDocument[];
  readonly isManaged: (id: string) => boolean;
}

export async function judgeRepairs(compared: Compared, context: SecretsContext): Promise<RepairVerdict> {
  const history = new KeyReader(context);
  const differing: { readonly key: KeptKey; readonly holder: string | undefined; readonly isUndone: boolean }[] = [];
  const adopted: string[] = [];
  const corrected = new Set<string>();
  for (const key of await findRepairs(history, context)) {
    const { cause, document, name, outdated } = key;
    if (!compared.isManaged(document)) continue;
    const old: (FlatKeys | undefined)[] = [];
    for (const release of outdated) old.push(await history.keysIn(release, document));
    const mayHaveMoved = old.some((keys) => keys?.has(name) === true);
    const repaired = (await history.keysOf(compared.present.get(document))).get(name);
    const { holder, value } = await findInFolder(key, mayHaveMoved, compared, history);
    const isOutdated = old.some(
      (keys) =>
        keys !== undefined &&
        (isDeepStrictEqual(keys.get(name), value) ||
          ((cause === 'emergency' || onlyAddsItems(value, keys.get(name))) && undoes(value, keys.get(name), repaired))),
    );
    // A release may have been collected, or its encryption key retired. The folder may then be unchanged, so the repair stays.
    const isUnknown = old.some(
      (keys) =>
        keys === undefined ||
        (context.keys !== undefined &&
          hasEncryptedValues(JSON.stringify(keys.get(name) ?? keys.get(WHOLE_DOCUMENT) ?? ''))),
    );
    const isInForce = isDeepStrictEqual(repaired, value);
    if (!isInForce) differing.push({ key, holder, isUndone: isOutdated || isUnknown });
    if (isInForce && !isOutdated) adopted.push(name || document);
    if (cause !== 'emergency' && !isOutdated && !isUnknown) corrected.add(`${key.release} ${document}`);
  }
  const undone = differing.filter(({ isUndone, key }) => isUndone && !corrected.has(`${key.release} ${key.document}`));
  const held = new Set(undone.map(({ key }) => key.release));
  const kept = differing
    .filter(({ isUndone, key }) => (key.cause === 'emergency' ? isUndone : held.has(key.release)))
    .flatMap(({ holder, key }) => (holder === undefined ? [key] : [key, { ...key, document: holder }]));
  const warnings = differing
    .filter(({ isUndone, key }) => isUndone && key.cause !== 'emergency' && !held.has(key.release))
    .map(
      ({ key }) => `${key.name} was taken back, and is released again because another key of that change is corrected`,
    );
  return { kept: joined(kept), adopted, warnings };
}

/** Finds the folder's value of a key. If that has moved to another document of the scope, `holder` names it. */
async function findInFolder(
  { document, name }: KeptKey,
  mayHaveMoved: boolean,
  { inherited, wanted }: Compared,
  history: KeyReader,
): Promise<{ readonly value: ConfigValue | undefined; readonly holder?: string | undefined }> {
  const value = (await history.keysOf(wanted.get(document))).get(name);
  if (value !== undefined || !mayHaveMoved || name === WHOLE_DOCUMENT) return { value };
  for (const other of [...wanted.values(), ...inherited]) {
    const isOwn = !inherited.includes(other);
    const isPeer = documentId({ ...other, name: document.split('/').at(-1)! }) === document;
    const moved = isPeer ? (await history.keysOf(other, isOwn)).get(name) : undefined;
    if (moved !== undefined) return { value: moved, holder: isOwn ? documentId(other) : undefined };
  }
  return { value };
}

async function findRepairs(history: KeyReader, { reader, scope, signal }: SecretsContext): Promise<KeptKey[]> {
  const found: KeptKey[] = [];
  for await (const { record, withdrawal } of releasesBackwards(reader, scope, signal)) {
    const { emergency, parent, release, rollbackOf, source } = record;
    if (withdrawal?.isUndone === false) {
      // A rollout that has failed or was aborted is rolled back too, although no release says so.
      if (source !== undefined)
        for (const key of await history.changedBy(record))
          found.push({ ...key, cause: 'abort', release, outdated: [release] });
    } else if ((emergency === true && source === undefined) || rollbackOf !== undefined) {
      const cause = rollbackOf === undefined ? 'emergency' : 'rollback';
      for (const key of await history.changedBy(record)) found.push({ ...key, cause, release, outdated: [parent] });
    } else if (source !== undefined) {
      const applied = found.filter(({ cause }) => cause !== 'abort').map((key) => ({ ...key, outdated: [release] }));
      return joined([...found, ...applied, ...(source.kept ?? [])]);
    }
  }
  return joined(found);
}

/** Gives each key one entry, which names its newest repair. */
function joined(keys: readonly KeptKey[]): KeptKey[] {
  const byKey = new Map<string, KeptKey>();
  for (const key of keys) {
    const id = `${key.document} ${key.name}`;
    const newest = byKey.get(id) ?? key;
    byKey.set(id, { ...newest, outdated: [...new Set([...newest.outdated, ...key.outdated])] });
  }
  return [...byKey.values()];
}

/** Reads documents as keys in the clear, and parses each only once. It lives for one plan, because it holds secrets. */
class KeyReader {
  readonly #byContent = new Map<string, FlatKeys>();
  readonly #byRelease = new Map<string, FlatKeys | undefined>();

  constructor(private readonly context: SecretsContext) {}

  /** A secret that cannot be decrypted keeps its ciphertext. */
  async keysOf(document: EncryptableDocument | undefined, isOwn = true): Promise<FlatKeys> {
    if (document === undefined) return new Map();
    const { keys } = this.context;
    const scope = isOwn ? this.context.scope : { namespace: this.context.scope.namespace };
    const known = this.#byContent.get(document.content);
    if (known !== undefined) return known;
    const clear = await rewriteSecrets('decrypt', document, scope, keys).catch((error: unknown) => {
      if (error instanceof KeyMissingError || error instanceof IntegrityError) return document;
      throw error;
    });
    const value = clear.encrypted ? clear.content : await valuesOf(clear, scope);
    const flat = isTree(value) ? flatKeysOf(value) : new Map([[WHOLE_DOCUMENT, value]]);
    this.#byContent.set(document.content, flat);
    return flat;
  }

  /** Returns `undefined` if the release is no longer there, or is damaged. */
  async keysIn(release: number, id: string): Promise<FlatKeys | undefined> {
    const { reader, scope, signal } = this.context;
    const place = `${release} ${id}`;
    if (!this.#byRelease.has(place)) {
      const record = release === 0 ? EMPTY_RECORD : await reader.intactRecord(scope, release, signal);
      const entries = record?.documents.filter((each) => documentId(each) === id);
      const documents = await readIntact(entries ?? [], this.context);
      this.#byRelease.set(place, documents.length === entries?.length ? await this.keysOf(documents[0]) : undefined);
    }
    return this.#byRelease.get(place);
  }

  async changedBy({ changes, parent, release }: ReleaseRecord): Promise<Pick<KeptKey, 'document' | 'name'>[]> {
    const changed: Pick<KeptKey, 'document' | 'name'>[] = [];
    for (const document of changes.map(documentId)) {
      const [before, after] = [await this.keysIn(parent, document), await this.keysIn(release, document)];
      if (before === undefined || after === undefined) continue;
      for (const name of new Set([...before.keys(), ...after.keys()]))
        if (!isDeepStrictEqual(before.get(name), after.get(name))) changed.push({ document, name });
    }
    return changed;
  }
}
