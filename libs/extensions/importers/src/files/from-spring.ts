import { valueAt } from '@corral/live-config/internal';
import { posix } from 'node:path';
import { ImportError } from '../import-error.js';
import { applicationOf, SHARED, type SourceFile } from './imported-document.js';
import { noteOn, some, type Source } from './source.js';
import { type SpringDocument, springDocuments } from './spring-documents.js';
import { withImports } from './spring-imports.js';
import { isUsualProfile, placeAmong, placesOf } from './spring-names.js';
import { type SpringSection, springSource } from './spring-parts.js';
import { profilesIn } from './spring-profiles.js';

/** The weakest first. */
const ENDINGS = ['.yaml', '.yml', '.properties'];

export interface SpringOptions {
  readonly applications?: readonly string[] | undefined;
  readonly searchPaths?: readonly string[] | undefined;
  /** The directory is the class path of one application, such as `src/main/resources`. */
  readonly isResources?: boolean | undefined;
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

/**
 * The directory of a Spring Cloud Config server, or the resources of one application. The precedence, from the weakest: files without a
 * profile in their name, then those of each profile; among them by folder, shared before own, by ending, and by the order within a file.
 * @throws ImportError if a file is invalid or ambiguous, or means something that documents cannot express
 */
export function fromSpring(all: readonly SourceFile[], given: SpringOptions = {}): Source {
  const visible = all.filter(({ path }) => !/(?:^|\/)\./u.test(path));
  const candidates = visible.flatMap((source): SpringFile[] => {
    const { dir: folder, ext: ending, name: stem } = posix.parse(source.path);
    return ENDINGS.includes(ending) ? [{ path: source.path, folder, stem, ending, source }] : [];
  });
  const isBootFile = ({ folder, stem }: SpringFile): boolean =>
    ['', 'config'].includes(folder) && placeAmong(stem, []) !== undefined;
  // A server's repository may lie among resources too, but its user then says how the server reads it.
  const isResources = given.isResources === true && (given.applications ?? given.searchPaths) === undefined;
  const isBoot = isResources || candidates.every((file) => isBootFile(file) || file.stem.startsWith('bootstrap'));
  const files = isBoot ? candidates.filter(isBootFile) : candidates;
  const searchPaths = given.searchPaths ?? (isBoot ? ['config'] : inferSearchPaths(files));
  const read = readSearched(files, searchPaths, given);
  const sections = sectionsOf(read, given).flatMap((section) => withImports(section, visible));
  const source = springSource(sections, { usesActive: isBoot });
  const imported = new Set(sections.map(({ file }) => file));
  const empty = read.filter(({ documents }) => documents.length === 0).map(({ path }) => path);
  const isLatin1 = ({ ending, source: { text } }: SpringFile): boolean =>
    ending === '.properties' && /^(?!\s*[#!]).*\P{ASCII}/mu.test(text);
  const unserved = candidates.map(({ path }) => path).filter((path) => !imported.has(path) && !empty.includes(path));
  const unsupported = visible.map(({ path }) => path).filter((path) => /\.(?:json|xml)$/u.test(path));
  // Spring Boot reads no other file as configuration, but a server may hand out any.
  const skipped = isBoot
    ? unsupported.filter((path) => /^(?:config\/)?application(?:-.*)?\.xml$/u.test(path))
    : [...unserved, ...unsupported];
  return {
    ...source,
    skipped,
    notes: [
      ...noteOn('assumed the search paths', given.searchPaths === undefined && !isBoot ? searchPaths : []),
      ...noteOn('skipped files that Spring does not read for these applications', unserved),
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
function sectionsOf(files: readonly ReadFile[], { applications }: SpringOptions): SpringSection[] {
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
    .flatMap(({ file, place }) =>
      file.documents.map((document) => ({
        ...document,
        file: file.path,
        name: 'main',
        application: place.application ?? applicationOf(file.location.application ?? SHARED),
        fileProfile: place.profile,
        folderProfile: file.location.profile,
        folderRank: file.location.rank,
      })),
    );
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
