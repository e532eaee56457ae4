/**
 * Several applications may get one part of a source, as with a public namespace of Apollo. Its values are stored once, as shared values
 * named `PART.KEY`, and each application gets the part with a reference in the place of each value.
 */
import type { ConfigValue } from '@corral/live-config';
import {
  ENCRYPT_MARK,
  flatKeysOf,
  isEncrypted,
  isSharedDocument,
  literalOf,
  markOf,
  MASK,
  mayHaveSecrets,
  replaceScalars,
  scalarsOf,
  SHARED_DOCUMENT,
  targetsIn,
  UNENCRYPTED_MARK,
  unmarkedSecretsOf,
  type WrittenScalar,
} from '@corral/live-config/internal';
import { ImportError } from '../import-error.js';
import type { ImportedDocument } from './imported-document.js';
import { contentOf, type Part, type Source } from './source.js';

/** A document that the target namespace has already. */
export type StoredDocument = ImportedDocument & { readonly encrypted: boolean };

/** A shared value as YAML writes it, with and without the mark that the release needs. */
interface Literals {
  readonly plain: string;
  readonly marked: string;
}

/** Whether an earlier import has stored the common parts as copies, which may have been edited since. */
export function hasCopies({ parts }: Source, stored: readonly StoredDocument[]): boolean {
  const common = parts.filter(({ commonName }) => commonName !== undefined);
  const earlier = stored.filter((each) =>
    common.some(({ application, name }) => application === each.application && name === each.name),
  );
  return earlier.length > 0 && !earlier.some(({ content }) => targetsIn(content).some(({ isShared }) => isShared));
}

/** Returns the source with references in its common parts, and with the shared values that those need. */
export function shareValues(source: Source, stored: readonly StoredDocument[]): Source {
  const hasSecrets = stored.some(mayHaveSecrets);
  const byProfile = new Map<string | undefined, Map<string, Literals>>();
  const parts = source.parts.map((part) => {
    if (part.commonName === undefined || part.format === 'text') return part;
    const [profile] = part.profiles;
    const before = storedValues(stored, profile);
    // The defaults are released first, while the applications still refer to the old values, so an import removes no shared value.
    const shared = byProfile.get(profile) ?? new Map([...before].map(([name, value]) => [name, literalsOf(value)]));
    byProfile.set(profile, shared);
    // A namespace remembers which keys have been secrets, and the mark of a plain value would override that.
    const mayBePlain = (name: string): boolean => (before.has(name) ? !isSecret(before.get(name)) : !hasSecrets);
    return withReferences(part, shared, mayBePlain);
  });
  const ofDefaults = [...byProfile].flatMap(([profile, shared]) =>
    shared.size > 0 ? sharedPart(profile, shared) : [],
  );
  return { ...source, parts: [...ofDefaults, ...parts] };
}

/** Moves the values of a part into `shared`. */
function withReferences(part: Part, shared: Map<string, Literals>, mayBePlain: (name: string) => boolean): Part {
  const { content, format, name: document } = part;
  const secrets = new Set(unmarkedSecretsOf({ ...part, encrypted: false }).map(({ pointer }) => pointer));
  const replacements = scalarsOf(format, content, document).flatMap((scalar) => {
    const name = part.commonName + scalar.pointer.replaceAll(/\/|\[(\d+)\]/gu, '.$1');
    const mark = markOf({ name, isShared: true });
    if (!canBeShared(scalar) || targetsIn(mark)[0]?.name !== name) return [];
    const { kind, pointer, text } = scalar;
    const plain = kind === 'string' ? JSON.stringify(text) : text;
    // Every shared string would be encrypted otherwise, and viewers could no longer read a host or a limit.
    const isPlain = kind === 'string' && !secrets.has(pointer) && !text.startsWith(ENCRYPT_MARK) && mayBePlain(name);
    const needsMark = isPlain && !text.startsWith(UNENCRYPTED_MARK);
    shared.set(name, { plain, marked: needsMark ? JSON.stringify(UNENCRYPTED_MARK + text) : plain });
    return { scalar, literal: literalOf(format, mark) };
  });
  return { ...part, ...contentOf(format, replaceScalars(content, replacements), document) };
}

/** A reference cannot stand for null, and a value's own marks would mean something else among the shared values. */
const canBeShared = ({ kind, text }: WrittenScalar): boolean =>
  kind === 'other' ? /^(?:true|false)$/iu.test(text) : !text.includes('{corral:');

function sharedPart(profile: string | undefined, shared: ReadonlyMap<string, Literals>): Part {
  const textOf = (form: keyof Literals): string =>
    [...shared].map(([name, literals]) => `${JSON.stringify(name)}: ${literals[form]}\n`).join('');
  // The value is what a subscriber gets, so it has no marks.
  const { value } = contentOf('yaml', textOf('plain'), SHARED_DOCUMENT);
  return { name: SHARED_DOCUMENT, profiles: [profile], format: 'yaml', content: textOf('marked'), value };
}

function storedValues(stored: readonly StoredDocument[], profile: string | undefined): Map<string, ConfigValue> {
  const found = stored.find((each) => isSharedDocument(each) && each.profile === profile);
  if (found?.encrypted === true)
    throw new ImportError(
      `${SHARED_DOCUMENT} is encrypted as a whole, so the import cannot add to it; publish it as an ordinary document, in which each value is encrypted`,
    );
  return new Map(found && flatKeysOf(contentOf(found.format, found.content, found.name).value));
}

const isSecret = (value: ConfigValue | undefined): boolean =>
  typeof value === 'string' && (value === MASK || isEncrypted(value));

function literalsOf(value: ConfigValue): Literals {
  const plain = JSON.stringify(value);
  const needsMark = typeof value === 'string' && !isSecret(value);
  return { plain, marked: needsMark ? JSON.stringify(UNENCRYPTED_MARK + value) : plain };
}
