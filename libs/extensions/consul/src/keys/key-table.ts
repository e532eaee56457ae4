/**
 * The key table is the document that lists the keys which came from Consul, with their exact names and flags. It is a text document, so
 * it adds nothing to the merged values, and subscribers of every release can read it.
 *
 * A value is stored once. If an ordinary document can hold it, the table only points there, so that schemas, encryption and `corral
 * config set` apply to the key. Any other value, such as a binary one, stands in the table itself.
 */
import { NewerFormatError, type Scope } from '@corral/live-config';
import {
  describeScope,
  ENCRYPT_MARK,
  hasEncryptedValues,
  KEY_TABLE,
  PROPERTIES_DOCUMENT,
  UNENCRYPTED_MARK,
} from '@corral/live-config/internal';
import { isUtf8 } from 'node:buffer';
import { hash } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import { baseOfKeys, isSameScope, scopeOfKey } from './key-place.js';

export { KEY_TABLE, PROPERTIES_DOCUMENT };
/** This document of each profile holds the value of a key that is a whole file. */
export const FILE_DOCUMENT = 'main';

const FORMAT = 1;

/** A value is a string whenever its bytes are UTF-8, so that equal bytes always have the same form. */
export type KeyValue = Buffer | string;

export interface KeyRow {
  /** Consul's flags are a decimal number of 64 bits. They are absent if they are 0. */
  readonly flags?: string | undefined;
  /**
   * The value is the key's line in `PROPERTIES_DOCUMENT`, the whole `FILE_DOCUMENT`, or whatever Spring's view of the other documents
   * has under the same key. The key ends when that is removed.
   */
  readonly link?: 'file' | 'native' | 'property' | undefined;
  readonly value?: KeyValue | undefined;
  /** If a row has both a link and a value, the value counts only while the linked text has this digest. */
  readonly replaces?: string | undefined;
}

export interface KeyTable {
  /** The rows are indexed by the full names of their keys. */
  readonly rows: Map<string, KeyRow>;
  /** These documents were made from keys, so Spring's view does not show their values as further keys. */
  readonly hidden: Set<string>;
  /** These values were encrypted when their keys were deleted, so they are encrypted when they return. Each is a `secretId`. */
  readonly deletedSecrets: Set<string>;
}

interface StoredRow extends Omit<KeyRow, 'value'> {
  readonly key: string;
  readonly text?: string | undefined;
  readonly base64?: string | undefined;
}

export const emptyKeyTable = (): KeyTable => ({ rows: new Map(), hidden: new Set(), deletedSecrets: new Set() });

export const secretId = (profile: string | undefined, property: string): string => `${profile ?? ''}/${property}`;

export const keyValueOf = (bytes: Buffer): KeyValue => (isUtf8(bytes) ? bytes.toString() : bytes);

export const isSameValue = (one: KeyValue, other: KeyValue): boolean =>
  typeof one === 'string' || typeof other === 'string' ? one === other : one.equals(other);

export const digestOfText = (text: string): string => hash('sha256', text, 'hex').slice(0, 32);

/** Whether a document can hold the value without taking a part of it for a secret. */
export const isPlainText = (value: KeyValue): value is string =>
  typeof value === 'string' &&
  !value.includes(ENCRYPT_MARK) &&
  !value.includes(UNENCRYPTED_MARK) &&
  !hasEncryptedValues(value);

/** Whether two tables would be stored as the same text. */
export function isSameTable(one: KeyTable, other: KeyTable): boolean {
  const fieldsOf = ({ flags, link, replaces, value }: KeyRow): unknown[] => [flags, link, replaces, value];
  if (one.rows.size !== other.rows.size) return false;
  for (const [key, row] of one.rows) {
    const twin = other.rows.get(key);
    if (twin !== row && !isDeepStrictEqual(twin && fieldsOf(twin), fieldsOf(row))) return false;
  }
  return isDeepStrictEqual([one.hidden, one.deletedSecrets], [other.hidden, other.deletedSecrets]);
}

/** Writes one row on each line, so that the difference between two releases shows the keys that have changed. */
export function encodeKeyTable(scope: Scope, { deletedSecrets, hidden, rows }: KeyTable): string {
  const baseLength = baseOfKeys(scope).length;
  const lines = [...rows.keys()].sort().map((name) => {
    const { flags, link, replaces, value } = rows.get(name)!;
    const key = name.slice(baseLength);
    const isText = value === undefined || typeof value === 'string';
    const content = isText ? { text: value } : { base64: value.toString('base64') };
    return JSON.stringify({ key, flags, link, replaces, ...content } satisfies StoredRow);
  });
  const secrets = deletedSecrets.size === 0 ? '' : `,"deletedSecrets":${JSON.stringify([...deletedSecrets].sort())}`;
  const text = `{"consulKeys":${FORMAT},"hidden":${JSON.stringify([...hidden].sort())}${secrets},"keys":[\n${lines.join(',\n')}\n]}\n`;
  // The escape keeps a name or a value from being masked like a secret, or reported as a misplaced mark.
  return text.replaceAll(/\{(?=encrypt\}|aes-gcm:)/gu, '\\u007b');
}

/** Parses a key table. It returns `undefined` for a document that has the table's name but is not a table. @throws NewerFormatError */
export function decodeKeyTable(scope: Scope, content: string): KeyTable | undefined {
  let stored: { consulKeys?: unknown; hidden?: unknown; deletedSecrets?: unknown; keys?: unknown } | null;
  try {
    stored = JSON.parse(content) as typeof stored;
  } catch {
    return undefined;
  }
  const { consulKeys: format, deletedSecrets, hidden, keys } = stored ?? {};
  if (typeof format === 'number' && format > FORMAT)
    throw new NewerFormatError(`${describeScope(scope)} ${KEY_TABLE}`, format, FORMAT);
  if (format !== FORMAT || !Array.isArray(hidden) || !Array.isArray(keys) || !keys.every(isStoredRow)) return undefined;
  const base = baseOfKeys(scope);
  const rows = new Map<string, KeyRow>();
  for (const { base64, flags, key, link, replaces, text } of keys) {
    // Any writer can edit the table, and must not be able to list a key of another scope that way.
    if (!isSameScope(scopeOfKey(base + key), scope)) continue;
    const value = base64 === undefined ? text : keyValueOf(Buffer.from(base64, 'base64'));
    rows.set(base + key, { flags, link, replaces, value });
  }
  const secrets = Array.isArray(deletedSecrets) ? deletedSecrets.map(String) : [];
  return { rows, hidden: new Set(hidden.map(String)), deletedSecrets: new Set(secrets) };
}

function isStoredRow(row: unknown): row is StoredRow {
  const { base64 = '', flags = '0', key, text = '' } = (row ?? {}) as Record<string, unknown>;
  return [base64, flags, key, text].every((field) => typeof field === 'string') && isUint64(flags as string);
}

/** Whether a text is a number as Consul writes its flags and indexes. */
export const isUint64 = (text: string): boolean => /^(?:0|[1-9]\d{0,19})$/u.test(text) && BigInt(text) < 2n ** 64n;
