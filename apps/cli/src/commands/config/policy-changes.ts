import { isDeepStrictEqual } from 'node:util';
import type { ConfigValue, NamespacePolicy } from '@corral/live-config';
import { isTree } from '@corral/live-config/internal';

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

/** A file changes only the rules and the strategies that it names, and `null` removes one. */
export function withRules(before: NamespacePolicy | undefined, file: unknown): unknown {
  if (!isTree(file as ConfigValue)) return file;
  const laidOver = (old: object | undefined, named: object): Record<string, unknown> =>
    Object.fromEntries(Object.entries({ ...old, ...named }).filter(([, value]) => value !== null));
  const { strategies } = file as Record<string, ConfigValue>;
  return laidOver(before, {
    ...(file as object),
    ...(isTree(strategies) && { strategies: laidOver(before?.strategies, strategies) }),
  });
}
