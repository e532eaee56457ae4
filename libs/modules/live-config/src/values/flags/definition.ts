import { type ConfigTree, type ConfigValue, isTree } from '../tree.js';

/** Whether a key holds a whole definition in flagd's format. Its parts make sense only together, so it counts as one value. */
export const isFlagDefinition = (name: string, value: ConfigValue | undefined): value is ConfigTree =>
  isTree(value) && /^flags\.[^.]+$/u.test(name) && isTree(value['variants']) && 'state' in value;

/** Whether a rule has a share whose weights are all 0, for which every evaluation fails. */
export function hasEmptyShare(rule: ConfigValue | undefined): boolean {
  if (typeof rule !== 'object' || rule === null) return false;
  const shares: unknown = isTree(rule) ? rule['fractional'] : undefined;
  const buckets = Array.isArray(shares) ? shares.filter((each) => Array.isArray(each)) : [];
  return (buckets.length > 0 && buckets.every((bucket) => bucket[1] === 0)) || Object.values(rule).some(hasEmptyShare);
}
