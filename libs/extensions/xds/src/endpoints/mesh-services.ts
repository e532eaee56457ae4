import type { Timers } from '@corral/client';
import type { ConfigStore } from '@corral/live-config';
import {
  clusterName,
  clusterTarget,
  endpointsName,
  failoverName,
  mixedName,
  mutualTlsName,
  type ServiceTraffic,
} from '@corral/mesh';
import { Listeners } from '@corral/primitives';
import type { Registry, ServiceInstance, ServiceView } from '@corral/registry';
import { isServiceName, Reach as Selection } from '@corral/registry/internal';
import { isOfferedAt } from '@corral/serving';
import { loadAssignment } from '../envoy/endpoints.js';
import { EncodedResource } from '../resources/resource-encoder.js';
import { isServedBy, meshInstance, type Reach, reachOf } from './mesh-instances.js';

/** The callbacks that are told of changes in the registry. */
export interface ServicesListener {
  /** Called when a service was added or removed. */
  readonly servicesChanged: () => void;
  /** Called when the endpoints of these clusters have changed. */
  readonly endpointsChanged: (clusters: Iterable<string>) => void;
}

/**
 * At most this many assignments are cached for one cluster. If the order of zones depends on the proxy's zone, there is one for each such
 * zone.
 */
const ASSIGNMENTS_MAX = 100;

/** The instances of one service, and the resources that were built from them for proxies. */
interface WatchedService {
  readonly view: ServiceView;
  /**
   * The cached assignments of the clusters that have instances, by cluster, and then by the settings that determine the order of its zones.
   */
  readonly assignments: Map<string, Map<string, EncodedResource>>;
  /** The cached reach of the clusters that have instances, by the name of their endpoints. */
  readonly reaches: Map<string, Reach>;
  /** Caches whether a cluster has no serving instance. */
  readonly unserved: Map<string, boolean>;
  /** Selects the instances for the sidecars of each namespace, by the same rule as a pool. */
  readonly selections: Map<string, Selection>;
  /** Empties the caches, and tells the proxies. */
  readonly changed: () => void;
}

/** The watch that tells which services there are. */
interface NamesWatch {
  readonly abort: AbortController;
  readonly ready: Promise<void>;
}

/**
 * Provides the services of the registry as proxies see them. It follows the names of all services, and the instances of those that a proxy
 * uses.
 */
export class MeshServices {
  readonly #registry: Registry;
  readonly #store: Pick<ConfigStore, 'status'>;
  readonly #timers: Pick<Timers, 'nowMs'>;
  readonly #listenAddress: string;
  readonly #listeners = new Listeners<[tell: (listener: ServicesListener) => void]>();
  readonly #followed = new Map<string, WatchedService>();
  #names: ReadonlySet<string> | undefined;
  #watching: NamesWatch | undefined;

  /** `listenAddress` is that of the port at which proxies connect. */
  constructor(
    registry: Registry,
    store: Pick<ConfigStore, 'status'>,
    timers: Pick<Timers, 'nowMs'>,
    listenAddress = '127.0.0.1',
  ) {
    this.#store = store;
    this.#timers = timers;
    this.#listenAddress = listenAddress;
    this.#registry = registry;
  }

  /** The names of all services, sorted. */
  get names(): ReadonlySet<string> {
    return this.#names ?? new Set();
  }

  /** How many proxies are served. */
  get listenerCount(): number {
    return this.#listeners.size;
  }

  /** Calls the listener at every change. The returned function removes it. When the last listener is removed, all watches end. */
  listen(listener: ServicesListener): () => void {
    const remove = this.#listeners.add((tell) => tell(listener));
    return () => {
      remove();
      if (this.#listeners.size === 0) this.close();
    };
  }

  /** Resolves when the names of all services are known. */
  async ready(): Promise<void> {
    this.#watching ??= this.#watchNames();
    await this.#watching.ready;
  }

  /**
   * Waits until the instances of these clusters are known, and which of them a proxy of this namespace may call. It ignores services that do
   * not exist, and returns `undefined` if there is nothing to wait for.
   */
  readyFor(clusters: readonly string[], configNamespace = ''): Promise<void> | undefined {
    const services = new Set(clusters.map((cluster) => clusterTarget(cluster).service));
    const known = [...services].filter((service) => this.names.has(service));
    const unready = known.map((service) => this.#follow(service).view).filter((view) => !view.isReady);
    const selected = (): Promise<void> | undefined => {
      const questions = known.flatMap((service) => {
        this.#instancesFor(configNamespace, service);
        return this.#follow(service).selections.get(configNamespace)?.openQuestions ?? [];
      });
      return questions.length === 0 ? undefined : Promise.all(questions).then(() => undefined);
    };
    return unready.length === 0 ? selected() : Promise.all(unready.map((view) => view.ready())).then(selected);
  }

  /**
   * Returns the endpoints of a cluster, for a proxy in this zone. With `isStrict`, a caller with an identity never falls back to plaintext.
   */
  endpoints(
    cluster: string,
    { balancing }: ServiceTraffic,
    ownZone: string,
    { configNamespace = '', isStrict = false } = {},
  ): EncodedResource {
    const target = clusterTarget(cluster);
    const { service, version } = target;
    const { assignments, view } = this.#follow(service);
    const place = { ownRegion: this.#registry.region, isCutOff: view.isStale };
    const order = { balancing, ownZone: balancing?.ownZoneFirst === true ? ownZone : '', ...place };
    const ofCluster = assignments.get(cluster) ?? new Map<string, EncodedResource>();
    const key = JSON.stringify([order.ownZone, balancing?.ownZoneFirst, balancing?.zones, isStrict, configNamespace]);
    const known = ofCluster.get(key);
    if (known !== undefined) return known;
    const hasVersion = (instance: ServiceInstance): boolean => version === undefined || instance.version === version;
    // An empty cluster is not cached, because proxies may ask for any version, and only existing ones should take memory.
    if (!view.instances.some(hasVersion)) return noEndpoints(cluster);
    const instances = this.#instancesFor(configNamespace, service).filter(hasVersion);
    const message = loadAssignment(
      cluster,
      instances.flatMap((each) => (isOfferedAt(this.#listenAddress, each) ? meshInstance(each, target, isStrict) : [])),
      order,
    );
    const made = new EncodedResource('endpoints', cluster, message);
    assignments.set(cluster, ofCluster);
    if (ofCluster.size < ASSIGNMENTS_MAX) ofCluster.set(key, made);
    return made;
  }

  /** How many instances of a cluster a caller reaches with each transport. */
  reach(cluster: string, traffic: ServiceTraffic): Reach {
    const name = endpointsName(cluster, traffic);
    const target = clusterTarget(name);
    const { reaches, view } = this.#follow(target.service);
    const known = reaches.get(name);
    if (known !== undefined) return known;
    const instances = view.instances.filter(
      ({ version }) => target.version === undefined || version === target.version,
    );
    const reach = reachOf(instances, target);
    if (instances.length > 0) reaches.set(name, reach);
    return reach;
  }

  /** Whether a cluster is known to have no serving instance. */
  isUnserved(cluster: string): boolean {
    const target = clusterTarget(cluster);
    const { unserved, view } = this.#follow(target.service);
    if (!unserved.has(cluster)) unserved.set(cluster, view.isReady && !isServedBy(view.instances, target));
    return unserved.get(cluster)!;
  }

  /** The instances of a service; `undefined` while they are being read. */
  instancesOf(service: string): readonly ServiceInstance[] | undefined {
    if (!this.names.has(service)) return [];
    const { view } = this.#follow(service);
    return view.isReady ? view.instances : undefined;
  }

  close(): void {
    this.#watching?.abort.abort();
    this.#watching = undefined;
    this.#names = undefined;
    for (const service of [...this.#followed.keys()]) this.#forget(service);
  }

  #instancesFor(namespace: string, service: string): readonly ServiceInstance[] {
    const { changed, selections, view } = this.#follow(service);
    if (namespace === '') return view.instances;
    let selection = selections.get(namespace);
    if (selection === undefined) {
      selection = new Selection(this.#timers);
      // The question has no time limit, because a failed one counts as "another team's service" for good. A proxy keeps its endpoints meanwhile.
      selection.useConfig({ namespace, application: '', statusOf: (scope) => this.#store.status(scope) });
      selection.changes.add(changed);
      selections.set(namespace, selection);
    }
    return selection.selectByNamespace(view.instances);
  }

  #follow(service: string): WatchedService {
    const known = this.#followed.get(service);
    if (known !== undefined) return known;
    const view = this.#registry.view(service);
    const changed = (): void => {
      const clusters = new Set([
        ...followed.assignments.keys(),
        ...followed.unserved.keys(),
        ...clustersOf(service, view.instances),
      ]);
      followed.assignments.clear();
      followed.reaches.clear();
      followed.unserved.clear();
      this.#listeners.emit(({ endpointsChanged }) => endpointsChanged(clusters));
    };
    const followed: WatchedService = {
      view,
      assignments: new Map(),
      reaches: new Map(),
      unserved: new Map(),
      selections: new Map(),
      changed,
    };
    this.#followed.set(service, followed);
    view.onChange(changed);
    // While the view was loading, a proxy may have been told that there are no instances.
    if (!view.isReady) view.ready().then(changed, () => this.#forget(service));
    return followed;
  }

  #forget(service: string): void {
    this.#followed.get(service)?.view.close();
    this.#followed.delete(service);
  }

  #watchNames(): NamesWatch {
    const abort = new AbortController();
    const ready = new Promise<void>((resolve, reject) => {
      const follow = async (): Promise<void> => {
        for await (const update of this.#registry.watchServices({ signal: abort.signal })) {
          const services = update.services.filter(isServiceName);
          // The watch repeats an unchanged list when an outage of the ensemble begins or ends.
          if (this.#names?.size === services.length && services.every((name) => this.#names?.has(name))) continue;
          this.#names = new Set(services);
          for (const service of this.#followed.keys()) if (!this.#names.has(service)) this.#forget(service);
          resolve();
          this.#listeners.emit(({ servicesChanged }) => servicesChanged());
        }
        throw new DOMException('the watch has ended', 'AbortError');
      };
      follow().catch((error: Error) => {
        if (this.#watching?.abort === abort) this.#watching = undefined;
        reject(error);
      });
    });
    ready.catch(() => undefined);
    return { abort, ready };
  }
}

/** The names of all endpoints that the instances can belong to. */
function clustersOf(service: string, instances: readonly ServiceInstance[]): readonly string[] {
  const versions = new Set([undefined, ...instances.map(({ version }) => version)]);
  const portNames = new Set<string | undefined>([undefined]);
  for (const { ports } of instances) if (ports !== undefined) for (const name in ports) portNames.add(name);
  const clusters = [...versions].flatMap((version) =>
    [...portNames].map((portName) => clusterName({ service, version, portName })),
  );
  const names = [...clusters, failoverName(service)].flatMap((cluster) => [
    cluster,
    endpointsName(cluster, { tls: {} }),
  ]);
  return [...names, ...names.map(mixedName), ...clusters.map(mutualTlsName)];
}

/** Returns an assignment without endpoints. Requests to the cluster fail at once, and the proxy is told when the first endpoint appears. */
export function noEndpoints(cluster: string): EncodedResource {
  return new EncodedResource('endpoints', cluster, loadAssignment(cluster, [], { balancing: undefined, ownZone: '' }));
}
