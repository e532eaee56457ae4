import type { ReleaseRecord } from '../records/record.js';
import type { ProcessFinder } from '../records/registered-process.js';
import { type Audience, type Fleet, registryIdOf } from '../rollout/groups.js';
import { isImpliedProfile } from '../values/effective.js';
import type { Scope } from '../values/names.js';
import type { ScopeReader } from './scope-reader.js';

export interface AudienceSources {
  readonly reader: ScopeReader;
  /** Without this function, every subscriber counts as serving. */
  readonly findProcesses: ProcessFinder | undefined;
}

/** Reads what `groupsOf` must know about a release of the scope with these changes. */
export async function readAudience(
  { findProcesses, reader }: AudienceSources,
  { changes, fleet, scope }: { readonly scope: Scope; readonly fleet: Fleet } & Pick<ReleaseRecord, 'changes'>,
  signal: AbortSignal | undefined,
): Promise<Audience> {
  const { namespace } = scope;
  const profilesIn = async (level: Scope): Promise<(string | undefined)[]> => {
    const { current } = await reader.current(level, signal);
    const { documents } = await reader.record(level, current.stable, current.inline, signal);
    return documents.map(({ profile }) => profile);
  };
  // No group is named after a profile that subscribers do not name, so its change counts as one for all.
  const changedProfiles = changes.map(({ profile }) => (isImpliedProfile(profile) ? undefined : profile));
  const usedProfiles = new Map<string, ReadonlySet<string>>();
  let shared: (string | undefined)[] | undefined;
  for (const [application, subscribers] of fleet) {
    if (subscribers.every(({ profiles }) => profiles.length === 0)) continue;
    shared ??= await profilesIn({ namespace });
    const all = [...changedProfiles, ...shared, ...(await profilesIn({ namespace, application }))];
    usedProfiles.set(application, new Set(all.filter((profile) => profile !== undefined)));
  }
  const ids = new Set([...fleet.values()].flat().map(registryIdOf));
  const processes = findProcesses === undefined || ids.size === 0 ? [] : await findProcesses(ids, signal);
  return { changedProfiles, usedProfiles, processes };
}
