/** Carries chosen keys to the console of another environment. They travel in the fragment of a link, which no server receives. */
import { portableKeyOf } from '@corral/serving/rules';
import type { PortableKey } from '../../../common/api/types.js';

const PREFIX = '#promote=';

/** Keys on their way to another scope. */
export interface Promotion {
  /** Names the source for the history. */
  readonly from: string;
  readonly profiles: readonly string[];
  readonly keys: readonly PortableKey[];
}

export const fragmentOf = (promotion: Promotion): string => PREFIX + encodeURIComponent(JSON.stringify(promotion));

/** Anyone can write a link, so its shape is checked here, and its keys by the platform. */
export function promotionIn(fragment: string): Promotion | 'damaged' | undefined {
  if (!fragment.startsWith(PREFIX)) return undefined;
  try {
    const { from, keys, profiles } = JSON.parse(decodeURIComponent(fragment.slice(PREFIX.length))) as Promotion;
    return [from, ...profiles].every((text) => typeof text === 'string')
      ? { from, profiles: [...profiles], keys: keys.map(portableKeyOf) }
      : 'damaged';
  } catch {
    return 'damaged';
  }
}
