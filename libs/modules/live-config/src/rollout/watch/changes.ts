/** Turns the releases after the baseline into the changes that an experiment can take away one by one. */
import type { DocumentKeyName } from '../../values/names.js';

export interface ChangedKey extends DocumentKeyName {
  /** Fingerprints of the two values. Each is absent if the key was absent. */
  readonly before: string | undefined;
  readonly after: string | undefined;
  /** Whether the earlier value is a secret, which may have been replaced because it has leaked. */
  readonly wasSecret: boolean;
}

/** A release after the baseline that has changed a document. */
export interface WatchedRelease {
  readonly release: number;
  readonly parent: number;
  readonly keys: readonly ChangedKey[];
  /** Whether it is known that no running replica reads one of its keys. */
  readonly isUnread: boolean;
  /** Whether no test may take its keys back, because it is an emergency, such as the undoing of a bad change, or switches a feature off. */
  readonly isFinal?: boolean | undefined;
}

/** One release, or several whose keys overlap, so that none of them can be undone without the others. */
export interface Change {
  /** Oldest first. The first one identifies the change, because later ones may join it. */
  readonly releases: readonly number[];
  readonly replacesSecret: boolean;
  readonly isUnread: boolean;
}

export const placeOf = ({ document, name }: DocumentKeyName): string => `${document} ${name}`;

/** Returns the places of the sections that contain a key. The empty name stands for the whole document. */
function sectionsOf({ document, name }: DocumentKeyName): string[] {
  const names = [...name.matchAll(/[.[]/gu)].map(({ index }) => name.slice(0, index));
  return (name === '' ? [] : ['', ...names]).map((section) => placeOf({ document, name: section }));
}

/** Joins the releases that change the same key, or a key and its section. */
function joinOverlapping(releases: readonly WatchedRelease[]): WatchedRelease[][] {
  const groups = new Map(releases.map((each) => [each, [each]]));
  const firstAt = new Map<string, WatchedRelease>();
  for (const each of releases.toReversed()) for (const key of each.keys) firstAt.set(placeOf(key), each);
  for (const each of releases) {
    for (const place of each.keys.flatMap((key) => [placeOf(key), ...sectionsOf(key)])) {
      const own = groups.get(each)!;
      const other = groups.get(firstAt.get(place) ?? each)!;
      if (own === other) continue;
      other.push(...own);
      for (const member of own) groups.set(member, other);
    }
  }
  return [...new Set(groups.values())].map((group) => group.toSorted((a, b) => a.release - b.release));
}

/** Returns the keys that have another value after all these releases than before them. */
function netKeysOf(releases: readonly WatchedRelease[]): ChangedKey[] {
  const byPlace = new Map<string, ChangedKey>();
  for (const key of releases.flatMap(({ keys }) => keys))
    byPlace.set(placeOf(key), { ...(byPlace.get(placeOf(key)) ?? key), after: key.after });
  return [...byPlace.values()].filter(({ after, before }) => after !== before);
}

/**
 * Returns the changes in the order in which they are best tried: the newest first, but those that replace a secret after the others, and
 * those that nobody reads last. `releases` are oldest first.
 */
export function changesOf(releases: readonly WatchedRelease[]): Change[] {
  const changes = joinOverlapping(releases).flatMap((joined): Change[] => {
    // The values before an emergency are those of its incident, so no test may bring them back.
    const group = joined.slice(joined.findLastIndex(({ isFinal }) => isFinal === true) + 1);
    const keys = netKeysOf(group);
    if (keys.length === 0) return [];
    const replacesSecret = keys.some(({ wasSecret }) => wasSecret);
    const isUnread = group.every((each) => each.isUnread);
    return [{ releases: group.map(({ release }) => release), replacesSecret, isUnread }];
  });
  const rankOf = ({ isUnread, replacesSecret }: Change): number => (isUnread ? 2 : 0) + (replacesSecret ? 1 : 0);
  return changes.sort((a, b) => rankOf(a) - rankOf(b) || b.releases[0]! - a.releases[0]!);
}

/** Returns the releases of which these changes consist by now, oldest first. A change that has been taken back since has none. */
export function releasesOf(wanted: readonly Change[], present: readonly Change[]): number[] {
  const isWanted = ({ releases }: Change): boolean => wanted.some((each) => releases.includes(each.releases[0]!));
  return present
    .filter(isWanted)
    .flatMap(({ releases }) => releases)
    .sort((a, b) => a - b);
}

/** Returns the earlier release that has the present values without the keys of these releases, if there is one. */
export function releaseWithout(without: readonly number[], releases: readonly WatchedRelease[]): number | undefined {
  const since = releases.filter(({ release }) => release >= without[0]!);
  return since.length === without.length ? since[0]?.parent : undefined;
}
