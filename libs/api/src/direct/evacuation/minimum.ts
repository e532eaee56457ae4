/** The minimum of a service. `may-stop` and `evacuate` both decide by it. Pure. */
import { isServing, type ServiceInstance } from '@corral/registry';
import { type CallerUsage, describeSelector, type InstanceSelector, isSelected } from '@corral/registry/internal';

/** What a stop would make of a service. */
export interface ServiceStop {
  readonly instances: readonly ServiceInstance[];
  /** The instances that are to stop, and that callers would otherwise use. */
  readonly stopping: readonly ServiceInstance[];
  /** The instances that stay. Those of every evacuation and of every approved stop are not among them. */
  readonly staying: readonly ServiceInstance[];
  /** What the operator asks for. The metadata `minHealthy` of an instance can raise it. */
  readonly minHealthy: number;
}

export interface Shortfall {
  readonly left: number;
  readonly min: number;
  /** For people, if only some callers are affected: ` for edge-1 (version v2)`. Empty otherwise. */
  readonly scope: string;
}

/** Which minimum the stop would break, if any. A caller needs the minimum among all that it may use, and one instance for each of its routes. */
export function shortfallOf(stop: ServiceStop, usages: readonly CallerUsage[]): Shortfall | undefined {
  const min = minimumOf(stop);
  const serving = stop.staying.filter(isServing);
  const check = (selectors: readonly InstanceSelector[], needed: number, caller?: string): Shortfall | undefined => {
    const isUsed = (instance: ServiceInstance): boolean => selectors.some((each) => isSelected(instance, each));
    const left = serving.filter(isUsed).length;
    if (left >= needed || !stop.stopping.some(isUsed)) return undefined;
    const scope = caller === undefined ? '' : ` for ${caller} (${selectors.map(describeSelector).join(' or ')})`;
    return { left, min: needed, scope };
  };
  return [
    check([{}], min),
    ...usages.flatMap(({ caller, selectors }) => [
      ...selectors.map((selector) => check([selector], Math.min(1, min), caller)),
      check(selectors, min, caller),
    ]),
  ].find((shortfall) => shortfall !== undefined);
}

/**
 * Whether the callers must be asked for their filters. That is unnecessary if the service as a whole is short, or if each stopping instance
 * leaves enough others that no filter can tell from it.
 */
export function dependsOnCallers(stop: ServiceStop): boolean {
  if (shortfallOf(stop, []) !== undefined) return false;
  const labelsOf = ({ metadata, ports = {}, sslPort, tags, version, zone }: ServiceInstance): string =>
    JSON.stringify([metadata, Object.keys(ports), sslPort === undefined, tags, version, zone]);
  const counts = new Map<string, number>();
  for (const labels of stop.staying.filter(isServing).map(labelsOf)) counts.set(labels, (counts.get(labels) ?? 0) + 1);
  const min = minimumOf(stop);
  return stop.stopping.some((instance) => (counts.get(labelsOf(instance)) ?? 0) < min);
}

function minimumOf({ instances, minHealthy }: ServiceStop): number {
  return instances.reduce((max, { metadata }) => Math.max(max, Number(metadata['minHealthy']) || 0), minHealthy);
}
