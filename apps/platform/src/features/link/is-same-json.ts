type Fields = Readonly<Record<string, unknown>>;

/** Compares two JSON values, whatever their classes. `known` must be validated, because its depth bounds the recursion. */
export function isSameJson(known: unknown, given: unknown): boolean {
  if (known === given) return true;
  if (typeof known !== 'object' || typeof given !== 'object' || known === null || given === null) return false;
  const keys = Object.keys(known);
  if (Array.isArray(known) !== Array.isArray(given) || keys.length !== Object.keys(given).length) return false;
  return keys.every((key) => isSameJson((known as Fields)[key], (given as Fields)[key]));
}
