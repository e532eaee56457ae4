/**
 * The one reading of Spring's files, for `config import spring` and `config publish`. It says which sections Spring merges for each
 * application and list of profiles. `preserve-values.ts` then makes documents that give subscribers the same values.
 */
import { NAME_PATTERN, profileOfPair } from '@corral/live-config/internal';
import { ImportError } from '../import-error.js';
import { mergedValues, OTHER_PROFILE } from './effective-values.js';
import type { Content, Part, Source } from './source.js';
import type { SpringDocument } from './spring-documents.js';
import { matches, profilesIn, SpringProfiles } from './spring-profiles.js';

/** One section of a file, and where that file stands. */
export interface SpringSection extends SpringDocument {
  readonly file: string;
  /** The name of its document. */
  readonly name: string;
  readonly application?: string | undefined;
  /** The profile in the name of its file, and that in the name of its folder. */
  readonly fileProfile?: string | undefined;
  readonly folderProfile?: string | undefined;
  /** A later search path overrides an earlier one. */
  readonly folderRank?: number;
}

const namedBy = ({ activation = [], fileProfile, folderProfile }: SpringSection): string[] =>
  [fileProfile, folderProfile, ...activation.flatMap(profilesIn)].filter((profile) => profile !== undefined);

const isActive = ({ activation, fileProfile, folderProfile }: SpringSection, profiles: readonly string[]): boolean =>
  [fileProfile, folderProfile].every((profile) => profile === undefined || profiles.includes(profile)) &&
  (activation?.some((expression) => matches(expression, profiles)) ?? true);

/**
 * `sections` come with the weakest first, for any one profile. `usesActive` says whether `spring.profiles.active` counts.
 * @throws ImportError for a section that documents cannot express
 */
export function springSource(
  sections: readonly SpringSection[],
  options: { readonly usesActive: boolean },
): Omit<Source, 'notes'> {
  const known = new Map<string | undefined, SpringProfiles>();
  const sectionsOf = (application: string | undefined): SpringSection[] =>
    sections.filter((section) => [undefined, application].includes(section.application));
  const profilesOf = (application: string | undefined): SpringProfiles => {
    if (!known.has(application)) {
      const general = sectionsOf(application).filter((section) => namedBy(section).length === 0);
      const profiles = new SpringProfiles(general, options);
      for (const section of sectionsOf(application))
        for (const profile of new Set(namedBy(section))) profiles.addIncludesOf(profile, section);
      known.set(application, profiles);
    }
    return known.get(application)!;
  };
  const served = (application: string | undefined, named: readonly string[]): Content[] => {
    const profiles = profilesOf(application).expand(named);
    const later = (a = '', b = ''): number => profiles.indexOf(a) - profiles.indexOf(b);
    return sectionsOf(application)
      .filter((section) => isActive(section, profiles))
      .sort(
        (a, b) =>
          later(a.fileProfile, b.fileProfile) ||
          (a.folderRank ?? 0) - (b.folderRank ?? 0) ||
          later(a.folderProfile, b.folderProfile),
      );
  };
  const parts = sections.map((section) => partOf(section, profilesOf(section.application)));
  const groups = [...known.values()].flatMap((profiles) => [...profiles.groups.keys()]);
  return {
    parts,
    otherProfiles: [...sections.flatMap(namedBy), ...groups].filter((profile) => NAME_PATTERN.test(profile)),
    served,
    remedy:
      'In Corral the last of several profiles wins. Replace a negation such as "!prod" by a list of profiles, and sections within a file by files of their profiles.',
  };
}

/** A section goes to every profile or pair of profiles that activates it, or else is general if it applies to a profile that no file names. */
function partOf(section: SpringSection, rules: SpringProfiles): Part {
  const { application, content, file, format, name, value } = section;
  checkKeys(section);
  const isActiveFor = (...named: string[]): boolean => isActive(section, rules.expand(named));
  const named = [...new Set(namedBy(section))];
  const isGeneral = isActiveFor(OTHER_PROFILE);
  if (isGeneral) return { application, content, format, name, profiles: [undefined], value };
  const candidates = [...new Set([...named, ...rules.groups.keys()])];
  const tooWeak = candidates.filter((profile) => !isActiveFor(profile));
  const pairs = tooWeak.flatMap((one, i) =>
    tooWeak.slice(i + 1).flatMap((other) => (isActiveFor(one, other) ? profileOfPair(one, other) : [])),
  );
  const profiles = [...candidates.filter((profile) => isActiveFor(profile)), ...pairs];
  if (profiles.length === 0 && isActiveFor(...named))
    throw new ImportError(
      `${file} has values that need the profiles ${named.join(' and ')} at once; give them a profile of their own`,
    );
  return { application, content, format, name, profiles, value };
}

function checkKeys(section: SpringSection): void {
  const [first, ...others] = namedBy(section);
  const isOfOneProfile = first === undefined || (others.every((each) => each === first) && isActive(section, [first]));
  for (const name of mergedValues([section]).keys()) {
    if (name.startsWith('spring.config.activate.'))
      throw new ImportError(`${section.file}: Corral cannot evaluate ${name}; activate that section by a profile`);
    if (!isOfOneProfile && /^spring\.profiles\.include\b/u.test(name))
      throw new ImportError(
        `${section.file}: ${name} depends on a profile expression; write spring.profiles.group in the general section`,
      );
  }
}
