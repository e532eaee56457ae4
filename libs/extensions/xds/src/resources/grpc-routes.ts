import { calledClusters, mutualTlsName, type TrafficConfig } from '@corral/mesh';
import { serviceRoutes } from '../envoy/route-configuration.js';
import { EncodedResource } from './resource-encoder.js';

/** The routes of proxyless gRPC to one service. */
export class GrpcRoutes extends EncodedResource {
  /** The clusters that they name. */
  readonly clusters: readonly string[];
  readonly #traffic: TrafficConfig;
  readonly #warming: readonly string[];
  readonly #secured: readonly string[];
  /** Made once for all clients that go from one release to the next. */
  #withWarming: GrpcRoutes | undefined;

  /** `warming`: clusters that get no request yet. `secured`: clusters that are called with mutual TLS. */
  constructor(
    service: string,
    traffic: TrafficConfig,
    warming: readonly string[] = [],
    secured: readonly string[] = [],
  ) {
    super('routes', service, serviceRoutes(service, traffic, warming, secured));
    const called = calledClusters(service, traffic.services?.[service] ?? {});
    this.clusters = [...called.map((name) => (secured.includes(name) ? mutualTlsName(name) : name)), ...warming];
    this.#secured = secured;
    this.#traffic = traffic;
    this.#warming = warming;
  }

  /** The same routes, which also name these clusters. */
  withWarming(clusters: readonly string[]): GrpcRoutes {
    const known = this.#withWarming;
    const warming = [...this.#warming, ...clusters];
    if (known !== undefined && known.#warming.join() === warming.join()) return known;
    this.#withWarming = new GrpcRoutes(this.name, this.#traffic, warming, this.#secured);
    return this.#withWarming;
  }
}
