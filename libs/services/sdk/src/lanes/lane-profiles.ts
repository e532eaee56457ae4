import { WITHOUT_PROFILE } from '@corral/live-config/internal';

/** Puts the profile of a lane on top. A process that names no profile keeps the documents that are meant for such processes. */
export function profilesInLane(profiles: readonly string[] | undefined, lane: string): string[] {
  const ordinary = profiles === undefined || profiles.length === 0 ? [WITHOUT_PROFILE] : profiles;
  return [...ordinary.filter((each) => each !== lane), lane];
}
