import type { Acknowledgement, ReleaseNumbers } from '@corral/live-config/internal';

/** Builds the acknowledgement of a revision, which consists of the release of the application and that of its namespace's defaults. */
export function acknowledgementOf(revision: string, error: string | undefined): Acknowledgement {
  return { ...numbersOf(revision), error };
}

export function numbersOf(revision: string): ReleaseNumbers {
  const [release = 0, defaultsRelease = 0] = revision.split('.').map(Number);
  return { release, defaultsRelease };
}
