import { type CurrentRelease, releaseFor } from '../../records/current-release.js';
import type { ReleaseRef } from '../../records/record.js';
import type { InstanceIdentity } from '../../records/rollout-spec.js';
import { BoundedCache } from '../../values/background/bounded-cache.js';
import { limits } from '../../values/limits.js';
import type { ProfiledScope, Scope } from '../../values/names.js';
import { readDocuments } from '../../znodes/read-documents.js';
import type { ScopeReader } from '../../znodes/scope-reader.js';
import type { ScopeState, SubscriberState } from '../snapshots/snapshot.js';

/** Which releases a subscriber is to see. Two that are equal need no reload. */
export interface Releases {
  readonly defaults: ReleaseRef | undefined;
  readonly own: ReleaseRef | undefined;
}

/** Returns the releases that an instance is to see. The instance decides this itself, from the current releases. */
export function releasesFor(currentReleases: CurrentReleases, instance: InstanceIdentity | undefined): Releases {
  return { defaults: releaseFor(currentReleases.defaults, instance), own: releaseFor(currentReleases.own, instance) };
}

/** Whether both are the same releases. */
export function sameReleases(one: Releases | undefined, other: Releases): boolean {
  const same = (a: ReleaseRef | undefined, b: ReleaseRef | undefined): boolean =>
    a?.release === b?.release && a?.record.hash === b?.record.hash;
  return one !== undefined && same(one.defaults, other.defaults) && same(one.own, other.own);
}

/**
 * The states that subscriptions of this process have loaded. The hashes of the two records and the profiles identify the content of a
 * state.
 */
const shared = new BoundedCache<SubscriberState>(limits.statesBytesMax);

function keyOf({ profiles }: ProfiledScope, currentReleases: CurrentReleases, releases: Releases): string {
  const { defaults, own } = releases;
  return `${defaults?.record.hash},${own?.record.hash},${isCandidate(currentReleases, releases)},${profiles.join()}`;
}

function isCandidate(currentReleases: CurrentReleases, { own }: Releases): boolean {
  return own !== undefined && own.release === currentReleases.own.rollout?.candidate.release;
}

/** The state, if a subscription of this process has loaded it already. */
export function knownState(
  read: ProfiledScope,
  currentReleases: CurrentReleases,
  releases: Releases,
): SubscriberState | undefined {
  return shared.get(keyOf(read, currentReleases, releases));
}

/**
 * Reads both releases completely. They are identified by number and hash, so the result is consistent even if the current release changes
 * meanwhile.
 * @throws IntegrityError when something is missing or was changed
 */
export async function loadState(
  reader: ScopeReader,
  read: ProfiledScope,
  currentReleases: CurrentReleases,
  releases: Releases,
  signal: AbortSignal,
): Promise<SubscriberState> {
  const { namespace, application, profiles } = read;
  const load = async (scope: Scope, ref: ReleaseRef | undefined, { inline }: CurrentRelease): Promise<ScopeState> => {
    const record = await reader.record(scope, ref, inline, signal);
    const documents = await readDocuments(reader, scope, record, { inline, signal }, profiles);
    return { release: record.release, documents };
  };
  const [defaults, own] = await Promise.all([
    load({ namespace }, releases.defaults, currentReleases.defaults),
    load({ namespace, application }, releases.own, currentReleases.own),
  ]);
  const state = { defaults, own, isCandidate: isCandidate(currentReleases, releases) };
  shared.set(keyOf(read, currentReleases, releases), state, sizeOf(defaults) + sizeOf(own));
  return state;
}

/** Estimates the size of a state in bytes, with a fixed overhead for each document. */
function sizeOf({ documents }: ScopeState): number {
  return documents.reduce((sum, { sizeBytes }) => sum + sizeBytes + 256, 256);
}

// Lets a platform choose each subscriber's releases in memory, and load them once for all who get the same.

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
