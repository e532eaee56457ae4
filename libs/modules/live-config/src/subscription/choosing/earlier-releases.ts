import type { Level } from '../../rollout/trials.js';
import { limits } from '../../values/limits.js';
import type { ProfiledScope } from '../../values/names.js';
import type { ScopeReader } from '../../znodes/scope-reader.js';
import type { CurrentReleases, Releases } from './release-loader.js';

/**
 * What was in force before these releases, newest first. Each step takes back a candidate, or else the younger of the two releases, to the
 * one that it was made from or rolled back to, which skips withdrawn releases. The application's first release is the last one: before it,
 * a program would start with nothing but defaults.
 */
export async function* earlierReleases(
  reader: ScopeReader,
  { namespace, application }: ProfiledScope,
  current: CurrentReleases,
  newest: Releases,
  signal: AbortSignal,
): AsyncGenerator<Releases, void, void> {
  const scopes = { defaults: { namespace }, own: { namespace, application } };
  let releases = newest;
  for (let step = 0; step < limits.earlierReleasesMax; step += 1) {
    const ageOf = async (level: Level): Promise<{ isCandidate: boolean; zxid: number }> => {
      const release = releases[level]?.release ?? 0;
      const isCandidate = release === current[level].rollout?.candidate.release;
      return { isCandidate, zxid: await reader.zxidOf(scopes[level], release, signal) };
    };
    const [defaults, own] = await Promise.all([ageOf('defaults'), ageOf('own')]);
    const isOwnYounger = own.isCandidate === defaults.isCandidate ? own.zxid >= defaults.zxid : own.isCandidate;
    const younger = isOwnYounger ? 'own' : 'defaults';
    const { parent: replaced, rollbackOf } = await reader.record(scopes[younger], releases[younger], {}, signal);
    // A rollback that is still a candidate has undone nothing yet.
    const parent = (isOwnYounger ? own : defaults).isCandidate ? replaced : (rollbackOf ?? replaced);
    const isFirst = parent === 0 && (isOwnYounger || releases.own === undefined);
    if (isFirst) return;
    const ref = await reader.refOf(scopes[younger], parent, signal);
    const isOverRetention = parent > 0 && ref === undefined;
    if (isOverRetention) return;
    releases = { ...releases, [younger]: ref };
    yield releases;
  }
}
