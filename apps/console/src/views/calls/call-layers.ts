import { groupBy } from '../../common/group-by.js';

export interface Call {
  readonly from: string;
  readonly to: string;
}

/** A service, what it calls, and all that reach it through any chain of calls: the nearest first. */
export function around(service: string, calls: readonly Call[]): string[] {
  const byCallee = groupBy(calls, ({ to }) => to);
  const callersOf = (name: string): string[] => byCallee.get(name)?.map(({ from }) => from) ?? [];
  const reaching = new Set([service]);
  for (const name of reaching) for (const caller of callersOf(name)) reaching.add(caller);
  const callees = calls.filter(({ from }) => from === service).map(({ to }) => to);
  return [...new Set([service, ...callersOf(service), ...callees, ...reaching])];
}

/** Puts each service below all its callers. The call that closes a cycle is ignored. */
export function layersOf(services: readonly string[], calls: readonly Call[]): string[][] {
  const byCallee = groupBy(calls, ({ to }) => to);
  const depths = new Map<string, number>();
  const depthOf = (service: string): number => {
    if (!depths.has(service)) {
      depths.set(service, -1);
      depths.set(service, Math.max(0, ...(byCallee.get(service) ?? []).map(({ from }) => depthOf(from) + 1)));
    }
    return depths.get(service) ?? 0;
  };
  return [...groupBy(services, depthOf)].sort(([a], [b]) => a - b).map(([, layer]) => layer.sort());
}
