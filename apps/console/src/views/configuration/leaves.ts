/** What the API shows in the place of a secret. */
export const MASK = '{encrypted}';

/** The values of a tree by their dotted paths. An empty tree or list is a value. */
export function leavesOf(value: unknown, path = '', leaves = new Map<string, unknown>()): Map<string, unknown> {
  const entries = typeof value === 'object' && value !== null ? Object.entries(value) : [];
  if (entries.length === 0 && path !== '') leaves.set(path, value);
  for (const [key, item] of entries) leavesOf(item, path === '' ? key : `${path}.${key}`, leaves);
  return leaves;
}
