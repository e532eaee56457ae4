/** A simulated fleet: hosts with leased instances, a watcher for each service, configuration subscribers and lock holders. */
import { setTimeout as delay } from 'node:timers/promises';
import { Application, Subscriber } from './application.js';
import { Caller, type Response } from './caller.js';
import type { Cluster } from './cluster.js';
import { Host } from './host.js';
import { LockHolders } from './lock-holders.js';
import { type LeaseTimes, Network } from './route.js';
import { Service } from './service.js';

const INSTANCES_PER = { host: 100, service: 50, application: 20, subscriber: 10, namespace: 2000 };
/** Requests that are under way at once while the fleet is built. */
const BUILDERS = 64;
const POLL_MS = 100;

export interface FleetOptions extends LeaseTimes {
  /** A multiple of 500; all other counts follow from it. */
  readonly instances: number;
  readonly sessionTimeoutMs: number;
  readonly random: () => number;
}

/** What must not happen, by the names of the instances and locks that it happened to. */
export interface Faults {
  /** A watcher lost a live instance. */
  readonly disappeared: string[];
  /** A platform told a host that the lease of a live instance was over. */
  readonly expired: string[];
  readonly lostLocks: string[];
}

export class Fleet {
  readonly network: Network;
  readonly hosts: Host[] = [];
  readonly services: Service[] = [];
  readonly applications: Application[] = [];
  readonly subscribers: Subscriber[] = [];
  readonly faults: Faults = { disappeared: [], expired: [], lostLocks: [] };
  readonly locks: LockHolders;
  readonly #callers: readonly Caller[];
  #names = 0;
  #turn = 0;

  constructor(
    readonly cluster: Cluster,
    readonly options: FleetOptions,
  ) {
    const ports = cluster.platforms.map(({ port }) => port);
    this.network = new Network(ports, options.random, (options.ttlMs * 2) / 3);
    this.#callers = Array.from({ length: BUILDERS }, () => new Caller(this.network.route()));
    this.locks = new LockHolders(this.network, (lock) => this.faults.lostLocks.push(lock));
  }

  /** One of the shared connections. */
  get caller(): Caller {
    return this.#callers[this.#turn++ % this.#callers.length]!;
  }

  async build(progress: (line: string) => void): Promise<void> {
    const { instances, sessionTimeoutMs } = this.options;
    await this.locks.start(this.cluster.connect, sessionTimeoutMs, this.options);
    const namespaces = Math.ceil(instances / INSTANCES_PER.namespace);
    progress(`publishing ${instances / INSTANCES_PER.application} applications`);
    await inParallel(instances / INSTANCES_PER.application, async (index) => {
      const application = new Application(`team-${index % namespaces}`, this.newName('application'));
      this.applications.push(application);
      await application.publish(this.caller, 0);
    });
    progress(`connecting ${instances / INSTANCES_PER.subscriber} subscribers`);
    await inParallel(instances / INSTANCES_PER.subscriber, async (index) => {
      const subscriber = this.newSubscriber(this.applications[index % this.applications.length]!);
      this.subscribers.push(subscriber);
      while (!subscriber.isConverged) await delay(20);
    });
    progress(`registering ${instances} instances`);
    while (this.services.length < instances / INSTANCES_PER.service) this.services.push(this.newService());
    await inParallel(instances / INSTANCES_PER.host, async (index) => {
      const host = this.newHost();
      for (let slot = index * INSTANCES_PER.host; host.instances.size < INSTANCES_PER.host; slot += 1) {
        await host.register(this.services[slot % this.services.length]!, this.newName('instance'));
      }
    });
    await this.converged(performance.now());
  }

  newName(kind: string): string {
    return `${kind}-${this.#names++}`;
  }

  newService(): Service {
    return new Service(this.newName('service'), this.network, (id) => this.faults.disappeared.push(id));
  }

  newHost(): Host {
    const host = new Host(this.network, this.options, (id) => this.faults.expired.push(id));
    this.hosts.push(host);
    void host.run();
    return host;
  }

  newSubscriber(application: Application): Subscriber {
    const send = (request: string, ...allowed: number[]): Promise<Response> => this.caller.send(request, ...allowed);
    return new Subscriber(application, this.newName('subscriber'), this.network, send);
  }

  /** Starts a new instance in the place of an old one, which then deregisters. */
  async replace(host: Host, id: string): Promise<void> {
    await host.register(host.instances.get(id)!, this.newName('instance'));
    await host.deregister(id);
  }

  pick<T>(items: readonly T[]): T {
    return items[Math.floor(this.options.random() * items.length)]!;
  }

  /**
   * Resolves when all leases have been renewed since `sinceMs`, every subscriber has acknowledged the newest release, and every watcher
   * has exactly the live instances. @throws Error that names what is missing after `timeoutMs`
   */
  async converged(sinceMs: number, timeoutMs = 240_000): Promise<void> {
    const deadlineMs = performance.now() + timeoutMs;
    for (let missing = this.#missing(sinceMs); missing !== undefined; missing = this.#missing(sinceMs)) {
      if (performance.now() > deadlineMs) throw new Error(`the fleet has not converged in ${timeoutMs} ms: ${missing}`);
      await delay(POLL_MS);
    }
  }

  async close(): Promise<void> {
    this.network.isClosed = true;
    for (const caller of [...this.#callers, ...this.hosts.map(({ caller }) => caller)]) caller.close();
    for (const { stream } of [...this.services, ...this.subscribers]) stream.close();
    await this.locks.close();
  }

  #missing(sinceMs: number): string | undefined {
    if (this.hosts.some(({ renewedAtMs }) => renewedAtMs < sinceMs)) return 'a host has not renewed its leases';
    if (!this.locks.areRenewedSince(sinceMs)) return 'a lock has not been renewed';
    const subscriber = this.subscribers.find(({ isConverged }) => !isConverged);
    if (subscriber !== undefined) return `a subscriber of ${subscriber.application.path} is behind`;
    const service = this.services.find(({ isConverged }) => !isConverged);
    return service && `the watcher of ${service.name} is behind`;
  }
}

/** Runs `work` for each index below `count`, `BUILDERS` at a time. */
export async function inParallel(count: number, work: (index: number) => Promise<void>): Promise<void> {
  let next = 0;
  const worker = async (): Promise<void> => {
    while (next < count) await work(next++);
  };
  await Promise.all(Array.from({ length: BUILDERS }, worker));
}
