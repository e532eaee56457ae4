import { isDeepStrictEqual } from 'node:util';
import type { NamespacePolicy } from '@corral/live-config';

const rulesOf = ({ strategies, ...rules }: NamespacePolicy): Map<string, unknown> =>
  new Map([
    ...Object.entries<unknown>(rules),
    ...Object.entries(strategies).map(([name, spec]) => [`strategies.${name}`, spec] as const),
  ]);

/** Returns a line for each rule that differs. */
export function policyChangeLines(before: NamespacePolicy, after: NamespacePolicy): string[] {
  const [old, fresh] = [rulesOf(before), rulesOf(after)];
  return [...new Set([...old.keys(), ...fresh.keys()])].flatMap((name) => {
    const sides = [old.get(name), fresh.get(name)];
    if (isDeepStrictEqual(sides[0], sides[1])) return [];
    const sign = sides[0] === undefined ? '+' : sides[1] === undefined ? '-' : '~';
    return `${sign} ${name}: ${sides.flatMap((side) => JSON.stringify(side) ?? []).join(' -> ')}`;
  });
}
