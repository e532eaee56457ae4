import type { ConfigDocument, DocumentFormat } from './documents.js';
import type { ValidationIssue } from './errors.js';
import { inheritedSpellings, joinSpellings, type Spellings, spellingIn } from './formats/spellings.js';
import { valueAt } from './look-up.js';
import { documentId, type DocumentKey } from './names.js';
import { isSharedDocument, type Target } from './references/marks.js';
import { hasReferences, Resolver } from './references/resolve.js';
import { mergeLayers } from './removals.js';
import { type ConfigTree, type ConfigValue, isTree } from './tree.js';

/** A document of one level, in the clear. */
export interface LevelDocument extends DocumentKey {
  readonly format: DocumentFormat;
  readonly content: string;
  /** The content read; parsed once, however many combinations of profiles use it. */
  readonly value: ConfigValue;
}

/** Documents and their tree, all levels laid over each other. */
export interface MergedConfig {
  readonly documents: ReadonlyMap<string, ConfigDocument>;
  readonly values: ConfigTree;
  /** The references that have no value, and therefore keep their marks. The field is absent if there are none. */
  readonly unresolved?: readonly ValidationIssue[];
}

/**
 * What a combination of profiles sees. The scopes come from the weakest to the strongest: the namespace's documents, the application's.
 * Within a scope, documents without a profile come first, then those of each profile in the order given: the last profile wins. Within
 * a profile, documents are merged in the order of their names. References are resolved last, so they follow every override.
 */
export function mergeLevels(scopes: readonly (readonly LevelDocument[])[], profiles: readonly string[]): MergedConfig {
  const seen = scopes.flatMap((scope) => inMergeOrder(scope, profiles));
  const inherited = seen.filter((document) => !isSharedDocument(document));
  const merged = mergeDocuments(inherited);
  if (!inherited.some(({ value }) => hasReferences(value))) return merged;
  const resolver = new Resolver(
    merged.values,
    mergeDocuments(seen.filter(isSharedDocument)).values,
    profiles,
    (target) => spellingOf(target, seen),
  );
  const values = resolver.resolve(merged.values);
  const documents = new Map([...merged.documents].map(([name, each]) => [name, withReferences(each, resolver)]));
  const { issues } = resolver;
  return { documents, values, ...(issues.length > 0 && { unresolved: issues }) };
}

/** A key that consists of one mark inherits the spelling of its target, which the document's own text may be unable to show. */
function withReferences(document: ConfigDocument, resolver: Resolver): ConfigDocument {
  if (!hasReferences(document.value)) return document;
  return withInheritedSpellings({ ...document, ...resolver.resolveDocument(document) }, () => {
    const referred = resolver.spellingsIn(document.value);
    const { inheritedSpellings: own } = document;
    return Object.keys(referred.values).length === 0 ? own : joinSpellings(own ? [own, referred] : [referred]);
  });
}

/** The spellings cost a second parse, so only a caller that asks for them pays. */
const withInheritedSpellings = (document: ConfigDocument, get: () => Spellings | undefined): ConfigDocument =>
  Object.defineProperty(document, 'inheritedSpellings', { get });

/** Returns how the strongest document that sets a target has written it, if that differs from its value. */
function spellingOf({ isShared, name }: Target, ordered: readonly LevelDocument[]): string | undefined {
  const setter = ordered.findLast(
    (document) => isSharedDocument(document) === isShared && valueAt(document.value, name) !== undefined,
  );
  return setter && spellingIn(setter, name.replaceAll(/\[(\d+)\]/gu, '.$1'));
}

/** Returns the references that have no value for these profiles, including those of shared values that nobody uses yet. */
export function findUnresolved(
  scopes: readonly (readonly LevelDocument[])[],
  profiles: readonly string[],
): ValidationIssue[] {
  const shared = mergeDocuments(inMergeOrder(scopes.at(-1)!, profiles).filter(isSharedDocument)).values;
  const resolver = new Resolver({}, shared, profiles);
  resolver.resolve(shared, true);
  return [...resolver.issues, ...(mergeLevels(scopes, profiles).unresolved ?? [])];
}

/** Lays documents over each other, the strongest last. */
function mergeDocuments(ordered: readonly LevelDocument[]): MergedConfig {
  const documents = new Map<string, ConfigDocument>();
  const trees: ConfigTree[] = [];
  const levelsByName = new Map<string, readonly LevelDocument[]>();
  for (const document of ordered) {
    const { name, format, content, value } = document;
    const under = documents.get(name)?.value;
    const merged = isTree(value) ? mergeLayers(isTree(under) ? [under, value] : [value]) : value;
    const levels = [...(levelsByName.get(name) ?? []), document];
    levelsByName.set(name, levels);
    documents.set(
      name,
      withInheritedSpellings({ name, format, content, value: merged }, () => inheritedSpellings(levels)),
    );
    if (isTree(value)) trees.push(value);
  }
  return { documents, values: mergeLayers(trees) };
}

/** The documents of this profile apply to the subscribers that name none, as the sections of Spring's profile `default` do. */
export const WITHOUT_PROFILE = 'without-profile';

/** The documents of the profile `eu.and.prod` apply to the subscribers that name both. */
export const profileOfPair = (one: string, other: string): string => [one, other].sort().join('.and.');

/** Whether subscribers get a profile without naming it. */
export const isImpliedProfile = (profile: string | undefined): boolean =>
  profile === WITHOUT_PROFILE || profile?.includes('.and.') === true;

/** Returns the profiles that a subscriber sees, the strongest last. A pair follows the later one of its profiles. */
export const profilesInEffect = (named: readonly string[]): readonly string[] =>
  named.length === 0
    ? [WITHOUT_PROFILE]
    : named.flatMap((profile, i) => [profile, ...named.slice(0, i).map((earlier) => profileOfPair(earlier, profile))]);

/** Whether a subscriber that names these profiles sees a document of this one. */
export const seesProfile = (named: readonly string[], profile: string | undefined): boolean =>
  profile === undefined || profilesInEffect(named).includes(profile);

/** Returns the documents of one scope that these profiles see, the strongest last. */
export function inMergeOrder<Document extends DocumentKey>(
  documents: readonly Document[],
  profiles: readonly string[],
): Document[] {
  return [undefined, ...profilesInEffect(profiles)].flatMap((profile) =>
    documents.filter((document) => document.profile === profile).sort((a, b) => (a.name < b.name ? -1 : 1)),
  );
}

/** Whether the values of one document hide those of another in the same scope, for every subscriber that sees both. */
export const overridesDocument = (one: DocumentKey, other: DocumentKey): boolean =>
  isSharedDocument(one) === isSharedDocument(other) &&
  (one.profile === other.profile ? one.name > other.name : other.profile === undefined);

/** All checks use these words, so that a warning which two of them find can be shown once. */
export const overrideWarning = (document: DocumentKey, name: string): string =>
  `the document ${documentId(document)} overrides ${name}; to change its value, set it with --document ${document.name}${document.profile === undefined ? '' : ` --profile ${document.profile}`}`;
