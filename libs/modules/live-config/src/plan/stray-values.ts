import { isDeepStrictEqual } from 'node:util';
import { type LevelDocument, mergeLevels } from '../values/effective.js';
import { type FlatKeys, flatKeysOf } from '../values/keys/key-names.js';
import { knownProfileSets } from '../values/validation/validate.js';

/** The documents of a scope before and after a plan. */
export type Levels = readonly [before: readonly LevelDocument[], after: readonly LevelDocument[]];

export interface StrayKeys {
  /** The application's keys that have neither their old value nor their new one if the defaults go first. */
  readonly keys: readonly string[];
  /** Whether the other order has no such key, and lacks no new default that the application's own change may need. */
  readonly canGoFirst: boolean;
}

/**
 * An application runs on half of a change between its own release and that of its defaults. It then lacks a key that has left the defaults
 * and has not reached the application yet, for example, or gets a new default that it is about to override.
 */
export function findStrayKeys(defaults: Levels, own: Levels, profilesInUse: readonly (readonly string[])[]): StrayKeys {
  const found = [[], ...knownProfileSets([...defaults, ...own].flat(), profilesInUse)].map((profiles) => {
    const keysOf = (...levels: Levels): FlatKeys => flatKeysOf(mergeLevels(levels, profiles).values);
    const [before, after] = [keysOf(defaults[0], own[0]), keysOf(defaults[1], own[1])];
    const strayIn = (half: FlatKeys): string[] =>
      [...before.keys(), ...half.keys()].filter((key) =>
        [before, after].every((end) => !isDeepStrictEqual(end.get(key), half.get(key))),
      );
    const ownFirst = keysOf(defaults[0], own[1]);
    const canGoFirst = strayIn(ownFirst).length === 0 && [...after.keys()].every((key) => ownFirst.has(key));
    return { keys: strayIn(keysOf(defaults[1], own[0])), canGoFirst };
  });
  return {
    keys: [...new Set(found.flatMap(({ keys }) => keys))],
    canGoFirst: found.every(({ canGoFirst }) => canGoFirst),
  };
}
