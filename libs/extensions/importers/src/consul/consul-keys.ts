/** These pure functions turn the keys of one namespace into documents from which Consul's API returns the same keys. */
import {
  digestOfText,
  FILE_DOCUMENT,
  hasSecrets,
  type KeyRow,
  type KeyTable,
  linesOf,
  placeOfKey,
  PROPERTIES_DOCUMENT,
  scopeOfKey,
} from '@corral/consul';
import type { Scope } from '@corral/live-config';
import { describeScope, documentId, ENCRYPT_MARK } from '@corral/live-config/internal';
import { NotPreservedError, type Preserved, preserveValues } from '../files/preserve-values.js';
import { ImportError } from '../import-error.js';
import type { ExportedKey } from './consul-export.js';
import type { PresentScope } from './consul-scope.js';
import { type ConsulOptions, type ConsulPart, fromConsul } from './from-consul.js';

/** The documents that Corral's own subscribers get from the keys. */
export interface Conversion extends Preserved {
  readonly parts: readonly ConsulPart[];
}

/**
 * Converts the keys that Spring could read. Every key is imported for Consul's clients whatever happens here, so keys that Corral
 * cannot convert only get a note, and do not hold up those of other applications.
 */
export function convertKeys(namespace: string, keys: readonly ExportedKey[], options: ConsulOptions): Conversion {
  const attempt = (some: readonly ExportedKey[]): Conversion | ImportError => {
    try {
      const source = fromConsul(some, options);
      return { ...preserveValues(source), parts: source.parts };
    } catch (error) {
      if (error instanceof ImportError) return error;
      throw error;
    }
  };
  const whole = attempt(keys);
  if (!(whole instanceof Error)) return whole;
  const notes: string[] = [];
  const leaveOut = (name: string, some: readonly ExportedKey[], error: Error): never[] => {
    // Only a document can encrypt a value, so without one the secret would be stored as plain text.
    if (some.some(({ value }) => value.includes(ENCRYPT_MARK))) throw error;
    const reason = error instanceof NotPreservedError ? error.differences.join('; ') : error.message;
    notes.push(`the keys of ${name} are imported for Consul's clients, but not as values for Corral's: ${reason}`);
    return [];
  };
  const convertible = [...keysByScope(keys)].flatMap(([name, own]) => {
    const result = attempt(own);
    return result instanceof Error ? leaveOut(name, own, result) : own;
  });
  const rest = attempt(convertible);
  if (!(rest instanceof Error)) return { ...rest, notes: [...rest.notes, ...notes] };
  return { documents: leaveOut(namespace, convertible, rest), parts: [], views: [], notes };
}

/** Groups keys by the names of their scopes. */
export function keysByScope(keys: readonly ExportedKey[]): Map<string, ExportedKey[]> {
  const groups = new Map<string, ExportedKey[]>();
  for (const entry of keys) {
    const name = describeScope(scopeOfKey(entry.key));
    if (!groups.has(name)) groups.set(name, []);
    groups.get(name)!.push(entry);
  }
  return groups;
}

const hasMark = ({ content }: { readonly content: string }): boolean => content.includes(ENCRYPT_MARK);

/** Returns a scope's key table after the import. The keys that the export lacks stay. @throws ImportError */
export function tableAfter(present: PresentScope, keys: readonly ExportedKey[], conversion: Conversion): KeyTable {
  const { release, scope } = present;
  const documents = conversion.documents.filter(({ application }) => application === scope.application);
  const parts = conversion.parts.filter(({ application }) => application === scope.application);
  const linked = linkedTexts(parts, scope);
  const files = documents.filter(({ name }) => name === FILE_DOCUMENT);
  const encryptedFiles = new Set(files.filter((file) => present.encrypts(file)).map(({ profile }) => profile));
  const replaced = new Set([
    ...files.map(({ profile }) => documentId({ profile, name: FILE_DOCUMENT })),
    ...[...linked].map(([key, { link }]) => linkTargetOf(key, link)),
  ]);
  const rows = keptRows(present, replaced);
  const hidden = new Set(release.table.hidden);
  const marked = new Set(conversion.parts.filter(hasMark).flatMap((part) => part.keys));
  for (const { flags: given, key, value } of keys) {
    const flags = given === '0' ? undefined : given;
    const { profile, property } = placeOfKey(key);
    const { link, text } = linked.get(key) ?? {};
    // A copy of the original bytes would hold the secrets as plain text, so such a key shows what the documents have.
    const isMarked = marked.has(key) && (link !== 'property' || text!.startsWith(ENCRYPT_MARK));
    const staysEncrypted = link === 'file' ? encryptedFiles.has(profile) : present.isSecret(profile, property ?? '');
    if (link !== undefined && (text === value || isMarked || staysEncrypted)) rows.set(key, { flags, link });
    else if (isMarked) rows.delete(key);
    else if (link !== undefined) rows.set(key, { flags, link, value, replaces: digestOfText(text!) });
    else rows.set(key, { ...unconvertedRow(present, key, rows.get(key)), flags, value });
  }
  for (const [key, { value }] of rows) {
    if (value === undefined || !isEncryptedKey(present, key) || linked.has(key)) continue;
    throw new ImportError(
      `nothing was imported, because the key ${JSON.stringify(key)} is encrypted, and no document could hold its value any more; keep its name and format in the export, or change it with "corral config edit"`,
    );
  }
  for (const { name, profile } of documents.filter((document) => document.name !== PROPERTIES_DOCUMENT)) {
    const own = parts.filter(({ profiles }) => profiles[0] === profile);
    const isShown = own.some((part) => hasMark(part) && !linked.has(part.keys[0]!));
    if (isShown) hidden.delete(documentId({ name, profile }));
    else hidden.add(documentId({ name, profile }));
  }
  return { rows, hidden, deletedSecrets: release.table.deletedSecrets };
}

/** Returns the existing rows of the scope's key table. If a key links to a line or file in `replaced`, its value moves into the table. */
function keptRows({ release }: PresentScope, replaced: ReadonlySet<string | undefined>): Map<string, KeyRow> {
  const rows = new Map<string, KeyRow>();
  for (const [key, row] of release.table.rows) {
    const target = linkTargetOf(key, row.link);
    const entry = release.entries.get(key);
    if (target === undefined) rows.set(key, row);
    else if (entry !== undefined)
      rows.set(key, replaced.has(target) ? { flags: row.flags, value: entry.value() } : row);
  }
  return rows;
}

/** A key that the import could not convert keeps its link, so that Corral's own subscribers keep the last value that they had. */
function unconvertedRow(present: PresentScope, key: string, { link }: KeyRow = {}): KeyRow {
  const text = present.linkedText(key, link);
  return text === undefined ? {} : { link, replaces: digestOfText(text) };
}

/** Whether the key's value is encrypted before the import, or has encrypted parts. */
function isEncryptedKey(present: PresentScope, key: string): boolean {
  const { link, value } = present.release.table.rows.get(key) ?? {};
  const { profile, property } = placeOfKey(key);
  if (value !== undefined) return false;
  const file = link === 'file' ? present.release.document({ profile, name: FILE_DOCUMENT }) : undefined;
  return file === undefined ? property !== undefined && present.isSecret(profile, property) : hasSecrets(file);
}

/** Names the file or the line that a row links to. */
function linkTargetOf(key: string, link: KeyRow['link']): string | undefined {
  const { profile, property } = placeOfKey(key);
  if (link === 'file') return documentId({ profile, name: FILE_DOCUMENT });
  return link === 'property' ? `${documentId({ profile, name: PROPERTIES_DOCUMENT })}#${property}` : undefined;
}

/**
 * Returns the text that each key has in a document. A key that holds a file is linked only if the file became a single document in the
 * key's own scope.
 */
function linkedTexts(parts: readonly ConsulPart[], scope: Scope): Map<string, { link: KeyRow['link']; text: string }> {
  const texts = new Map<string, { link: KeyRow['link']; text: string }>();
  for (const { content, keys, name, profiles } of parts) {
    if (name === PROPERTIES_DOCUMENT) {
      const lines = linesOf(content);
      for (const key of keys) texts.set(key, { link: 'property', text: lines.get(placeOfKey(key).property!)! });
      continue;
    }
    const place = placeOfKey(keys[0]!);
    const isAlone = parts.filter((part) => part.name === name && part.profiles[0] === profiles[0]).length === 1;
    if (isAlone && place.profile === profiles[0] && place.scope.application === scope.application)
      texts.set(keys[0]!, { link: 'file', text: content });
  }
  return texts;
}
