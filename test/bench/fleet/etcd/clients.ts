/**
 * The clients of a fleet on etcd, through its gRPC interface. etcd has no notion of a subscriber, so a subscriber only watches a key,
 * and neither acknowledges a release nor sends heartbeats. The fleet holds no locks.
 */
import type { EtcdLeases } from '../../options.js';
import type { Application } from '../application.js';
import type { Clients, Consumer, LeaseTimes, Subscriber } from '../clients.js';
import { BUILDERS } from '../fleet.js';
import type { Host } from '../host.js';
import { Network } from '../network.js';
import type { ServiceObserver } from '../service.js';
import { Channel } from './channel.js';
import { EtcdHost, type EtcdHostContext, prefixOf } from './host.js';
import { putRequest, revisionOf } from './messages.js';
import { EtcdWatch } from './watch.js';

const keyOf = ({ name, namespace }: Application): string => `config/${namespace}/${name}`;

class EtcdSubscriber extends EtcdWatch implements Subscriber {
  release = 0;

  constructor(
    readonly application: Application,
    channel: Channel,
  ) {
    super(channel, { key: keyOf(application), isPrefix: false }, ({ revision }) => (this.release = revision));
  }
}

export class EtcdClients implements Clients, EtcdHostContext {
  readonly network: Network;
  readonly hasLeasePerInstance: boolean;
  readonly locks = undefined;
  readonly #publishers: readonly Channel[];
  readonly #watches: EtcdWatch[] = [];
  #turn = 0;
  /** The generators of one fleet must choose different ids. */
  #lastLeaseId = (process.pid % 1000) * 1e6;

  constructor(
    { members }: { readonly members: readonly { readonly port: number }[] },
    readonly times: LeaseTimes,
    leases: EtcdLeases,
  ) {
    const ports = members.map(({ port }) => port);
    this.network = new Network(ports, Math.random);
    this.hasLeasePerInstance = leases === 'instance';
    this.#publishers = Array.from({ length: BUILDERS }, () => this.#newChannel());
  }

  newLeaseId(): number {
    return ++this.#lastLeaseId;
  }

  newHost(name: string): Host {
    return new EtcdHost(name, this, this.#newChannel());
  }

  watch(service: ServiceObserver): Consumer {
    const prefix = prefixOf(service);
    const watch = new EtcdWatch(this.#newChannel(), { key: prefix, isPrefix: true }, ({ isDeleted, key }) => {
      if (isDeleted) service.unlisted(key.slice(prefix.length));
      else service.listed(key.slice(prefix.length));
    });
    this.#watches.push(watch);
    return watch;
  }

  subscribe(application: Application): Subscriber {
    const subscriber = new EtcdSubscriber(application, this.#newChannel());
    this.#watches.push(subscriber);
    return subscriber;
  }

  async publish(application: Application, variant: number): Promise<void> {
    const channel = this.#publishers[this.#turn++ % this.#publishers.length]!;
    const { message } = await channel.call(putRequest(keyOf(application), application.document(variant)));
    application.release = Math.max(application.release, revisionOf(message));
  }

  /** A watch that has run for long knows a recent revision from etcd's progress notifications, and resumes cheaply from that. */
  settle(): void {
    for (const watch of this.#watches) watch.requestProgress();
  }

  close(): Promise<void> {
    for (const channel of this.#publishers) channel.disconnect();
    return Promise.resolve();
  }

  #newChannel(): Channel {
    return new Channel(this.network.route());
  }
}
