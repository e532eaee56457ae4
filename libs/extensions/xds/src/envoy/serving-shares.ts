import {
  clusterName,
  inherited,
  policiesOf,
  type RoutePolicy,
  type ServiceTraffic,
  sharesOf,
  type TrafficConfig,
} from '@corral/mesh';
/** A version without a serving instance gives its share to the serving versions that have a share in the same route. */

/** Returns the clusters of a service's routes that divide their requests with another cluster. */
export function splitClusters(called: string, traffic: ServiceTraffic): readonly string[] {
  const splits = policiesOf(traffic)
    .map((policy) => sharesOf(called, policy))
    .filter((shares) => shares.length > 1);
  return [...new Set(splits.flat().map(({ name }) => name))];
}

/** Returns the policies without the shares of the `unserved` clusters. A route that would have no share left stays as it is. */
export function withServingShares(config: TrafficConfig, unserved: readonly string[]): TrafficConfig {
  if (unserved.length === 0) return config;
  const services = Object.entries(config.services ?? {}).map(([called, traffic]): [string, ServiceTraffic] => {
    const serving = (policy: RoutePolicy): RoutePolicy => {
      const { portName, service = called, versions = {} } = policy;
      const kept = Object.entries(versions).filter(
        ([version, weight]) => weight > 0 && !unserved.includes(clusterName({ service, version, portName })),
      );
      return kept.length === 0 ? policy : { ...policy, versions: Object.fromEntries(kept) };
    };
    // A route inherits first, because it may call another port, which other instances serve.
    const routes = (traffic.routes ?? []).map((route) => ({ ...route, ...serving(inherited(route, traffic)) }));
    return [called, { ...traffic, ...serving(traffic), routes }];
  });
  return { ...config, services: Object.fromEntries(services) };
}
