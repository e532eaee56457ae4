/** What a fleet needs of the clients of one system. Corral and etcd differ only behind these interfaces. */
import type { Application } from './application.js';
import type { Host } from './host.js';
import type { Network } from './network.js';
import type { LiveService, ServiceObserver } from './service.js';

/** The times of the leases of instances and of locks. */
export interface LeaseTimes {
  readonly ttlMs: number;
  readonly heartbeatMs: number;
}

/** A client that follows a service or an application, and connects again after a failure. */
export interface Consumer {
  /** Whether the client is connected, has nothing left to report, and has not been told that its data is stale. */
  readonly isCurrent: boolean;
  /** The port of the client's server, while the client is connected. */
  readonly port: number | undefined;
  /** Connects to another server. */
  move(): void;
  close(): void;
}

export interface Subscriber extends Consumer {
  readonly application: Application;
  /** The newest release that the subscriber has received; 0 before the first. */
  readonly release: number;
}

/** The holders of locks, who renew them for the whole run. */
export interface Locks {
  /** The longest time that a holder has gone without a confirmed renewal. Beyond the TTL it must pause its work. */
  longestGapMs: number;
  /** Resolves when all locks are held. */
  start(): Promise<void>;
  areRenewedSince(atMs: number): boolean;
}

export interface Clients {
  readonly network: Network;
  readonly times: LeaseTimes;
  /** Whether one instance can die while the others of its host live on. */
  readonly hasLeasePerInstance: boolean;
  readonly locks: Locks | undefined;
  newHost(name: string): Host;
  /** The watcher tells `service` what it sees. */
  watch(service: ServiceObserver): Consumer;
  subscribe(application: Application, name: string): Subscriber;
  /** Publishes a document, and raises the application's `release` when that is confirmed. */
  publish(application: Application, variant: number): Promise<void>;
  /** Puts the clients into the state of a fleet that has been running for a long time. It is called before each storm. */
  settle(): void;
  /** Closes what the hosts and consumers do not own. */
  close(): Promise<void>;
}

export type SubscriberView = Pick<Subscriber, 'application' | 'isCurrent' | 'release'>;

/** The clients of one process, which share their connections. */
export interface ProcessClients {
  readonly network: Network;
  subscribe(application: Application): Promise<SubscriberView>;
  /** Resolves when the instance is live. The first instance must have the name of the process as its id. */
  register(service: LiveService, id: string): Promise<void>;
  watch(service: ServiceObserver): Pick<Consumer, 'isCurrent'>;
}
