/** Processes that use etcd's Node.js client, the package `etcd3`, with its default settings. A subscriber only watches a key. */
import { Etcd3, type IKeyValue, type Lease } from 'etcd3';
import net from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import type { Application } from '../application.js';
import type { LeaseTimes, ProcessClients, SubscriberView } from '../clients.js';
import { INSTANCE_DETAILS } from '../host.js';
import { Network } from '../network.js';
import type { LiveService, ServiceObserver } from '../service.js';
import { isListening } from './open-ports.js';
import type { ProcessSystem } from './process-fleet.js';

const REPEAT_MS = 250;

const keyOf = ({ name, namespace }: Application): string => `config/${namespace}/${name}`;
const prefixOf = ({ name }: LiveService): string => `services/${name}/`;

interface PrefixListener {
  put(pair: IKeyValue): void;
  delete?(pair: IKeyValue): void;
}

export class Etcd3Clients implements ProcessSystem {
  readonly network = new Network([], Math.random);
  #publisher: Etcd3 | undefined;

  constructor(
    private readonly urls: readonly string[],
    private readonly times: LeaseTimes,
  ) {
    interceptDials(this.network);
  }

  newProcess(name: string): Promise<ProcessClients> {
    const client = this.#connect(name);
    return Promise.resolve({
      network: this.network,
      subscribe: async (application) => this.#subscribe(client, application),
      register: (service, id) => this.#register(client, service, id),
      watch: (service) => this.#watch(client, service),
    });
  }

  async publish(application: Application, variant: number): Promise<void> {
    const client = (this.#publisher ??= this.#connect('publisher'));
    const { header } = await this.#repeat(() =>
      client.put(keyOf(application)).value(application.document(variant)).exec(),
    );
    application.release = Math.max(application.release, Number(header.revision));
  }

  /** gRPC shares a connection among all clients with the same target, so the targets of each simulated process have its name. */
  #connect(name: string): Etcd3 {
    return new Etcd3({ hosts: this.urls.map((url) => `ipv4://${name}/${new URL(url).host}`) });
  }

  #subscribe(client: Etcd3, application: Application): SubscriberView {
    const view = { application, release: 0, isCurrent: false };
    const put = ({ mod_revision: revision, value }: IKeyValue): void => {
      JSON.parse(value.toString());
      view.release = Number(revision);
    };
    void this.#follow(client, { key: keyOf(application) }, view, { put });
    return view;
  }

  #watch(client: Etcd3, service: ServiceObserver): { readonly isCurrent: boolean } {
    const view = { isCurrent: false };
    const prefix = prefixOf(service);
    const idOf = ({ key }: IKeyValue): string => key.toString().slice(prefix.length);
    const put = (pair: IKeyValue): void => {
      JSON.parse(pair.value.toString());
      service.listed(idOf(pair));
    };
    void this.#follow(client, { prefix }, view, { put, delete: (pair) => service.unlisted(idOf(pair)) });
    return view;
  }

  /** Reads the present state, and watches from its revision on. */
  async #follow(
    client: Etcd3,
    range: { readonly key: string } | { readonly prefix: string },
    view: { isCurrent: boolean },
    listener: PrefixListener,
  ): Promise<void> {
    const read = (): ReturnType<ReturnType<Etcd3['get']>['exec']> =>
      ('key' in range ? client.get(range.key) : client.getAll().prefix(range.prefix)).exec();
    const { header, kvs } = await this.#repeat(read);
    kvs.forEach((pair) => listener.put(pair));
    const watch = 'key' in range ? client.watch().key(range.key) : client.watch().prefix(range.prefix);
    watch
      .startRevision(String(Number(header.revision) + 1))
      .watcher()
      .on('connected', () => (view.isCurrent = true))
      .on('disconnected', () => (view.isCurrent = false))
      .on('error', (error) => (this.network.lastRejection = String(error)))
      .on('put', (pair) => listener.put(pair))
      .on('delete', (pair) => listener.delete?.(pair));
  }

  /** An instance registers again if its lease is lost, as the client's manual advises. */
  async #register(client: Etcd3, service: LiveService, id: string): Promise<void> {
    const put = async (): Promise<Lease> => {
      const lease = client.lease(this.times.ttlMs / 1000);
      try {
        await lease
          .put(prefixOf(service) + id)
          .value(JSON.stringify({ ...INSTANCE_DETAILS, id, address: '127.0.0.1', port: 1 }));
        return lease;
      } catch (error) {
        lease.release();
        throw error;
      }
    };
    (await this.#repeat(put)).on('lost', () => {
      this.network.faults.expired.push(id);
      void this.#register(client, service, id);
    });
    service.live.add(id);
  }

  async #repeat<T>(attempt: () => Promise<T>): Promise<T> {
    for (;;) {
      try {
        return await attempt();
      } catch (error) {
        this.network.lastRejection = String(error);
        await delay(REPEAT_MS);
      }
    }
  }
}

/** Gives gRPC's connections what `interceptSockets` gives the SDK's: many local addresses, and no dial of a closed port. */
function interceptDials({ traffic }: Network): void {
  const refusal = Object.assign(new Error('connect ECONNREFUSED'), { code: 'ECONNREFUSED' });
  const dial = net.connect;
  let dialCount = 0;
  net.connect = ((options: net.TcpNetConnectOpts, onConnect: () => void): net.Socket => {
    if (!isListening(options.host!, options.port)) return new net.Socket().destroy(refusal);
    const socket = dial({ ...options, localAddress: `127.0.1.${1 + (dialCount++ % 251)}` }, onConnect);
    return socket.once('connect', () => (traffic.connections += 1));
  }) as typeof net.connect;
}
