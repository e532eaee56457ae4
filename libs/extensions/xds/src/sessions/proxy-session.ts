import { RESOURCE_TYPES, type ResourceType } from './resource-type.js';
import { type ResourceSource, Subscription, type VersionedResource } from './subscription.js';

/** A message from a proxy, in either variant of the xDS protocol. */
export interface ProxyRequest {
  readonly type: ResourceType;
  /** The nonce of the answer that the proxy accepts or rejects. It is empty in the first message for a kind of resource. */
  readonly nonce: string;
  /** Why the proxy rejects the answer. */
  readonly error?: string | undefined;
  /** In the state-of-the-world variant, all names that the proxy wants. */
  readonly names?: readonly string[];
  /** In the incremental variant, the names that the proxy adds to its subscription. `unsubscribe` has those that it removes. */
  readonly subscribe?: readonly string[];
  readonly unsubscribe?: readonly string[];
  /** In the incremental variant, the versions that the proxy has from its last stream, by name. */
  readonly brought?: Readonly<Record<string, string>>;
}

/** An answer that the proxy has to be sent. */
export interface ProxyAnswer<R> {
  readonly type: ResourceType;
  readonly nonce: string;
  readonly resources: readonly R[];
  /** Names of resources that no longer exist; only the incremental variant can say so. */
  readonly removed: readonly string[];
}

/** A proxy's verdict on everything that it was sent. Without an error, it has accepted all of it. */
export type ProxyVerdict = { readonly error?: string | undefined };

interface Followed<R extends VersionedResource> {
  readonly subscription: Subscription<R>;
  /** The answer that the proxy has not answered yet. */
  awaited: string | undefined;
  last: string;
  error: string | undefined;
}

/**
 * The state machine of one proxy's stream. At most one answer of each kind is unacknowledged at a time, so a slow proxy skips outdated
 * states. The order of changes never makes requests fail, because clusters and their endpoints are added before the routes that lead to
 * them, and removed after them.
 */
export class ProxySession<R extends VersionedResource> {
  readonly #variant: 'state-of-the-world' | 'incremental';
  readonly #followed = new Map<ResourceType, Followed<R>>();
  #answers = 0;
  /** Routes wait until the proxy has the clusters that they lead to. */
  #areRoutesHeld = false;
  /** Whether the proxy follows the endpoints of all its clusters, as far as that has been looked at since they changed. */
  #followsEndpoints = false;
  /** Clusters whose endpoints the proxy never asked for, as happens when a static cluster has the same name. Routes do not wait for them. */
  readonly #ignoredClusters = new Set<string>();
  /** The clusters of the last answer. An incremental answer repeats them after a rejection, so the verdict stays negative until the cause is gone. */
  #lastClusters: readonly string[] = [];
  /** These endpoints have changed, and are sent once the proxy has answered the routes that no longer lead to them. */
  readonly #emptied = new Set<string>();
  readonly #warming = new ClusterWarming<R>();

  constructor(variant: 'state-of-the-world' | 'incremental') {
    this.#variant = variant;
  }

  /** Processes a message. One that refers to an outdated answer is ignored, because the proxy will send another for the newest answer. */
  receive(request: ProxyRequest): void {
    const { type, nonce, error, names } = request;
    const known = this.#followed.get(type);
    if (known !== undefined && nonce !== '' && nonce !== known.last && names !== undefined) return;
    const followed = known ?? this.#follow(request);
    if (nonce !== '' && nonce === followed.awaited) {
      followed.awaited = undefined;
      followed.error = error;
    }
    const { subscription } = followed;
    if (names !== undefined && !(subscription.isWildcard && names.length === 0)) subscription.follow(names);
    for (const name of request.unsubscribe ?? []) subscription.drop(name);
    for (const name of request.subscribe ?? []) subscription.add(name);
  }

  #follow({ type, names, subscribe = [], brought = {} }: ProxyRequest): Followed<R> {
    const subscription = new Subscription<R>(type);
    const isForAll = (names ?? subscribe).length === 0 && (type === 'cluster' || type === 'listener');
    if (isForAll) subscription.followAll();
    for (const [name, version] of Object.entries(brought)) subscription.bring(name, version);
    const followed = { subscription, awaited: undefined, last: '', error: undefined };
    this.#followed.set(type, followed);
    return followed;
  }

  /** Whether the message acknowledges or rejects the pending answer. A proxy cannot send more such messages than it gets answers. */
  isAwaited({ type, nonce }: ProxyRequest): boolean {
    return nonce !== '' && this.#followed.get(type)?.awaited === nonce;
  }

  /** How many resources of a kind the session remembers by name for the proxy. */
  nameCount(type: ResourceType): number {
    return this.#followed.get(type)?.subscription.nameCount ?? 0;
  }

  /** The names of the endpoints that the proxy was sent. */
  get endpointNames(): string[] {
    return this.#followed.get('endpoints')?.subscription.sent.map(({ name }) => name) ?? [];
  }

  /** Whether the proxy has accepted all endpoints that it was sent. */
  get hasEndpoints(): boolean {
    return (
      this.#emptied.size === 0 && !this.#isAwaiting('endpoints') && this.#followed.get('endpoints')?.error === undefined
    );
  }

  /** Marks a resource as possibly changed. Without a name, it marks all resources of the kind. */
  touch(type: ResourceType, name?: string): void {
    const subscription = this.#followed.get(type)?.subscription;
    if (name === undefined) subscription?.touchAll();
    else subscription?.touch(name);
  }

  /** Marks endpoints that have lost their last serving instance. Requests would fail if the proxy got them before its new routes. */
  touchAfterRoutes(endpoints: string): void {
    this.#emptied.add(endpoints);
  }

  /** Marks all resources as possibly changed. */
  touchAll(): void {
    for (const { subscription } of this.#followed.values()) subscription.touchAll();
  }

  /** Returns the next answer, which then counts as sent. Returns `undefined` if there is none, or if the proxy has to respond first. */
  next(source: ResourceSource<R>): ProxyAnswer<R> | undefined {
    // Secrets wait for nothing: Envoy does not acknowledge a cluster before it has them.
    const added =
      this.#answer('secret', source) ?? this.#answer('cluster', source, true) ?? this.#answer('endpoints', source);
    if (added !== undefined) return added;
    this.#areRoutesHeld = !this.#hasClusters();
    if (this.#areRoutesHeld) return undefined;
    this.#warming.touch(this.#followed.get('routes')?.subscription);
    const routed = this.#answer('listener', source) ?? this.#answer('routes', this.#inSteps(source));
    if (routed !== undefined) return routed;
    if (this.#emptied.size > 0 && !this.#isAwaiting('routes')) {
      for (const name of this.#emptied) this.touch('endpoints', name);
      this.#emptied.clear();
      return this.next(source);
    }
    return this.#hasRoutes() ? this.#answer('cluster', source) : undefined;
  }

  /**
   * Whether new routes are held back until the proxy has connected to their clusters. It may never do so, so call `endWarming` after a
   * while.
   */
  get isWarming(): boolean {
    return (
      this.#warming.isUnderWay ||
      (this.#areRoutesHeld && !this.#isAwaiting('cluster') && !this.#isAwaiting('endpoints'))
    );
  }

  /** Stops holding routes back, so that `next` returns them. */
  endWarming(): void {
    if (this.#areRoutesHeld) for (const { name } of this.#clustersWithoutEndpoints()) this.#ignoredClusters.add(name);
    this.#warming.touch(this.#followed.get('routes')?.subscription);
    this.#warming.end();
  }

  /**
   * The proxy's verdict on what it has. It is `undefined` before the proxy has asked for anything, and while a response from it is pending.
   */
  get verdict(): ProxyVerdict | undefined {
    const isWaiting = this.#areRoutesHeld || this.isWarming;
    if (this.#followed.size === 0 || isWaiting || RESOURCE_TYPES.some((type) => this.#isAwaiting(type)))
      return undefined;
    const failed = [...this.#followed.values()].find(({ error }) => error !== undefined);
    return failed === undefined ? {} : { error: `${failed.subscription.type}: ${failed.error}` };
  }

  #answer(type: ResourceType, source: ResourceSource<R>, keepsRemoved = false): ProxyAnswer<R> | undefined {
    const followed = this.#followed.get(type);
    if (followed === undefined || followed.awaited !== undefined) return undefined;
    const { subscription } = followed;
    const changes = subscription.take(source, keepsRemoved);
    if (changes === undefined) return undefined;
    if (type === 'cluster') this.#refill(changes.changed);
    this.#followsEndpoints &&= type !== 'cluster';
    this.#answers += 1;
    const nonce = String(this.#answers);
    followed.awaited = nonce;
    followed.last = nonce;
    const isIncremental = this.#variant === 'incremental';
    const resources = isIncremental
      ? this.#withRejected(followed, changes.changed)
      : subscription.stateOfTheWorld(changes);
    return { type, nonce, resources, removed: isIncremental ? changes.removed : [] };
  }

  /** Envoy applies the valid clusters of a rejected answer, and does not say in a structured way which those are. */
  #withRejected({ error, subscription }: Followed<R>, changed: readonly R[]): readonly R[] {
    if (subscription.type !== 'cluster') return changed;
    const names = new Set([...(error === undefined ? [] : this.#lastClusters), ...changed.map(({ name }) => name)]);
    const clusters = [...names].flatMap((name) => subscription.sentBy(name) ?? []);
    this.#lastClusters = clusters.map(({ name }) => name);
    return clusters;
  }

  /** The same resources, with routes whose clusters the proxy has. */
  #inSteps(source: ResourceSource<R>): ResourceSource<R> {
    const routes = this.#followed.get('routes')?.subscription;
    if (routes === undefined) return source;
    const hasCluster = (name: string): boolean => this.#hasCluster(name);
    return {
      all: (type) => source.all(type),
      get: (_, name) => this.#warming.next(source, name, { routes, hasCluster }),
      warming: (resource, clusters) => source.warming(resource, clusters),
    };
  }

  #hasCluster(name: string): boolean {
    if (this.#isAwaiting('cluster') || this.#isAwaiting('endpoints')) return false;
    const cluster = this.#followed.get('cluster')?.subscription.sentBy(name);
    const endpoints = this.#followed.get('endpoints')?.subscription;
    return cluster !== undefined && endpoints?.sentBy(cluster.endpoints ?? name) !== undefined;
  }

  /** Envoy fills a changed cluster anew, and waits for its endpoints even if they are the same. */
  #refill(clusters: readonly R[]): void {
    const endpoints = this.#followed.get('endpoints')?.subscription;
    for (const { name, endpoints: own = name } of clusters) {
      if (endpoints?.isFollowing(own) === true) endpoints.resend(own);
    }
  }

  /** Whether a proxy that follows all clusters has the newest ones with their endpoints. Other proxies ask for what their routes name. */
  #hasClusters(): boolean {
    const clusters = this.#followed.get('cluster');
    if (clusters?.subscription.isWildcard !== true) return true;
    if (clusters.awaited !== undefined || this.#isAwaiting('endpoints')) return false;
    // A proxy does not ask for the endpoints of a cluster that it rejected.
    if (clusters.error !== undefined) return true;
    this.#followsEndpoints ||= this.#clustersWithoutEndpoints().length === 0;
    return this.#followsEndpoints;
  }

  #clustersWithoutEndpoints(): readonly R[] {
    const endpoints = this.#followed.get('endpoints')?.subscription;
    return (this.#followed.get('cluster')?.subscription.sent ?? []).filter(
      ({ name, endpoints: own = name }) => endpoints?.isFollowing(own) !== true && !this.#ignoredClusters.has(name),
    );
  }

  /** Whether the proxy goes by the newest routes: one that rejected them needs the clusters of the old ones. */
  #hasRoutes(): boolean {
    const routes = [this.#followed.get('listener'), this.#followed.get('routes')];
    return routes.every((each) => each?.awaited === undefined && each?.error === undefined);
  }

  #isAwaiting(type: ResourceType): boolean {
    return this.#followed.get(type)?.awaited !== undefined;
  }
}

/** What a proxy follows, as far as it decides about new routes. */
interface WarmingInputs<R extends VersionedResource> {
  readonly routes: Subscription<R>;
  /** Whether the proxy has this cluster and its endpoints. */
  readonly hasCluster: (name: string) => boolean;
}

/**
 * New routes of proxyless gRPC come in two steps when they lead to new clusters: first the old routes name the new clusters, so that the client connects to
 * them, then the new routes are sent. gRPC for Go fails requests by routes to clusters that it does not know yet.
 */
class ClusterWarming<R extends VersionedResource> {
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
