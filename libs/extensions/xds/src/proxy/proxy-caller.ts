import { clusterTarget } from '@corral/mesh';
import type { CallEdge } from '@corral/registry';
import type { CallerQuestion, CallerRow, CallerUsage } from '@corral/registry/internal';
import type { ProxyStream } from '../stream/proxy-stream.js';
import type { ProxyResources } from './proxy-resources.js';
import type { Proxy } from './proxy.js';

/** A proxy of the mesh, which follows many services on one stream. */
export interface ProxyCaller {
  /** Describes the proxy as a caller of the service, or returns `undefined` if it does not follow the service. */
  describe(service: string, question: CallerQuestion): CallerRow | undefined;
  /** Returns the subsets of the service that the proxy's traffic policies route to. The list is empty if they treat all instances alike. */
  usages(service: string): CallerUsage[];
  edges(): CallEdge[];
}

/**
 * Describes a proxy as a caller of services. Every change is sent or queued at once, so a proxy that owes no acknowledgement has this
 * platform's revision.
 */
export function proxyCaller(
  proxy: Proxy,
  stream: ProxyStream,
  resources: Pick<ProxyResources, 'release'>,
): ProxyCaller {
  const { id, kind, process, service: own, upstreams } = proxy;
  const from = own || undefined;
  const serviceOf = (name: string): string => clusterTarget(name).service;
  return {
    describe(service, { isDrained, revision }) {
      if (!stream.endpointNames.some((name) => serviceOf(name) === service)) return undefined;
      const { hasEndpoints } = stream;
      return {
        name: id,
        ...process,
        service: from,
        kind: 'proxy',
        confirms: true,
        forwardsTcp: upstreams.some((each) => each.kind === 'service' && each.name === service) || undefined,
        hasReleased: isDrained && hasEndpoints,
        revision: hasEndpoints ? revision : undefined,
      };
    },
    usages(service) {
      const targets = resources.release.targetsIn(service);
      const isPartial = targets.some(({ portName, version }) => (portName ?? version) !== undefined);
      if (!isPartial || !stream.endpointNames.some((name) => serviceOf(name) === service)) return [];
      return [{ caller: id, selectors: targets.map(({ portName, version }) => ({ filter: { version }, portName })) }];
    },
    edges() {
      // Envoy follows every service that it may read, which does not tell which ones it calls.
      const named =
        kind === 'grpc'
          ? stream.endpointNames.map(serviceOf)
          : upstreams.filter((each) => each.kind === 'service').map(({ name }) => name);
      return [...new Set(named)].map((to) => ({ from, to, callers: 1 }));
    },
  };
}
