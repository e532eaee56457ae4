/** A new key is created by naming it, so a misspelt one would be released, reach nobody, and count as applied. */
import { runWithin, type TimeBudget } from '../values/background/run-in-background.js';
import type { EncryptableDocument } from '../values/encryption/encrypted-document.js';
import { InvalidInputError } from '../values/errors.js';
import type { DeclaredKeys } from '../values/keys/declared-keys.js';
import { findNearMisses } from '../values/keys/near-misses.js';
import { documentId } from '../values/names.js';
import type { Surroundings } from './refusals.js';

/** A search among more names than this runs in a worker thread, because it would take over 10 ms. */
const INLINE_NAMES_MAX = 500;
const MAY_HAVE_FLAGS = /flags/u;

interface NewKey {
  readonly name: string;
  readonly document: EncryptableDocument;
}

interface Search {
  readonly keys: readonly NewKey[];
  readonly known: readonly string[];
  readonly problem: string;
}

/**
 * Refuses a new key that looks like a misspelling of a declared key or of a flag. `written` are the documents that change.
 * @throws InvalidInputError
 */
export async function checkKeysAreMeant(
  written: readonly EncryptableDocument[],
  around: Surroundings,
  declared: DeclaredKeys,
  budget: TimeBudget,
): Promise<void> {
  const { after, before, inherited } = around;
  const hasFlags = [...before.values(), ...inherited].some(mayHaveFlags);
  if (!hasFlags && declared.byName.size === 0) return;
  const stored = await namesIn([...before.values(), ...inherited], around);
  const keys: NewKey[] = [];
  for (const document of written.filter(({ format }) => format !== 'text')) {
    for (const { name } of await around.reader.changedKeys(before.get(documentId(document)), document))
      if (!stored.has(name)) keys.push({ name, document });
  }
  if (keys.length === 0) return;
  // A subscriber that may read any key has its own names for those, so it does not explain a near miss within another's section.
  const undeclared = keys.filter(({ name }) => !declared.covers(name) && (declared.isComplete || name.includes('.')));
  const problem = declared.isComplete ? 'is read by no running replica' : 'is not declared by any running replica';
  await refuse({ keys: undeclared, known: [...declared.byName.keys()], problem }, around, budget);
  if (!hasFlags) return;
  // A file that renames a flag no longer has the old name.
  const staying = flagsAmong(await namesIn([...after, ...inherited].filter(mayHaveFlags), around));
  const flags = flagsAmong(stored);
  const newFlags = keys.flatMap((key) => ({ ...key, name: flagOf(key.name) })).filter(({ name }) => !flags.has(name));
  const known = [...flags].filter((flag) => staying.has(flag));
  await refuse({ keys: newFlags, known, problem: 'is new, and looks like a misspelt flag' }, around, budget);
}

const mayHaveFlags = ({ content, encrypted }: EncryptableDocument): boolean =>
  encrypted || MAY_HAVE_FLAGS.test(content);

/** `flags.beta.state` belongs to the flag `flags.beta`. */
const flagOf = (name: string): string => name.split('.', 2).join('.');

const flagsAmong = (names: Iterable<string>): Set<string> =>
  new Set([...names].filter((name) => name.startsWith('flags.')).map(flagOf));

async function namesIn(
  documents: readonly EncryptableDocument[],
  { inherited, reader }: Surroundings,
): Promise<Set<string>> {
  const names = new Set<string>();
  for (const document of documents.filter(({ format }) => format !== 'text'))
    for (const name of (await reader.keysOf(document, !inherited.includes(document))).keys()) names.add(name);
  return names;
}

async function refuse({ keys, known, problem }: Search, around: Surroundings, budget: TimeBudget): Promise<void> {
  if (keys.length === 0 || known.length === 0) return;
  const names = keys.map(({ name }) => name);
  const found =
    names.length + known.length <= INLINE_NAMES_MAX
      ? findNearMisses(names, known)
      : ((await runWithin({ kind: 'near-misses', names, known }, budget, 'changes')) as (string | null)[]);
  const authoredNames = new Map<EncryptableDocument, Set<string>>();
  for (const [i, { document, name }] of keys.entries()) {
    // A worker thread answers in JSON, which has only null.
    const meant = found[i] ?? undefined;
    if (meant === undefined) continue;
    if (!authoredNames.has(document)) {
      const file = around.edited ? undefined : around.authored.get(documentId(document));
      const own = await namesIn(file === undefined ? [] : [file], around);
      authoredNames.set(document, new Set([...own, ...flagsAmong(own)]));
    }
    // The author of a file that has both names, such as `host` and `hosts`, knows the difference.
    if (!authoredNames.get(document)!.has(meant))
      throw new InvalidInputError(name, `${problem}; write ${meant}, or pass --force for a new key`);
  }
}
