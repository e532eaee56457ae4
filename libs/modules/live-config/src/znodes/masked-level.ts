import type { StoredDocument } from '../values/documents.js';
import type { LevelDocument } from '../values/effective.js';
import { hasEncryptedValues } from '../values/encryption/encrypted-document.js';
import { keyIdOf, MASK, maskTokens } from '../values/encryption/encrypted-value.js';
import type { KeyRing } from '../values/encryption/key-ring.js';
import type { Scope } from '../values/names.js';
import { type ConfigValue, isTree } from '../values/tree.js';
import { asStored, clearDocument, levelDocument } from './levels.js';

/**
 * A document with `{encrypted}` in the place of every secret. One that is encrypted whole keeps its names if the key is at hand:
 * without them, values that it overrides would be shown as effective.
 */
export function maskedLevel(document: StoredDocument, scope: Scope, keys: KeyRing | undefined): LevelDocument {
  const { content, encrypted } = document;
  if (!encrypted) {
    const level = levelDocument(asStored(document));
    if (!hasEncryptedValues(content)) return level;
    const value = mapLeaves(level.value, (leaf) => (typeof leaf === 'string' ? maskTokens(leaf) : leaf));
    return { ...level, content: maskTokens(content), value };
  }
  const hasKey = keys?.key(keyIdOf(content) ?? '') !== undefined;
  if (!hasKey) return levelDocument({ ...document, format: 'text', content: MASK });
  const level = levelDocument(clearDocument(document, scope, keys));
  return { ...level, content: MASK, value: mapLeaves(level.value, () => MASK) };
}

export function mapLeaves(value: ConfigValue, change: (leaf: ConfigValue) => ConfigValue): ConfigValue {
  if (Array.isArray(value)) return (value as readonly ConfigValue[]).map((item) => mapLeaves(item, change));
  if (!isTree(value)) return change(value);
  return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, mapLeaves(item, change)]));
}
