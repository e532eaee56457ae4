/** `order-history.yml` is an application, or the profile `history` of `order`. Spring never has to decide; an import has to. */
import { ImportError } from '../import-error.js';
import { applicationOf, SHARED } from './imported-document.js';
import { some } from './source.js';

const USUAL_PROFILES = new Set(
  'default dev development docker int integration k8s kubernetes local pre preprod prd pro prod production qa sandbox sit stage staging stg test uat'.split(
    ' ',
  ),
);

/** What the files and the user say about the names. */
export interface NameEvidence {
  /** All applications, if the user has listed them. */
  readonly applications?: readonly string[] | undefined;
  /** Names that are certainly applications, such as those of `spring.application.name`. */
  readonly declared?: readonly string[];
  /** Names that are certainly profiles. */
  readonly profiles?: readonly string[];
}

export interface Place {
  readonly application: string | undefined;
  readonly profile?: string | undefined;
}

export const isUsualProfile = (name: string): boolean => USUAL_PROFILES.has(name);

/** The place of a name that belongs to one of these applications or to all: the longest that fits. */
export function placeAmong(stem: string, applications: readonly string[]): Place | undefined {
  const [name] = [SHARED, ...applications]
    .filter((each) => stem === each || stem.startsWith(`${each}-`))
    .sort((a, b) => b.length - a.length);
  return name === undefined
    ? undefined
    : { application: applicationOf(name), profile: stem.slice(name.length + 1) || undefined };
}

/**
 * The places of file names without their endings. With a list of applications, the names of others are absent.
 * @throws ImportError that names the ambiguous ones
 */
export function placesOf(
  names: readonly string[],
  { applications, declared = [], profiles = [] }: NameEvidence,
): Map<string, Place | undefined> {
  const stems = new Set(names);
  if (applications !== undefined) return new Map([...stems].map((stem) => [stem, placeAmong(stem, applications)]));
  const certain = new Set([...profiles, ...[...stems].flatMap((stem) => placeAmong(stem, [])?.profile ?? [])]);
  const isProfile = (name: string): boolean => certain.has(name) || isUsualProfile(name);
  const profilesOf = new Map<string, number>();
  for (const [name, profile] of [...stems].flatMap(splitsOf)) {
    if (isProfile(profile)) profilesOf.set(name, (profilesOf.get(name) ?? 0) + 1);
  }
  const isApplication = (name: string): boolean => stems.has(name) || declared.includes(name);
  const doubts: string[] = [];
  const placeOf = (stem: string): Place => {
    if (declared.includes(stem)) return { application: applicationOf(stem) };
    const shared = placeAmong(stem, []);
    if (shared !== undefined) return shared;
    const splits = splitsOf(stem);
    const sure = splits.find(
      ([name, profile]) =>
        certain.has(profile) || (isProfile(profile) && (isApplication(name) || profilesOf.get(name)! > 1)),
    );
    if (sure !== undefined) return { application: sure[0], profile: sure[1] };
    const possible = splits.find(
      ([name, profile]) => isProfile(profile) || isApplication(name) || profilesOf.has(name),
    );
    // A name with profiles of its own is an application.
    if (possible !== undefined && !profilesOf.has(stem))
      doubts.push(`${stem} (or the profile ${possible[1]} of ${possible[0]})`);
    return { application: stem };
  };
  const places = new Map([...stems].map((stem) => [stem, placeOf(stem)]));
  if (doubts.length === 0) return places;
  throw new ImportError(
    `cannot tell whether these are applications: ${some(doubts)}; list all applications with --applications`,
  );
}

/** Every way to read a name as application and profile, the longest application first. */
function splitsOf(stem: string): [application: string, profile: string][] {
  return [...stem.matchAll(/(?<=.)-(?=.)/gu)]
    .reverse()
    .map(({ index }) => [stem.slice(0, index), stem.slice(index + 1)]);
}
