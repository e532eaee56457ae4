/** The folders in which a Spring Cloud Config server looks: its root, and then its `search-paths`. */
import { ImportError } from '../import-error.js';
import { some } from './source.js';
import { isUsualProfile, placeAmong } from './spring-names.js';

/** A folder that the server searches. */
export interface Location {
  /** Of its search path; a later one overrides an earlier one. */
  readonly rank: number;
  /** Set if it is searched only for this application, or only for this profile. */
  readonly application?: string | undefined;
  readonly profile?: string | undefined;
}

/** A file by its folder, which is empty for the root, and its name without the ending. */
export interface FolderEntry {
  readonly folder: string;
  readonly stem: string;
}

/** The search paths that the files allow only one reading of. @throws ImportError if there are several */
export function inferSearchPaths(entries: readonly FolderEntry[]): string[] {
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
export function locationOf(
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
