/** The clients of a fleet on Corral. They send what the published ones send, over sockets that cost the generator little. */
import type { Heartbeats } from '../../options.js';
import type { Application } from '../application.js';
import type { Clients, Consumer, LeaseTimes, Subscriber } from '../clients.js';
import { BUILDERS, Fleet, INSTANCES_PER } from '../fleet.js';
import type { Host } from '../host.js';
import { Network } from '../network.js';
import type { ServiceObserver } from '../service.js';
import { Caller } from './caller.js';
import type { ClientRules } from './client-rules.js';
import type { CorralCluster } from './cluster.js';
import { BatchingHost, type HostContext, SingleHeartbeatHost } from './hosts.js';
import { ConnectionPool, requestOf } from './http.js';
import { LockHolders } from './lock-holders.js';
import { applicationPath } from './paths.js';
import { CorralSubscriber } from './subscriber.js';
import { CorralWatcher } from './watcher.js';

/** A platform takes 20,000 connections, and the generator may have as many open files. */
const OWN_CONNECTIONS_MAX = 16_000;
const SHARED_CONNECTIONS_PER_PLATFORM = 1000;

export type CorralFleet = Fleet<CorralCluster, CorralClients>;

export interface CorralFleetOptions {
  readonly instances: number;
  readonly heartbeats: Heartbeats;
  readonly times: LeaseTimes & { readonly sessionTimeoutMs: number };
  readonly random?: () => number;
  readonly rules?: ClientRules;
}

/** A fleet that has no clients until it is built. */
export function newCorralFleet(cluster: CorralCluster, options: CorralFleetOptions): CorralFleet {
  return new Fleet(cluster, new CorralClients(cluster, options), options.instances);
}

export class CorralClients implements Clients {
  readonly network: Network;
  readonly times: LeaseTimes;
  readonly hasLeasePerInstance = true;
  readonly locks: LockHolders;
  readonly #heartbeats: Heartbeats;
  readonly #hosts: HostContext;
  readonly #publishers: readonly Caller[];
  /** Set if the fleet is too large for each instance and subscriber to have a connection for its requests. */
  readonly #sharedConnections: ConnectionPool | undefined;
  #turn = 0;

  constructor(
    cluster: CorralCluster,
    { heartbeats, instances, random = Math.random, rules, times }: CorralFleetOptions,
  ) {
    const ports = cluster.platforms.map(({ port }) => port);
    const network = new Network(ports, random, rules);
    this.network = network;
    this.times = times;
    this.locks = new LockHolders(network, cluster.connect, times);
    this.#heartbeats = heartbeats;
    this.#hosts = { network, times, isDrainRejected: false, remembersRejection: true };
    this.#publishers = Array.from({ length: BUILDERS }, () => new Caller(network.route()));
    const renewers = heartbeats === 'single' ? instances : instances / INSTANCES_PER.host;
    const connections = renewers + (2 * instances) / INSTANCES_PER.subscriber + instances / INSTANCES_PER.service;
    if (connections > OWN_CONNECTIONS_MAX) {
      this.#sharedConnections = new ConnectionPool(SHARED_CONNECTIONS_PER_PLATFORM);
    }
  }

  /** One of the callers that publish releases, in turn. */
  get publisher(): Caller {
    return this.#publishers[this.#turn++ % this.#publishers.length]!;
  }

  newHost(name: string): Host {
    return this.#heartbeats === 'single'
      ? new SingleHeartbeatHost(name, this.#hosts, () => this.#newCaller())
      : new BatchingHost(name, this.#hosts, new Caller(this.network.route()));
  }

  watch(service: ServiceObserver): Consumer {
    return new CorralWatcher(service, this.network.route());
  }

  subscribe(application: Application, name: string): Subscriber {
    return new CorralSubscriber(application, name, this.#newCaller());
  }

  async publish(application: Application, variant: number): Promise<void> {
    const changes = [{ name: 'settings', format: 'json', content: application.document(variant) }];
    const request = requestOf('POST', `${applicationPath(application)}/releases`, { changes });
    const { body, problem } = await this.publisher.send(request, 'conflict');
    // A request that has timed out may still run, and then conflicts with its own repetition.
    if (problem !== undefined) return this.publish(application, variant);
    application.release = Math.max(application.release, Number(/"release":(\d+)/.exec(body)![1]));
  }

  settle(): void {
    this.#hosts.remembersRejection = false;
  }

  async close(): Promise<void> {
    for (const caller of this.#publishers) caller.close();
    this.#sharedConnections?.close();
    await this.locks.close();
  }

  #newCaller(): Caller {
    return new Caller(this.network.route(), this.#sharedConnections);
  }
}
