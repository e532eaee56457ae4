import { differingNames, valueAt } from '@corral/live-config/internal';
import { posix } from 'node:path';
import { ImportError } from '../import-error.js';
import { mergedValues } from './effective-values.js';
import { applicationOf, SHARED, type SourceFile } from './imported-document.js';
import { noteOn, type Part, some, type Source } from './source.js';
import { type SpringDocument, springDocuments } from './spring-documents.js';
import { isUsualProfile, type Place, placeAmong, placesOf } from './spring-names.js';

/** The weakest first. */
const ENDINGS = ['.yaml', '.yml', '.properties'];
/** Spring activates it for an application that names no profile. */
const DEFAULT = 'default';
/** These make the server merge further files, or fewer. */
const UNSUPPORTED = /^spring\.(?:profiles\.(?:include|group|default)|config\.(?:import|activate))(?:$|[.[])/u;

export interface SpringOptions {
  readonly applications?: readonly string[] | undefined;
  readonly searchPaths?: readonly string[] | undefined;
  /** Applications without a profile will name the profile `default`. */
  readonly keepDefaultProfile?: boolean | undefined;
}

interface SpringFile extends FolderEntry {
  readonly path: string;
  readonly ending: string;
  readonly source: SourceFile;
}

interface ReadFile extends SpringFile {
  readonly location: Location;
  readonly documents: readonly SpringDocument[];
}

interface SpringPart extends Part {
  readonly file: string;
  readonly location: Location;
  /** The profile in the name of its file. */
  readonly fileProfile: string | undefined;
  /** Every profile that its file, its folder or its activation names. */
  readonly named: readonly string[];
  isActive(profiles: readonly string[]): boolean;
}

/**
 * The directory of a Spring Cloud Config server. Its precedence, from the weakest: files without a profile in their name, then those of
 * each profile; among them by folder, shared before own, by ending, and by the order within a file.
 * @throws ImportError if a file is invalid or ambiguous, or means something that documents cannot express
 */
export function fromSpring(all: readonly SourceFile[], options: SpringOptions = {}): Source {
  const visible = all.filter(({ path }) => !/(?:^|\/)\./u.test(path));
  const files = visible.flatMap((source): SpringFile[] => {
    const { dir: folder, ext: ending, name: stem } = posix.parse(source.path);
    return ENDINGS.includes(ending) ? [{ path: source.path, folder, stem, ending, source }] : [];
  });
  const searchPaths = options.searchPaths ?? inferSearchPaths(files);
  const read = readSearched(files, searchPaths, options);
  const parts = partsOf(read, options);
  const isOwn = (part: SpringPart, application: string | undefined): boolean =>
    [undefined, application].includes(part.application);
  const served = (application: string | undefined, profiles: readonly string[]): SpringPart[] => {
    const active = parts.filter((part) => isOwn(part, application) && part.isActive(profiles));
    const later = (a: string | undefined, b: string | undefined): number =>
      profiles.indexOf(a ?? '') - profiles.indexOf(b ?? '');
    return active.sort(
      (a, b) =>
        later(a.fileProfile, b.fileProfile) ||
        a.location.rank - b.location.rank ||
        later(a.location.profile, b.location.profile),
    );
  };
  if (options.keepDefaultProfile !== true) checkDefaultProfile(parts, served);
  const imported = new Set(parts.map(({ file }) => file));
  const isLatin1 = ({ ending, source }: SpringFile): boolean =>
    ending === '.properties' && /^(?!\s*[#!]).*\P{ASCII}/mu.test(source.text);
  const unserved = files.map(({ path }) => path).filter((path) => !imported.has(path));
  const unsupported = visible.map(({ path }) => path).filter((path) => /\.(?:json|xml)$/u.test(path));
  return {
    parts,
    otherProfiles: parts.flatMap(({ named }) => named),
    served,
    remedy:
      'In Corral a profile cannot remove values, and the last of several profiles wins. Replace a negation such as "!prod" by a list of profiles, and documents within a file by files of their profiles.',
    skipped: [...unserved, ...unsupported],
    notes: [
      ...noteOn('assumed the search paths', options.searchPaths === undefined ? searchPaths : []),
      ...noteOn('skipped files that are empty, or that the server does not serve to these applications', unserved),
      ...noteOn('skipped files that are neither YAML nor properties', unsupported),
      ...noteOn(
        'letters beyond ASCII are imported as written; if these files are UTF-8, Spring garbles them',
        read.filter(isLatin1).map(({ path }) => path),
      ),
    ],
  };
}

function readSearched(
  files: readonly SpringFile[],
  searchPaths: readonly string[],
  { applications }: SpringOptions,
): ReadFile[] {
  const isApplication = (name: string): boolean => applications?.includes(name) ?? !isUsualProfile(name);
  return files.flatMap((file) => {
    const location = locationOf(file.folder, searchPaths, isApplication);
    const isWanted = applications === undefined || placeAmong(file.stem, applications) !== undefined;
    if (location === undefined || !isWanted) return [];
    const documents = springDocuments(
      file.ending === '.properties' ? 'properties' : 'yaml',
      file.source.text,
      file.path,
    );
    return [{ ...file, location, documents }];
  });
}

/** The weakest first, for any one profile. */
function partsOf(files: readonly ReadFile[], { applications }: SpringOptions): SpringPart[] {
  const documents = files.flatMap((file) => file.documents);
  const places = placesOf(
    files.filter(({ location }) => location.application === undefined).map(({ stem }) => stem),
    {
      applications,
      declared: [
        ...files.flatMap(({ location }) => location.application ?? []),
        ...documents
          .map(({ value }) => valueAt(value, 'spring.application.name'))
          .filter((name) => typeof name === 'string'),
      ],
      profiles: [
        ...files.flatMap(({ location }) => location.profile ?? []),
        ...documents.flatMap(({ activation = [] }) => activation.flatMap(profilesIn)),
      ],
    },
  );
  return files
    .flatMap((file) => {
      const { application } = file.location;
      const place = application === undefined ? places.get(file.stem) : placeAmong(file.stem, [application]);
      const isUnlisted =
        application !== undefined && application !== SHARED && applications?.includes(application) === false;
      if (place === undefined || isUnlisted) return [];
      const rank = [
        Number(place.profile !== undefined),
        file.location.rank,
        file.folder,
        Number(place.application !== undefined),
        ENDINGS.indexOf(file.ending),
      ];
      return [{ file, place, rank }];
    })
    .sort((a, b) =>
      a.rank.reduce<number>((order, step, i) => order || Number(step > b.rank[i]!) - Number(step < b.rank[i]!), 0),
    )
    .flatMap(({ file, place }) => file.documents.map((document) => partOf(file, place, document)));
}

function partOf({ location, path }: ReadFile, place: Place, { activation, ...content }: SpringDocument): SpringPart {
  const unsupported = [...mergedValues([content]).keys()].find((name) => UNSUPPORTED.test(name));
  if (unsupported !== undefined) {
    throw new ImportError(
      `${path}: ${unsupported} changes which files Spring merges; remove it, and let subscribers name all their profiles`,
    );
  }
  const required = [place.profile, location.profile].filter((profile) => profile !== undefined);
  const isActive = (profiles: readonly string[]): boolean =>
    required.every((profile) => profiles.includes(profile)) &&
    (activation?.some((expression) => matches(expression, profiles)) ?? true);
  const named = [...new Set([...required, ...(activation ?? []).flatMap(profilesIn)])];
  const profiles = isActive([]) ? [undefined] : named.filter((profile) => isActive([profile]));
  if (
    profiles.length === 0 ||
    (isActive(named) && !isActive([]) && activation?.some((expression) => /&(?!\s*!)/u.test(expression)) === true)
  ) {
    throw new ImportError(
      `${path} has values that need the profiles ${named.join(' and ')} at once; give them a profile of their own`,
    );
  }
  const application = place.application ?? applicationOf(location.application ?? SHARED);
  return {
    ...content,
    application,
    profiles,
    name: 'main',
    file: path,
    location,
    fileProfile: place.profile,
    named,
    isActive,
  };
}

function checkDefaultProfile(parts: readonly SpringPart[], served: Source['served']): void {
  for (const { application, file } of parts.filter(({ named }) => named.includes(DEFAULT))) {
    const names = differingNames(mergedValues(served(application, [])), mergedValues(served(application, [DEFAULT])));
    if (names.length === 0) continue;
    throw new ImportError(
      `${file}: Spring activates the profile default for applications that name none, and Corral does not, so ${some(names)} would differ. ` +
        'Let those applications subscribe with the profile default, and pass --keep-default-profile',
    );
  }
}

const tokensOf = (expression: string): string[] => expression.match(/[()&|!]|[^()&|!\s]+/gu) ?? [];

/** The profiles that an expression such as `dev | test` names. */
const profilesIn = (expression: string): string[] => tokensOf(expression).filter((token) => !'()&|!'.includes(token));

/** Whether one of Spring's profile expressions holds. @throws ImportError if it is malformed */
function matches(expression: string, active: readonly string[]): boolean {
  const tokens = tokensOf(expression);
  const fail = (): never => {
    throw new ImportError(`"${expression}" is not a profile expression`);
  };
  const operand = (): boolean => {
    const token = tokens.shift() ?? fail();
    if (token === '!') return !operand();
    if (token !== '(') return '&|)'.includes(token) ? fail() : active.includes(token);
    const inner = sequence();
    return tokens.shift() === ')' ? inner : fail();
  };
  // Spring does not let `&` and `|` mix without parentheses.
  const sequence = (): boolean => {
    const operands = [operand()];
    const [operator] = tokens;
    while ((operator === '&' || operator === '|') && tokens[0] === operator) {
      tokens.shift();
      operands.push(operand());
    }
    return operator === '&' ? operands.every(Boolean) : operands.some(Boolean);
  };
  const result = sequence();
  return tokens.length === 0 ? result : fail();
}

// The folders in which a Spring Cloud Config server looks: its root, and then its `search-paths`.

/** A folder that the server searches. */
interface Location {
  /** Of its search path; a later one overrides an earlier one. */
  readonly rank: number;
  /** Set if it is searched only for this application, or only for this profile. */
  readonly application?: string | undefined;
  readonly profile?: string | undefined;
}

/** A file by its folder, which is empty for the root, and its name without the ending. */
interface FolderEntry {
  readonly folder: string;
  readonly stem: string;
}

/** The search paths that the files allow only one reading of. @throws ImportError if there are several */
function inferSearchPaths(entries: readonly FolderEntry[]): string[] {
  const nested = entries.filter(({ folder }) => folder !== '');
  const folders = [...new Set(nested.map(({ folder }) => folder))];
  if (folders.length === 0) return [];
  const nameOf = (folder: string): string => folder.slice(folder.lastIndexOf('/') + 1);
  if (!folders.map(nameOf).some(isUsualProfile)) {
    if (nested.every(({ folder, stem }) => placeAmong(stem, [nameOf(folder)]) !== undefined)) {
      return [...new Set(folders.map((folder) => `${folder.slice(0, -nameOf(folder).length)}{application}`))];
    }
    const homes = new Map(entries.map(({ folder, stem }) => [stem, folder]));
    const isOnlyHome = ({ folder, stem }: FolderEntry): boolean => homes.get(stem) === folder;
    // The folders only group the applications.
    if (entries.every(isOnlyHome) && nested.every(({ stem }) => placeAmong(stem, []) === undefined)) return folders;
  }
  throw new ImportError(
    `cannot tell how the server searches the folders ${some(folders)}; pass its setting, such as --search-paths '{application}', '{profile}' or '*'`,
  );
}

/** Where a folder stands among the search paths; nothing if it is not searched. `isApplication` decides if either placeholder fits. */
function locationOf(
  folder: string,
  searchPaths: readonly string[],
  isApplication: (name: string) => boolean,
): Location | undefined {
  const found = ['', ...searchPaths].flatMap((path, rank): Location[] => {
    const match = patternOf(path).exec(folder);
    return match === null ? [] : [{ rank, ...match.groups }];
  });
  const fits = ({ application, profile }: Location): boolean =>
    (application === undefined || isApplication(application)) && (profile === undefined || !isApplication(profile));
  return found.find(fits) ?? found[0];
}

function patternOf(searchPath: string): RegExp {
  const seen = new Set<string>();
  const source = searchPath
    .replace(/^\.?\/+|^\.$|\/+$/gu, '')
    .replace(/\{(application|profile)\}|\*\*?|[^\w/]/gu, (token, name?: string) => {
      if (name === undefined)
        return { '*': '[^/]*', '**': '.*' }[token] ?? `\\u{${token.codePointAt(0)!.toString(16)}}`;
      if (seen.has(name)) return `\\k<${name}>`;
      seen.add(name);
      return `(?<${name}>[^/]+)`;
    });
  return new RegExp(`^${source}$`, 'u');
}
