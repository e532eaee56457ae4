/** Turns the parts of another system into documents whose effective values are the ones that it serves. */
import {
  differingNames,
  flatKeysOf,
  isImpliedProfile,
  REMOVE_MARK,
  WITHOUT_PROFILE,
} from '@corral/live-config/internal';
import { isDeepStrictEqual } from 'node:util';
import { ImportError } from '../import-error.js';
import {
  describeView,
  effectiveValues,
  mergedValues,
  OTHER_PROFILE,
  type ParsedDocument,
  type Values,
  type View,
} from './effective-values.js';
import { contentOf, noteOn, some, type Source } from './source.js';

/** This document name sorts after the other documents of its layer, so that it overrides them. */
export const PRECEDENCE = 'zz-precedence';
const HEADING = '# Written by Corral: in the source these values override those of other documents.\n';
const DIFFERENCES_MAX = 10;

export interface Preserved {
  readonly documents: readonly ParsedDocument[];
  /** The applications and profiles whose values were compared. */
  readonly views: readonly View[];
  readonly notes: readonly string[];
}

/**
 * Compares every application without a profile, with each profile, and with the given combinations. Where the precedence of the source
 * differs, a further document pins the values that win there, and removes those that are absent there.
 * @throws ImportError that names the values which cannot be preserved
 */
export function preserveValues(source: Source, combinations: readonly (readonly string[])[] = []): Preserved {
  const placed = documentsOf(source);
  const applications = [...new Set(placed.flatMap(({ application }) => application ?? []))];
  const profiles = new Set([...placed.flatMap(({ profile }) => profile ?? []), ...(source.otherProfiles ?? [])]);
  // Nobody names the profile of a pair.
  const named = [...profiles].filter((profile) => !isImpliedProfile(profile));
  const profileSets = [[OTHER_PROFILE], [], ...named.map((profile) => [profile]), ...combinations];
  const documents: ParsedDocument[] = [];
  const views: View[] = [];
  const differences: string[] = [];
  const respelled = new Set<string>();
  let shared: readonly ParsedDocument[] = [];
  for (const application of [undefined, ...applications]) {
    const own = placed.filter((document) => document.application === application);
    const served = profileSets.map((set) => {
      const view = { application, profiles: set };
      return { view, values: mergedValues(source.served(application, set)) };
    });
    const pins = new Map<string | undefined, ParsedDocument>();
    const effective = (view: View): Values => effectiveValues([...shared, ...own, ...pins.values()], view);
    for (const { view, values } of served) {
      for (const pair of findRespelledNames(values)) respelled.add(pair);
      const last = view.profiles.at(-1) ?? WITHOUT_PROFILE;
      const profile = last === OTHER_PROFILE ? undefined : last;
      // A pin also applies when the profile is active alone, so it must not change the values of that case.
      const alone = view.profiles.length > 1 ? mergedValues(source.served(application, [last])) : values;
      const names = differingNames(values, effective(view)).filter((name) =>
        isDeepStrictEqual(alone.get(name), values.get(name)),
      );
      if (names.length > 0) pins.set(profile, withPins(pins.get(profile), { application, profile }, names, values));
    }
    differences.push(
      ...served.flatMap(({ view, values }) => describeDifferences(view, values, effective(view), source)),
    );
    documents.push(...own, ...pins.values());
    views.push(...served.slice(1).map(({ view }) => view));
    if (application === undefined) shared = [...documents];
  }
  if (differences.length > 0)
    throw notPreserved(
      [...new Set(differences)],
      differences.every((text) => text.includes('; ')) ? undefined : source.remedy,
    );
  const spellings = noteOn('use one spelling for these keys, because Spring may otherwise take the overridden value', [
    ...respelled,
  ]);
  return { documents, views, notes: [...source.notes, ...notesOn(documents), ...spellings] };
}

function documentsOf({ parts }: Source): ParsedDocument[] {
  const layers = new Map<string, ParsedDocument[]>();
  for (const { application, name, profiles, format, content, value } of parts) {
    for (const profile of profiles) {
      const key = JSON.stringify([application, profile, name]);
      layers.set(key, [...(layers.get(key) ?? []), { application, profile, name, format, content, value }]);
    }
  }
  // Documents are merged in the order of their names.
  return [...layers.values()].flatMap((layer) =>
    layer.map((document, i) =>
      i === 0
        ? document
        : { ...document, name: `${document.name}-${String(i + 1).padStart(String(layer.length).length, '0')}` },
    ),
  );
}

function withPins(
  before: ParsedDocument | undefined,
  place: Pick<ParsedDocument, 'application' | 'profile'>,
  names: readonly string[],
  values: Values,
): ParsedDocument {
  const pinned = new Map([
    ...mergedValues(before === undefined ? [] : [before]),
    ...names.map((name) => [name, values.has(name) ? values.get(name) : REMOVE_MARK] as const),
  ]);
  const lines = [...pinned].map(([name, value]) => `${JSON.stringify(name)}: ${JSON.stringify(value)}\n`);
  return { ...place, name: PRECEDENCE, ...contentOf('yaml', HEADING + lines.join(''), PRECEDENCE) };
}

/** Describes how the values differ. The values themselves are not quoted, because they may be secrets. */
function describeDifferences(view: View, served: Values, effective: Values, { keepsCiphers }: Source): string[] {
  // A removal leaves its section behind, which is empty and so has no value.
  const isLeftover = (name: string): boolean => !served.has(name) && isDeepStrictEqual(effective.get(name), {});
  const differing = differingNames(served, effective)
    .filter((name) => !isLeftover(name))
    .map((name) =>
      served.has(name)
        ? `${name} would get another value`
        : `${name} has no value in the source, but would inherit one`,
    );
  const cipher = [...served].filter(([, value]) => keepsCiphers !== true && /"\{cipher\}/u.test(JSON.stringify(value)));
  return [
    ...differing,
    ...findAmbiguousNames(served).map(
      (name) => `${name} overrides an entry that is written another way; write the whole list or map in one way`,
    ),
    ...cipher.map(([name]) => `${name} is encrypted with {cipher}; replace it by {encrypt} and the decrypted value`),
  ].map((text) => `${describeView(view)}: ${text}`);
}

/**
 * Finds names that Spring reads as one and Corral as two, such as `hosts[1]` beside the list `hosts`, or `codes[200]` beside `codes.200`.
 */
function findAmbiguousNames(values: Values): string[] {
  return [...values.keys()].filter((name) => {
    if (!name.includes('[')) return false;
    const spellings = [name.replace(/\.?\[([^\]]*)\]/gu, '.$1'), name.replace(/(?<!\.)\[/gu, '.[')];
    return (
      Array.isArray(values.get(name.slice(0, name.indexOf('[')))) ||
      spellings.some((other) => other !== name && values.has(other))
    );
  });
}

/** Spring binds `read-timeout` and `readTimeout` to one field. They may also be two keys of a map, so neither can be dropped. */
function findRespelledNames(values: Values): string[] {
  const spellings = new Map<string, string>();
  return [...values].flatMap(([name, value]) => {
    const relaxed = name.toLowerCase().replaceAll(/[-_]/gu, '');
    const other = spellings.get(relaxed) ?? name;
    spellings.set(relaxed, other);
    return isDeepStrictEqual(values.get(other), value) ? [] : `${other} and ${name}`;
  });
}

/** An import would change values. */
export class NotPreservedError extends ImportError {
  /** Each line names a value, and how it would differ. */
  readonly differences: readonly string[];

  constructor(message: string, differences: readonly string[]) {
    super(message);
    this.differences = differences;
  }
}

/** Builds the error for values that would differ. @param remedy is absent if each difference names its own remedy */
export function notPreserved(differences: readonly string[], remedy: string | undefined): ImportError {
  const more = differences.length - DIFFERENCES_MAX;
  const lines = [...differences.slice(0, DIFFERENCES_MAX), ...(more > 0 ? [`and ${more} more`] : [])];
  const text = `nothing was imported, because values would differ:${lines.map((line) => `\n  ${line}`).join('')}`;
  return new NotPreservedError(remedy === undefined ? text : `${text}\n${remedy}`, lines);
}

function notesOn(documents: readonly ParsedDocument[]): string[] {
  const placeholders = documents
    .flatMap(({ value }) => [...flatKeysOf(value)])
    .flatMap(([name, value]) => (JSON.stringify(value).includes('${') ? name : []));
  return [
    ...documents
      .filter(({ name }) => name === PRECEDENCE)
      .map((document) => {
        const view = describeView({
          application: document.application,
          profiles: document.profile === undefined ? [] : [document.profile],
        });
        return `${view}: the document ${PRECEDENCE} keeps the precedence of the source for ${some([...mergedValues([document]).keys()])}`;
      }),
    ...noteOn('Corral does not resolve ${…} placeholders; they stay text in', [...new Set(placeholders)]),
  ];
}
