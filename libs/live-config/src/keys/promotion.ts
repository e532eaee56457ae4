/** The rules of promotion: which keys differ, which of them stay behind, and where the others are written. */
import { InvalidInputError } from '../errors.js';
import { REMOVE_MARK } from '../values/removals.js';
import { matchesKey } from './key-names.js';
import type { EffectiveKey, KeyDifference, KeyEdit, PortableKey } from './types.js';

export interface PromotionTarget {
  readonly keys: readonly EffectiveKey[];
  readonly profiles: readonly string[];
  readonly environmentKeys: readonly string[];
}

export function differencesOf(
  sourceKeys: readonly PortableKey[],
  { environmentKeys, keys, profiles }: PromotionTarget,
): KeyDifference[] {
  const sources = new Map(sourceKeys.map((key) => [key.name, key]));
  const targets = new Map(keys.map((key) => [key.name, key]));
  return [...new Set([...sources.keys(), ...targets.keys()])].sort().flatMap((name) => {
    const [source, target] = [sources.get(name), targets.get(name)];
    if (source?.text === target?.text && source?.isSecret !== true) return [];
    const isMarked = environmentKeys.some((pattern) => matchesKey(pattern, name));
    // The value goes to the profile that it has in the source, unless a stronger profile of the target would hide it there.
    const profile = profiles.findLast((each) => each === source?.profile || each === target?.profile);
    return {
      name,
      source: source?.text,
      target: target?.text,
      heldBack: whyHeldBack(source, target, isMarked),
      edit: { name, profile, ...changeOf(source, target) },
      needsReveal: source?.isSecret,
    };
  });
}

function whyHeldBack(
  source: PortableKey | undefined,
  target: EffectiveKey | undefined,
  isMarked: boolean,
): KeyDifference['heldBack'] {
  if (source?.isSecret === true || target?.isSecret === true) return 'secret';
  if (isMarked || source?.isEnvironmentKey === true) return 'environment';
  if (source === undefined) return 'removal';
  // A copy in the application would hide all later changes of the target's defaults.
  return source.isInherited === true ? 'inherited' : undefined;
}

function changeOf(source: PortableKey | undefined, target: EffectiveKey | undefined): Omit<KeyEdit, 'name'> {
  if (source !== undefined) return source.isSecret === true ? {} : { text: source.text, isNumber: source.isNumber };
  return target?.isInherited === true || target?.overrides !== undefined ? { text: REMOVE_MARK } : { unset: true };
}

/**
 * Returns the differences that the patterns choose. A key that is held back is chosen only by its exact name.
 * @throws InvalidInputError if a pattern matches no key on either side, because it is probably misspelt
 */
export function chooseDifferences(
  differences: readonly KeyDifference[],
  sourceKeys: readonly PortableKey[],
  patterns: readonly string[],
): KeyDifference[] {
  const known = [...differences, ...sourceKeys];
  const unknown = patterns.find((pattern) => !known.some(({ name }) => matchesKey(pattern, name)));
  if (unknown !== undefined)
    throw new InvalidInputError(unknown, 'is a key of neither scope; check its name and the profiles');
  return differences.filter(({ heldBack, name }) =>
    patterns.some((pattern) => (heldBack === undefined ? matchesKey(pattern, name) : pattern === name)),
  );
}

/** Leaves out the fields that a comparison does not take. */
export function portableKeyOf(key: PortableKey): PortableKey {
  const { isEnvironmentKey, isInherited, isNumber, isSecret, name, profile, text } = key;
  return { name, text, profile, isNumber, isInherited, isSecret, isEnvironmentKey };
}
