/** Lets a platform choose each subscriber's releases in memory, and load them once for all who get the same. */
import { type CurrentRelease, releaseFor } from '../../records/current-release.js';
import type { ReleaseRef } from '../../records/record.js';
import type { InstanceIdentity } from '../../records/rollout-spec.js';

/** The current release of an application and that of its namespace's defaults, both as last seen. */
export interface CurrentReleases {
  readonly defaults: CurrentRelease;
  readonly own: CurrentRelease;
}

/** For each level, the number of the candidate that is shown instead of the stable release. */
export type Candidates = { readonly [Level in keyof CurrentReleases]?: number | undefined };

/** What an instance is to see. */
export interface InstanceChoice {
  readonly candidates: Candidates;
  /** The numbers of the application's release and of the defaults, such as `4.1`. */
  readonly revision: string;
}

/** The release with this number while it is being rolled out, or a watch tries it, and the stable release otherwise. */
export function candidateOrStable(
  { rollout, stable, watch }: CurrentRelease,
  candidate: number | undefined,
): ReleaseRef | undefined {
  return (
    [rollout?.candidate, watch?.goingBack].find((each) => each !== undefined && each.release === candidate) ?? stable
  );
}

export function choiceFor({ defaults, own }: CurrentReleases, instance: InstanceIdentity): InstanceChoice {
  const candidateIn = (current: CurrentRelease): number | undefined => {
    const ref = releaseFor(current, instance);
    return ref === current.stable ? undefined : ref?.release;
  };
  const candidates = { defaults: candidateIn(defaults), own: candidateIn(own) };
  const ownRelease = candidates.own ?? own.stable?.release ?? 0;
  return { candidates, revision: `${ownRelease}.${candidates.defaults ?? defaults.stable?.release ?? 0}` };
}
