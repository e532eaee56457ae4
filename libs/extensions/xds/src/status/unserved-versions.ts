import type { Client } from '@corral/client';
import { noneIfMissing } from '@corral/client/internal';
import { ConfigStore, LiveConfigError } from '@corral/live-config';
import { loadTrafficCheck, TRAFFIC_APPLICATION } from '@corral/live-config/internal';
import { calledClusters, clusterTarget, type TrafficConfig } from '@corral/mesh';
import { Registry } from '@corral/registry';
import { isServedBy } from '../endpoints/mesh-instances.js';
import { withServingShares } from '../envoy/serving-shares.js';

/** A version to which a traffic policy gives a share, and which has no serving instance. */
export interface UnservedVersion {
  readonly namespace: string;
  readonly service: string;
  readonly version: string;
  /** Whether other versions take its share in every route. Otherwise calls fail. */
  readonly isReplaced: boolean;
}

/** Compares the traffic policies of all namespaces with the registry, by the rule that the proxies get. It only reads. */
export async function readUnservedVersions(
  client: Client,
  { configRoot, registryRoot }: { readonly configRoot: string; readonly registryRoot: string },
  signal: AbortSignal,
): Promise<UnservedVersion[]> {
  const store = new ConfigStore(client, { root: configRoot });
  // A registry that only lists instances holds nothing that would have to be closed.
  const registry = new Registry(client, { root: registryRoot });
  const found: UnservedVersion[] = [];
  for (const namespace of await client.children(configRoot, { signal }).catch(noneIfMissing)) {
    const config = await readPolicies(store, namespace, signal);
    const unserved: string[] = [];
    for (const cluster of clustersOf(config)) {
      const target = clusterTarget(cluster);
      if (target.version === undefined) continue;
      if (!isServedBy(await registry.instances(target.service, { signal }), target)) unserved.push(cluster);
    }
    const stillCalled = clustersOf(withServingShares(config, unserved));
    for (const cluster of unserved) {
      const { service, version } = clusterTarget(cluster);
      found.push({ namespace, service, version: version!, isReplaced: !stillCalled.has(cluster) });
    }
  }
  return found;
}

const clustersOf = ({ services = {} }: TrafficConfig): ReadonlySet<string> =>
  new Set(Object.entries(services).flatMap(([called, traffic]) => calledClusters(called, traffic)));

/** Policies that are invalid or cannot be decoded count as absent, so that they do not hide those of other namespaces. */
async function readPolicies(store: ConfigStore, namespace: string, signal: AbortSignal): Promise<TrafficConfig> {
  try {
    const { values } = await store.effective({ namespace, application: TRAFFIC_APPLICATION }, { signal });
    return 'services' in values && (await loadTrafficCheck())(values).length === 0 ? values : {};
  } catch (error) {
    if (error instanceof LiveConfigError) return {};
    throw error;
  }
}
