import { isDeepStrictEqual } from 'node:util';
import { type LevelDocument, mergeLevels } from '../effective.js';
import { type FlatKeys, flatKeysOf } from '../keys/key-names.js';
import { knownProfileSets } from '../validation/validate.js';

/** The documents of a scope before and after a plan. */
export type Levels = readonly [before: readonly LevelDocument[], after: readonly LevelDocument[]];

export interface StrayKeys {
  readonly ifDefaultsFirst: readonly string[];
  readonly ifApplicationFirst: readonly string[];
}

/**
 * An application runs on half of a change between its own release and that of its defaults. Returns, for each order, the keys that then
 * have neither their old value nor their new one, such as a key that has left the defaults and has not reached the application yet.
 */
export function findStrayKeys(defaults: Levels, own: Levels, profilesInUse: readonly (readonly string[])[]): StrayKeys {
  const found = [[], ...knownProfileSets([...defaults, ...own].flat(), profilesInUse)].map((profiles) => {
    const keysOf = (...levels: Levels): FlatKeys => flatKeysOf(mergeLevels(levels, profiles).values);
    const ends = [keysOf(defaults[0], own[0]), keysOf(defaults[1], own[1])];
    const strayIn = (half: FlatKeys): string[] =>
      [...half.keys(), ...ends[0]!.keys()].filter((key) =>
        ends.every((end) => !isDeepStrictEqual(end.get(key), half.get(key))),
      );
    return [strayIn(keysOf(defaults[1], own[0])), strayIn(keysOf(defaults[0], own[1]))] as const;
  });
  const all = (order: 0 | 1): string[] => [...new Set(found.flatMap((each) => each[order]))];
  return { ifDefaultsFirst: all(0), ifApplicationFirst: all(1) };
}
