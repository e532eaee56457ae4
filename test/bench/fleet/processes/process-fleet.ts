/** A fleet of processes that behave as the SDK does: each has one registration, one subscription and three pools. */
import { setTimeout as delay } from 'node:timers/promises';
import { Application } from '../application.js';
import type { Clients } from '../clients.js';
import { Fleet, inParallel } from '../fleet.js';
import type { Cluster } from '../server.js';
import { Service } from '../service.js';

export const REPLICAS = 10;
const POOLS = 3;

/** The servers belong to the benchmark's main process, which also notices if one of them crashes. */
const NO_SERVERS: Cluster = {
  servers: [],
  members: [],
  platforms: [],
  leader: () => Promise.reject(new Error('a generator has no servers')),
  stop: () => Promise.resolve(),
};

/** The part of the fleet that one generator runs. Its services call only each other. Each pool is an entry of `services`. */
export class ProcessFleet extends Fleet {
  constructor(
    clients: Clients,
    processes: number,
    private readonly team: string,
  ) {
    super(NO_SERVERS, clients, processes);
  }

  override newName(kind: string): string {
    return `${this.team}-${super.newName(kind)}`;
  }

  override async build(): Promise<void> {
    const { applications, clients, instances } = this;
    const services = Array.from({ length: instances / REPLICAS }, () => ({
      name: this.newName('service'),
      live: new Set<string>(),
    }));
    applications.push(...services.map(({ name }) => new Application(this.team, name)));
    await inParallel(applications.length, (index) => clients.publish(applications[index]!, 0));
    const processes = Array.from({ length: instances }, () => clients.newProcess());
    const started = inParallel(instances, async (index) => {
      const [process, own] = [processes[index]!, index % services.length];
      const subscriber = process.subscribe(applications[own]!, this.newName('subscriber'));
      const host = process.newHost(this.newName('host'));
      this.subscribers.push(subscriber);
      this.hosts.push(host);
      while (!subscriber.isCurrent) await delay(50);
      await host.register(services[own]!, this.newName('instance'));
    });
    await this.finished(started, () => `${this.hosts.length} of ${instances} processes have started`);
    // The pools open last, so that the build does not send each registration to thirty of them.
    const opened = inParallel(instances, async (index) => {
      for (let pool = 1; pool <= POOLS; pool += 1) {
        const { live, name } = services[(index + pool) % services.length]!;
        const service = new Service(name, processes[index]!, live);
        this.services.push(service);
        while (!service.watcher.isCurrent) await delay(50);
      }
    });
    await this.finished(opened, () => `${this.services.length} pools are open`);
    await this.converged(0);
  }
}
