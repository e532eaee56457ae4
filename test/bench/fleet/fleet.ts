/** A simulated fleet: hosts with leased instances, a watcher for each service, configuration subscribers and lock holders. */
import { setTimeout as delay } from 'node:timers/promises';
import { Application } from './application.js';
import type { Clients, Subscriber, SubscriberView } from './clients.js';
import type { Host } from './host.js';
import type { Faults } from './network.js';
import type { Cluster } from './server.js';
import { Service } from './service.js';

export const INSTANCES_PER = { host: 100, service: 50, application: 20, subscriber: 10, namespace: 2000 };
/** Requests that are under way at once while the fleet is built. */
export const BUILDERS = 64;
const POLL_MS = 100;
const CONVERGE_MS_MAX = 240_000;
const BUILD_MS_MAX = 600_000;
/** Servers that lose this share of the leases while the fleet is built cannot carry it, and the run should not wait for them. */
const LOST_SHARE_MAX = 0.01;

type Progress = (line: string) => void;

export class Fleet<OwnCluster extends Cluster = Cluster, OwnClients extends Clients = Clients> {
  readonly hosts: Host[] = [];
  readonly services: Service[] = [];
  readonly applications: Application[] = [];
  readonly subscribers: Subscriber[] = [];
  #names = 0;

  /** `instances` is a multiple of 500; all other counts follow from it. */
  constructor(
    readonly cluster: OwnCluster,
    readonly clients: OwnClients,
    readonly instances: number,
  ) {}

  get faults(): Faults {
    return this.clients.network.faults;
  }

  /** `beforeInstances` runs when all subscribers are connected and no instance is registered yet. */
  async build(progress: Progress, beforeInstances?: () => Promise<void>): Promise<void> {
    await this.clients.locks?.start();
    await this.addSubscribers(progress);
    await beforeInstances?.();
    await this.addInstances(progress);
    await this.converged(performance.now());
  }

  async addSubscribers(progress: Progress): Promise<void> {
    const { applications, clients, instances } = this;
    const namespaces = Math.ceil(instances / INSTANCES_PER.namespace);
    progress(`publishing ${instances / INSTANCES_PER.application} applications`);
    await this.#buildEach(instances / INSTANCES_PER.application, 'applications', async (index) => {
      const application = new Application(`team-${index % namespaces}`, this.newName('application'));
      applications.push(application);
      await clients.publish(application, 0);
    });
    progress(`connecting ${instances / INSTANCES_PER.subscriber} subscribers`);
    await this.#buildEach(instances / INSTANCES_PER.subscriber, 'subscribers', async (index) => {
      const subscriber = this.newSubscriber(applications[index % applications.length]!);
      this.subscribers.push(subscriber);
      while (!hasNewestRelease(subscriber) && !clients.network.isClosed) await delay(20);
    });
  }

  async addInstances(progress: Progress): Promise<void> {
    const { instances, services } = this;
    progress(`registering ${instances} instances`);
    while (services.length < instances / INSTANCES_PER.service) services.push(this.newService());
    await this.#buildEach(instances / INSTANCES_PER.host, 'hosts', async (index) => {
      const host = this.newHost();
      for (let slot = index * INSTANCES_PER.host; slot < (index + 1) * INSTANCES_PER.host; slot += 1) {
        await host.register(services[slot % services.length]!, this.newName('instance'));
      }
    });
  }

  newName(kind: string): string {
    return `${kind}-${this.#names++}`;
  }

  newService(): Service {
    return new Service(this.newName('service'), this.clients);
  }

  newHost(): Host {
    const host = this.clients.newHost(this.newName('host'));
    this.hosts.push(host);
    return host;
  }

  newSubscriber(application: Application): Subscriber {
    return this.clients.subscribe(application, this.newName('subscriber'));
  }

  /** Starts a new instance in the place of an old one, which then deregisters. */
  async replace(host: Host, id: string): Promise<void> {
    await host.register(host.leases.get(id)!.service, this.newName('instance'));
    await host.deregister(id);
  }

  pick<T>(items: readonly T[]): T {
    return items[Math.floor(this.clients.network.random() * items.length)]!;
  }

  /**
   * Resolves when all leases have been renewed since `sinceMs`, every subscriber has the newest release, and every watcher has exactly
   * the live instances. @throws Error that names what is missing, if that takes too long
   */
  converged(sinceMs: number): Promise<void> {
    return this.#until(() => this.#missing(sinceMs), CONVERGE_MS_MAX);
  }

  /** Waits for requests of the clients, which repeat them without end. @throws Error if they take too long, or if a server crashes */
  async finished(work: Promise<unknown>, describe: () => string, timeoutMs = CONVERGE_MS_MAX): Promise<void> {
    let isDone = false;
    const watched = this.#until(() => (isDone ? undefined : describe()), timeoutMs);
    await Promise.race([work, watched]).finally(() => (isDone = true));
  }

  async close(): Promise<void> {
    this.clients.network.isClosed = true;
    for (const client of [...this.hosts, ...this.services.map(({ watcher }) => watcher), ...this.subscribers]) {
      client.close();
    }
    await this.clients.close();
  }

  async #buildEach(count: number, kind: string, work: (index: number) => Promise<void>): Promise<void> {
    let done = 0;
    const built = inParallel(count, async (index) => {
      if (this.clients.network.isClosed) return;
      await work(index);
      done += 1;
    });
    const describe = (): string => {
      const state = `${done} of ${count} ${kind} are set up`;
      const lost = Math.max(this.faults.disappeared.length, this.faults.expired.length);
      if (lost <= this.instances * LOST_SHARE_MAX) return state;
      throw new Error(`the servers cannot carry this fleet: they have lost ${lost} live instances, and ${state}`);
    };
    await this.finished(built, describe, BUILD_MS_MAX);
  }

  async #until(findMissing: () => string | undefined, timeoutMs: number): Promise<void> {
    const deadlineMs = performance.now() + timeoutMs;
    for (let missing = findMissing(); missing !== undefined; missing = findMissing()) {
      for (const server of this.cluster.servers) server.checkAlive();
      if (performance.now() > deadlineMs) {
        const { lastRejection } = this.clients.network;
        const hint = lastRejection === undefined ? '' : `; the last rejection was ${lastRejection}`;
        throw new Error(`gave up after ${timeoutMs / 1000} s: ${missing}${hint}`);
      }
      await delay(POLL_MS);
    }
  }

  #missing(sinceMs: number): string | undefined {
    const host = this.hosts.find((each) => !each.isRenewedSince(sinceMs));
    if (host !== undefined) return `${host.name} has not renewed its leases`;
    if (this.clients.locks?.areRenewedSince(sinceMs) === false) return 'a lock has not been renewed';
    const subscriber = this.subscribers.find((each) => !hasNewestRelease(each));
    if (subscriber !== undefined) return `a subscriber of ${subscriber.application.name} is behind`;
    const service = this.services.find(({ isConverged }) => !isConverged);
    return service && `the watcher of ${service.name} is behind`;
  }
}

export function hasNewestRelease({ application, isCurrent, release }: SubscriberView): boolean {
  return isCurrent && release >= application.release;
}

/** Runs `work` for each index below `count`, `width` at a time. */
export async function inParallel(
  count: number,
  work: (index: number) => Promise<void>,
  width = BUILDERS,
): Promise<void> {
  let next = 0;
  const worker = async (): Promise<void> => {
    while (next < count) await work(next++);
  };
  await Promise.all(Array.from({ length: width }, worker));
}
