import type { ServiceDepartures, ServiceSummary } from '@corral/platform/internal';
import type { CallEdge } from '@corral/registry';

/** A service that another service calls, with a summary of its health. */
export interface Dependency {
  readonly name: string;
  readonly color: 'red' | 'yellow' | 'teal';
  readonly text: string;
}

const WORST_FIRST: readonly Dependency['color'][] = ['red', 'yellow', 'teal'];

/**
 * Returns the services that a service calls, the least healthy first. A dependency that was stopped on purpose is red too, because its
 * callers fail all the same.
 */
export function dependenciesOf(
  service: string,
  edges: readonly CallEdge[],
  summaries: readonly ServiceSummary[],
  departures: readonly ServiceDepartures[] = [],
): Dependency[] {
  const describe = (name: string): Dependency => {
    const { failing = 0, guarded = 0, instances = 0, up = 0 } = summaries.find((each) => each.service === name) ?? {};
    const lost = departures.find((each) => each.service === name)?.lost ?? 0;
    const count = instances === 0 ? 'no instances' : `${up} of ${instances} up`;
    const color = up === 0 ? 'red' : failing + guarded + lost > 0 ? 'yellow' : 'teal';
    return { name, color, text: lost > 0 ? `${count}, ${lost} lost` : count };
  };
  return edges
    .filter(({ from, to }) => from === service && to !== service)
    .map(({ to }) => describe(to))
    .sort((a, b) => WORST_FIRST.indexOf(a.color) - WORST_FIRST.indexOf(b.color));
}
