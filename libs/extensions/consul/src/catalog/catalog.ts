import { Failover } from '@corral/failover';
import { Registry, type ServiceInstance, type ServiceView } from '@corral/registry';
import { hasHostAnswered, hasPortAccepted, type StoredResult, storedResults } from '@corral/registry/internal';
import { AllServices, type Caller, isOfferedAt, mayDo, onceForEach } from '@corral/serving';
import type { Subject } from '@corral/serving/rules';
import { keepTrying, type RetryPolicy } from '@corral/timing';
import { Injectable, type OnApplicationShutdown } from '@nestjs/common';
import type { Logger } from 'pino';
import { AgentIndex } from '../agent/agent-index.js';
import type { Answer } from '../http/answer.js';
import { ConsulPlatform, Ensemble } from '../platform.js';
import { sharedBarrier, syncCaches } from '../queries/barrier.js';
import { DerivedViews, EVERYTHING, type ViewSource } from '../queries/derived-views.js';
import { compare, groupInstances, type HealthRow, healthRow } from './rows.js';

/** Platforms use the default root of `Failover`. */
const ROOT = '/failover';

/** Follows every failover group, and reports each as a list of instances. */
class AllGroups {
  readonly #watches = new Map<string, AbortController>();
  readonly #closed = new AbortController();
  #onLoaded = (): void => undefined;
  /** Resolves when the groups that existed at the start have been read, or have failed to. */
  readonly loaded = new Promise<void>((resolve) => (this.#onLoaded = resolve));

  constructor(
    private readonly ensemble: Ensemble,
    private readonly failover: Failover,
    private readonly log: Logger,
    private readonly onChange: (group: string, instances: readonly ServiceInstance[]) => void,
  ) {
    const { signal } = this.#closed;
    void this.#keepRunning(signal, this.#onLoaded, async () => {
      for await (const list of ensemble.client.watchChildren(ROOT, { signal })) {
        await this.#follow(new Set(list?.children));
        this.#onLoaded();
      }
    });
  }

  close(): void {
    this.#closed.abort();
    for (const watch of this.#watches.values()) watch.abort();
  }

  async #follow(groups: ReadonlySet<string>): Promise<void> {
    for (const [group, watch] of this.#watches) {
      if (groups.has(group)) continue;
      watch.abort();
      this.#watches.delete(group);
      this.onChange(group, []);
    }
    await Promise.all([...groups].filter((group) => !this.#watches.has(group)).map((group) => this.#watch(group)));
  }

  /** Resolves after the first status or failure. */
  #watch(group: string): Promise<void> {
    const watch = new AbortController();
    this.#watches.set(group, watch);
    const { signal } = watch;
    return new Promise((resolve) => {
      void this.#keepRunning(signal, resolve, async () => {
        for await (const status of this.failover.watch(group, { signal })) {
          this.onChange(group, groupInstances(group, status));
          resolve();
        }
      });
    });
  }

  async #keepRunning(signal: AbortSignal, onEnd: () => void, watch: () => Promise<void>): Promise<void> {
    const retries: RetryPolicy = {
      timers: this.ensemble.clock.background,
      signal,
      pauseMs: 5000,
      isEndless: true,
      log: (err) => this.log.warn({ err }, 'failed to watch failover groups'),
    };
    await keepTrying(retries, () => watch().finally(onEnd));
  }
}

/** A service or a failover group that has instances. */
interface Listing {
  readonly subject: Subject;
  readonly source: { readonly instances: readonly ServiceInstance[] };
}

/** Keeps every instance and failover group in memory. It shares the watches that health checks need anyway. */
@Injectable()
export class Catalog implements OnApplicationShutdown, ViewSource {
  readonly agents = new AgentIndex();
  /** The topics of these views are the names of services, in lower case. */
  readonly views: DerivedViews<Answer>;
  readonly rowOf: (instance: ServiceInstance) => HealthRow;
  readonly #isOffered: (instance: ServiceInstance) => boolean;
  readonly #services: AllServices;
  readonly #groups: AllGroups;
  /** The listings by their name in lower case, because Consul's names ignore case, and then by their subject. */
  readonly #listings = new Map<string, Map<string, Listing>>();
  #loading: Promise<unknown> | undefined;
  #changedAtZxid = 0;

  constructor(
    private readonly ensemble: Ensemble,
    private readonly registry: Registry,
    failover: Failover,
    { config, libraryLogger, log }: ConsulPlatform,
  ) {
    this.rowOf = onceForEach((instance: ServiceInstance) => healthRow(instance, config.consulDatacenter));
    this.#isOffered = (instance) => isOfferedAt(config.consulAddress ?? config.httpAddress, instance);
    this.views = new DerivedViews(this, ensemble.clock);
    this.#services = new AllServices(registry, libraryLogger('registry'), (view, change) =>
      this.#changed(view, change ? [...change.added, ...change.updated] : view.instances, change?.removed ?? []),
    );
    this.#groups = new AllGroups(ensemble, failover, log, (group, instances) =>
      this.#list(group, { kind: 'failover-group', group }, instances.length === 0 ? undefined : { instances }),
    );
    this.#loading = Promise.all([this.#services.loaded, this.#groups.loaded]).then(() => (this.#loading = undefined));
  }

  /**
   * The newest zxid that the catalog reflects. `lastZxid` alone is not enough, because the client learns the zxid of a deletion only with
   * its next reply.
   */
  get zxid(): number {
    return Math.max(this.#changedAtZxid, this.ensemble.client.lastZxid);
  }

  /**
   * Waits until the catalog is complete, or returns `undefined` if it is. Clients keep their instances after an error, but would drop those
   * that a partial list lacks.
   */
  loading(): Promise<unknown> | undefined {
    return this.#loading && this.ensemble.within(this.#loading);
  }

  readonly catchUp = sharedBarrier(async () => {
    const signal = this.ensemble.deadline();
    await this.loading();
    await syncCaches(this.ensemble, signal);
    await this.#services.include(await this.registry.services({ signal }), { signal });
  });

  instance(service: string, id: string): ServiceInstance | undefined {
    return this.#services.get(service)?.instance(id);
  }

  /** Returns the stored results of an instance's checks. Unlike `checkResults`, they say whether reports are arriving. */
  resultsOf(instance: ServiceInstance): readonly StoredResult[] {
    return storedResults(instance, this.#services.get(instance.service)?.healthRecordOf(instance.id));
  }

  /** Says whether probes get through to the host of an instance at present. */
  isHostAnswering(instance: ServiceInstance): boolean {
    const record = this.#services.get(instance.service)?.healthRecordOf(instance.id);
    return instance.hostProblem === undefined && hasHostAnswered(instance, record);
  }

  /** Says whether the port of an instance has ever accepted a probe of its host. */
  hasPortAccepted(instance: ServiceInstance): boolean {
    return hasPortAccepted(instance, this.#services.get(instance.service)?.healthRecordOf(instance.id));
  }

  /** Returns the rows that the caller may read, of one service or of `EVERYTHING`. Their order is the same on every platform. */
  rows(caller: Caller, topic: string): HealthRow[] {
    const named = topic === EVERYTHING ? [...this.#listings.values()] : [this.#listings.get(topic)];
    return named
      .flatMap((listings) => [...(listings?.values() ?? [])])
      .filter(({ subject }) => mayDo(caller, 'reader', subject))
      .flatMap(({ source }) => source.instances.filter(this.#isOffered).map((instance) => this.rowOf(instance)))
      .sort(
        ({ Node: n, Service: s }, { Node: m, Service: t }) =>
          compare(n.Node, m.Node) ||
          compare(s.ID, t.ID) ||
          compare(s.Service, t.Service) ||
          compare(s.Address, t.Address),
      );
  }

  onApplicationShutdown(): void {
    this.#services.close();
    this.#groups.close();
    this.views.close();
  }

  #changed(view: ServiceView, present: readonly ServiceInstance[], removed: readonly string[]): void {
    const { service } = view;
    this.#changedAtZxid = Math.max(this.#changedAtZxid, Number.parseInt(view.revision, 16));
    for (const id of removed) this.agents.remove(service, id);
    for (const instance of present) this.agents.put(instance);
    const isEmpty = present.length === 0 && view.instances.length === 0;
    this.#list(service, { kind: 'service', service }, isEmpty ? undefined : view);
  }

  #list(name: string, subject: Subject, source: Listing['source'] | undefined): void {
    const [topic, key] = [name.toLowerCase(), `${subject.kind}/${name}`];
    const listings = this.#listings.get(topic) ?? new Map<string, Listing>();
    if (source === undefined) listings.delete(key);
    else listings.set(key, { subject, source });
    if (listings.size === 0) this.#listings.delete(topic);
    else this.#listings.set(topic, listings);
    this.views.changed(topic);
  }
}
