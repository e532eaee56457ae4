import { NAME_PATTERN } from '@corral/live-config/internal';
import type { ConfigurationProblem } from '@corral/primitives';

export type EntryProblem = string | Omit<ConfigurationProblem, 'key'>;

/** Reads a group below `platform` whose keys are the operator's own names, and reports the first problem of each entry. */
export function readNamedEntries<Spec>(
  key: string,
  group: unknown,
  place: string,
  problemOf: (spec: unknown) => EntryProblem | undefined,
): { readonly entries: ReadonlyMap<string, Spec>; readonly problems: readonly ConfigurationProblem[] } {
  const entries = new Map<string, Spec>();
  const problems: ConfigurationProblem[] = [];
  if (group === undefined || group === null) return { entries, problems };
  if (typeof group !== 'object' || Array.isArray(group)) {
    problems.push({ place, key: `platform.${key}`, sentence: `is a group; allowed: names of ${key} below it` });
    return { entries, problems };
  }
  for (const [name, spec] of Object.entries(group)) {
    const problem = NAME_PATTERN.test(name)
      ? problemOf(spec)
      : 'is not a valid name; allowed: letters, digits, ".", "_" and "-"';
    if (problem === undefined) entries.set(name, spec as Spec);
    else
      problems.push({
        place,
        key: `platform.${key}.${name}`,
        ...(typeof problem === 'string' ? { sentence: problem } : problem),
      });
  }
  return { entries, problems };
}
