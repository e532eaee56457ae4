import { routeTargets, type TrafficConfig } from '@corral/mesh';
import { clusterName, clusterTarget } from './cluster-name.js';
import { portClusters } from './route.js';

/** The names of the clusters that an Envoy needs: each service, and each version and named port that documents lead to. */
export function clusterNames(services: readonly string[], config: TrafficConfig): readonly string[] {
  const known = new Set(services);
  const versions = routeTargets(config).filter(({ service }) => known.has(service));
  const ports = Object.entries(config.services ?? {})
    .flatMap(([service, traffic]) => portClusters(service, traffic))
    .filter((name) => known.has(clusterTarget(name).service));
  return [
    ...new Set([...[...services.map((service) => ({ service })), ...versions].map(clusterName), ...ports]),
  ].sort();
}
