import { InvalidInputError, TooLargeError } from './errors.js';
import { limits } from './limits.js';

/*
 * Names become parts of znode paths and of file names, so they are checked once, here, at the door. A name begins with a letter or
 * a digit and goes on with letters, digits, `.`, `_` and `-`. So there is no `..`, no slash, no NUL and no blank in any, and what the
 * module itself adds beside them (`_defaults`, `dev,eu:instance`) can never be mistaken for one.
 */

/**
 * The unit of a release, which is an application of a namespace. Without an application, the scope is the defaults that all applications of
 * the namespace inherit.
 */
export interface Scope {
  readonly namespace: string;
  /** The application. It is absent for the namespace's defaults. */
  readonly application?: string | undefined;
}

/** An application, with the profiles through which its configuration is read. See `mergeLevels` for what overrides what. */
export interface ProfiledScope extends Scope {
  readonly application: string;
  readonly profiles: readonly string[];
}

/** A document within a scope. */
export interface DocumentKey {
  /** The profile that the document is for. Without a profile, the document applies to all of them. */
  readonly profile?: string | undefined;
  readonly name: string;
}

/** One key of one document. */
export interface DocumentKeyName {
  /** The document, as `name` or `profile/name`. */
  readonly document: string;
  /** The dotted name. It is empty for a document without keys. */
  readonly name: string;
}

/** A valid name of a namespace, an application, a profile or a document. */
export const NAME_PATTERN = /^[A-Za-z0-9][A-Za-z0-9._-]{0,127}$/u;

/** Checks one name. @throws InvalidInputError | TooLargeError naming the field. */
export function checkName(field: string, name: unknown): string {
  if (typeof name !== 'string') throw new InvalidInputError(field, `must be a string, not ${typeName(name)}`);
  if (name === '') throw new InvalidInputError(field, 'must not be empty');
  if (name.length > limits.nameLengthMax) {
    throw new TooLargeError(`length of ${field}`, name.length, limits.nameLengthMax);
  }
  if (!NAME_PATTERN.test(name)) {
    const shown = JSON.stringify(name);
    throw new InvalidInputError(
      field,
      `must begin with a letter or digit and hold only A-Z a-z 0-9 . _ -, not ${shown}`,
    );
  }
  return name;
}

/** Reads and checks a scope, also one written as `shop/cart` or `shop`. @throws InvalidInputError | TooLargeError */
export function checkScope(scope: Scope | string): Scope {
  const { namespace, application } = typeof scope === 'string' ? parseScope(scope) : scope;
  checkName('namespace', namespace);
  return application === undefined ? { namespace } : { namespace, application: checkName('application', application) };
}

function parseScope(text: string): Scope {
  const [namespace = '', application, ...more] = text.split('/');
  if (more.length === 0) return { namespace, application };
  throw new InvalidInputError('scope', `must be namespace/application, not ${JSON.stringify(text)}`);
}

/** The same for an application that is read through profiles. @throws InvalidInputError | TooLargeError */
export function checkProfiledScope(scope: Scope | ProfiledScope | string, profiles?: readonly string[]): ProfiledScope {
  const { namespace, application } = checkScope(scope);
  if (application === undefined)
    throw new InvalidInputError('scope', 'must name an application: namespace/application');
  const own = typeof scope === 'object' && 'profiles' in scope ? scope.profiles : undefined;
  return { namespace, application, profiles: checkProfiles(profiles ?? own ?? []) };
}

/** Checks a list of profiles: few, and none twice. @throws InvalidInputError | TooLargeError */
export function checkProfiles(profiles: readonly string[]): readonly string[] {
  const given: unknown = profiles;
  if (!Array.isArray(given)) throw new InvalidInputError('profiles', `must be a list, not ${typeName(given)}`);
  if (profiles.length > limits.profilesMax) {
    throw new TooLargeError('number of profiles', profiles.length, limits.profilesMax);
  }
  profiles.forEach((profile, i) => {
    checkName(`profiles[${i}]`, profile);
    if (profiles.indexOf(profile) !== i) throw new InvalidInputError(`profiles[${i}]`, `"${profile}" is there twice`);
  });
  return profiles;
}

/** Checks which document is meant. `field` is put before the names in errors: `changes[3]`. @throws InvalidInputError | TooLargeError */
export function checkDocumentKey(key: DocumentKey, field = ''): DocumentKey {
  const prefix = field === '' ? '' : `${field}.`;
  const name = checkName(`${prefix}name`, key.name);
  return key.profile === undefined ? { name } : { profile: checkName(`${prefix}profile`, key.profile), name };
}

/** Checks labels: few, with names as keys and short values. @throws InvalidInputError | TooLargeError */
export function checkLabels(labels: Readonly<Record<string, string>>): Readonly<Record<string, string>> {
  const entries = Object.entries(labels);
  if (entries.length > limits.labelsMax) throw new TooLargeError('number of labels', entries.length, limits.labelsMax);
  for (const [key, value] of entries) {
    checkName(`label "${key}"`, key);
    checkText(`labels.${key}`, value, limits.nameLengthMax);
  }
  return labels;
}

/** Checks a text for people: a string of bounded length. @throws InvalidInputError | TooLargeError */
export function checkText(field: string, text: unknown, lengthMax: number = limits.commentLengthMax): string {
  if (typeof text !== 'string') throw new InvalidInputError(field, `must be a string, not ${typeName(text)}`);
  if (text.length > lengthMax) throw new TooLargeError(`length of ${field}`, text.length, lengthMax);
  return text;
}

/** A document as people write it: `name`, or `profile/name`. Also its identity within a scope. */
export function documentId({ profile, name }: DocumentKey): string {
  return profile === undefined ? name : `${profile}/${name}`;
}

/** A scope as people write it: `shop/cart`, or `shop` for the defaults of the namespace. */
export function describeScope({ namespace, application }: Scope): string {
  return application === undefined ? namespace : `${namespace}/${application}`;
}

/** What kind of value it is, in words. */
export function typeName(value: unknown): string {
  return value === null ? 'null' : Array.isArray(value) ? 'a list' : typeof value;
}

/** This document lists the keys that were written through Consul's API. */
export const KEY_TABLE = 'consul-keys';
/** This document of each profile holds the values of those keys. */
export const PROPERTIES_DOCUMENT = 'properties';

export const byId = <Document extends DocumentKey>(documents: readonly Document[]): Map<string, Document> =>
  new Map(documents.map((each) => [documentId(each), each]));

/** Below this length, one letter makes another word, as in `cart` and `card`. */
const WORD_LENGTH_MIN = 5;
/** Shorter words are codes, such as `us`, `aus`, `se` and `es`. */
const CODE_LENGTH_MAX = 2;

/** Whether two names differ by one slip of the finger. Siblings such as `web` and `web2`, or `shop-uk` and `shop-us`, do not. */
export function isSlipOf(name: string, known: string): boolean {
  const [one = '', other = ''] = [name, known].map((each) => each.toLowerCase().replaceAll('_', '-'));
  if (one === other) return name !== known;
  const stemOf = (each: string): string => each.replace(/-[a-z]$|-?\d+/gu, '');
  if (one === '' || stemOf(one) === stemOf(other)) return false;
  let [from, to] = [0, 1];
  while (one[from] === other[from]) from += 1;
  while (to <= Math.min(one.length, other.length) - from && one.at(-to) === other.at(-to)) to += 1;
  const [a = '', b = ''] = [one, other].map((each) => each.slice(from, each.length - to + 1));
  const wordLength = Math.min(...[one, other].map((each) => wordAround(each, from).length));
  const movesSeparator = /[-.]/u.test(a + b);
  if (a.length === 1 && b.length === 1) return movesSeparator || wordLength >= WORD_LENGTH_MIN;
  if (!movesSeparator && wordLength <= CODE_LENGTH_MAX) return false;
  return a.length + b.length === 1 || (a.length === 2 && b === `${a[1]}${a[0]}`);
}

/** Teams and frameworks spell one environment in these ways: Spring's profile is often `prod`, and `NODE_ENV` is `production`. */
const ENVIRONMENT_SPELLINGS: readonly (readonly string[])[] = [
  ['prod', 'production', 'prd'],
  ['dev', 'development', 'develop'],
  ['stage', 'staging', 'stg'],
  ['test', 'testing'],
];

/** Whether a profile is probably meant to be the known one. */
export function isMisspeltProfile(name: string, known: string): boolean {
  const areOneEnvironment = (spellings: readonly string[]): boolean =>
    spellings.includes(name.toLowerCase()) && spellings.includes(known.toLowerCase());
  return name !== known && (isSlipOf(name, known) || ENVIRONMENT_SPELLINGS.some(areOneEnvironment));
}

const wordAround = (name: string, at: number): string =>
  /[^-.]*$/u.exec(name.slice(0, at))![0] + /^[^-.]*/u.exec(name.slice(at))![0];
