import type { EncryptableDocument } from '../values/encryption/encrypted-document.js';
import { InvalidInputError } from '../values/errors.js';
import type { DeclaredKeys } from '../values/keys/declared-keys.js';
import { unreadInWords } from '../values/keys/describe.js';
import { documentId } from '../values/names.js';
import type { Surroundings } from './refusals.js';

/** The search for a similar name is slow, so a file with more new keys than this has only the first ones checked. */
const SEARCHES_MAX = 200;

/**
 * Refuses a new key that nobody reads and that looks like a misspelling of a declared one. Other unread keys get a note, because
 * configuration often precedes its code. The defaults of a namespace are never refused, because one team's declaration must not block
 * another team's release.
 * @throws InvalidInputError
 */
export async function checkReaders(
  document: EncryptableDocument,
  { authored, before, edited, reader }: Surroundings,
  declared: DeclaredKeys,
  mayRefuse: boolean,
): Promise<string[]> {
  if (!declared.isComplete || document.format === 'text') return [];
  const id = documentId(document);
  const changed = await reader.changedKeys(before.get(id), document);
  const unread = changed.map(({ name }) => name).filter((name) => declared.isUnread(name));
  if (unread.length === 0) return [];
  const stored = await Promise.all([...before.values()].map((each) => reader.keysOf(each)));
  // The author of a file that has both names, such as `host` and `hosts`, knows the difference.
  const written = await reader.keysOf(edited ? undefined : authored.get(id));
  for (const name of mayRefuse ? unread.slice(0, SEARCHES_MAX) : []) {
    const meant = stored.some((keys) => keys.has(name)) ? undefined : declared.meantBy(name);
    if (meant !== undefined && !written.has(meant))
      throw new InvalidInputError(name, `is read by no running replica; write ${meant}, or pass --force for a new key`);
  }
  return [unreadInWords(unread)];
}
