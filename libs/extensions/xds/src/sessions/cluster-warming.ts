import type { ResourceSource, Subscription, VersionedResource } from './subscription.js';

/** What a proxy follows, as far as it decides about new routes. */
export interface WarmingInputs<R extends VersionedResource> {
  readonly routes: Subscription<R>;
  /** Whether the proxy has this cluster and its endpoints. */
  readonly hasCluster: (name: string) => boolean;
}

/**
 * New routes of proxyless gRPC come in two steps when they lead to new clusters: first the old routes name the new clusters, so that the client connects to
 * them, then the new routes are sent. gRPC for Go fails requests by routes to clusters that it does not know yet.
 */
export class ClusterWarming<R extends VersionedResource> {
  /** The names of the routes that are in the first step. */
  readonly #routes = new Set<string>();

  get isUnderWay(): boolean {
    return this.#routes.size > 0;
  }

  /** Looks at the routes again that are in the first step. */
  touch(routes: Subscription<R> | undefined): void {
    for (const name of this.#routes) routes?.touch(name);
  }

  /** Sends the new routes although the proxy may not have their clusters. */
  end(): void {
    this.#routes.clear();
  }

  /** What the proxy is to have now: its old routes, these with the new clusters, or the new ones. */
  next(source: ResourceSource<R>, name: string, { hasCluster, routes }: WarmingInputs<R>): R | undefined {
    const wanted = source.get('routes', name);
    const before = routes.sentBy(name);
    if (wanted?.clusters !== undefined && before?.clusters !== undefined) {
      const added = wanted.clusters.filter((cluster) => !before.clusters!.includes(cluster));
      if (added.length > 0) {
        this.#routes.add(name);
        return source.warming(before, added);
      }
      if (this.#routes.has(name) && !wanted.clusters.every(hasCluster)) return before;
    }
    this.#routes.delete(name);
    return wanted;
  }
}
