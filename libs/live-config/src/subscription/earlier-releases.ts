import type { ScopeReader } from '../ensemble/scope-reader.js';
import { limits } from '../limits.js';
import type { ProfiledScope } from '../names.js';
import type { Releases } from './release-loader.js';

/**
 * What was in force before these releases, newest first. Each step takes back the younger of the two releases, to the one that it was made
 * from or rolled back to, which skips withdrawn releases. The application's first release is the last one: before it, a program would start with nothing but
 * defaults.
 */
export async function* earlierReleases(
  reader: ScopeReader,
  { namespace, application }: ProfiledScope,
  newest: Releases,
  signal: AbortSignal,
): AsyncGenerator<Releases, void, void> {
  const scopes = { defaults: { namespace }, own: { namespace, application } };
  let releases = newest;
  for (let step = 0; step < limits.earlierReleasesMax; step += 1) {
    const [defaults, own] = await Promise.all([
      reader.record(scopes.defaults, releases.defaults, {}, signal),
      reader.record(scopes.own, releases.own, {}, signal),
    ]);
    const younger = own.createdAtMs >= defaults.createdAtMs ? 'own' : 'defaults';
    const { parent: replaced, rollbackOf } = younger === 'own' ? own : defaults;
    const parent = rollbackOf ?? replaced;
    const isFirst = parent === 0 && (younger === 'own' || own.release === 0);
    if (isFirst) return;
    const ref = await reader.refOf(scopes[younger], parent, signal);
    const isOverRetention = parent > 0 && ref === undefined;
    if (isOverRetention) return;
    releases = { ...releases, [younger]: ref };
    yield releases;
  }
}
