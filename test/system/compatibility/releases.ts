/** The released commits, oldest first. Add each new one here. */
export const RELEASES = [
  '4de507f',
  'd3729813',
  '14f5a8b7',
  '263d0b71',
  'd1a46699',
  'c9dccdce',
  'a77f2780',
  '0688b862c',
  '479caee1d',
] as const;

export type Release = (typeof RELEASES)[number];

/** Only the servers of this release run beside today's. Those of earlier ones are stopped before today's start on their data. */
export const LAST_RELEASE: Release = RELEASES.at(-1)!;

export const isLast = (release: Release): boolean => release === LAST_RELEASE;

export const isSince = (release: Release, first: Release): boolean =>
  RELEASES.indexOf(release) >= RELEASES.indexOf(first);

/** The flag that names the members. The first releases know only `--connect`, and 0.7.0 knows only `--server`. */
export const serverFlagOf = (release: Release): string => (isSince(release, '263d0b71') ? '--server' : '--connect');

/** The releases whose data the tests open: all, or those that `CORRAL_RELEASES` lists, separated by commas. `latest` names the last one. */
export function selectedReleases(): readonly Release[] {
  return (
    process.env['CORRAL_RELEASES']?.split(',').map((name) => {
      const release = name === 'latest' ? LAST_RELEASE : RELEASES.find((each) => each === name);
      if (release === undefined)
        throw new Error(`CORRAL_RELEASES: unknown release "${name}"; use latest, ${RELEASES.join(', ')}`);
      return release;
    }) ?? RELEASES
  );
}
