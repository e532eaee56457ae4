/** The agent of a host: it registers the host's instances, and renews all their leases in one request. */
import { setTimeout as delay } from 'node:timers/promises';
import { Caller, requestOf } from './caller.js';
import type { LeaseTimes, Network } from './route.js';
import type { Service } from './service.js';

/** Platforms probe what vanishes, so the address is this machine's own. */
const FIELDS = {
  address: '127.0.0.1',
  port: 1,
  zone: 'zone-1',
  version: '1.4.2',
  metadata: { team: 'shop', commit: '5fca750' },
};

export class Host {
  readonly caller: Caller;
  /** The service of each instance, by id. */
  readonly instances = new Map<string, Service>();
  /** When the last heartbeat that succeeded was begun. */
  renewedAtMs = 0;
  readonly #network: Network;
  readonly #times: LeaseTimes;
  readonly #onExpired: (id: string) => void;
  #heartbeat: string | undefined;

  /** `onExpired` is called when a platform says that the lease of a live instance is over. */
  constructor(network: Network, times: LeaseTimes, onExpired: (id: string) => void) {
    this.#network = network;
    this.#times = times;
    this.#onExpired = onExpired;
    this.caller = new Caller(network.route());
  }

  async register(service: Service, id: string): Promise<void> {
    await this.caller.send(requestOf('POST', `${service.path}/instances`, { id, ...FIELDS, ttlMs: this.#times.ttlMs }));
    service.live.add(id);
    this.instances.set(id, service);
    this.#heartbeat = undefined;
  }

  async deregister(id: string): Promise<void> {
    const service = this.abandon(id);
    // 404: an earlier attempt went through.
    if (service !== undefined) await this.caller.send(requestOf('DELETE', `${service.path}/instances/${id}`), 404);
  }

  /** The instance crashes: its lease is no longer renewed. */
  abandon(id: string): Service | undefined {
    const service = this.instances.get(id);
    service?.live.delete(id);
    this.instances.delete(id);
    this.#heartbeat = undefined;
    return service;
  }

  /** Sends heartbeats until the network is closed. */
  async run(): Promise<void> {
    const intervalMs = this.#times.heartbeatMs;
    await delay(this.#network.random() * intervalMs, undefined, { ref: false });
    while (!this.#network.isClosed) {
      const startMs = performance.now();
      if (this.instances.size > 0) await this.#renew();
      this.renewedAtMs = startMs;
      await delay(Math.max(0, startMs + intervalMs - performance.now()), undefined, { ref: false });
    }
  }

  async #renew(): Promise<void> {
    this.#heartbeat ??= requestOf('POST', '/v1/registry/heartbeats', {
      heartbeats: [...this.instances].map(([id, { name }]) => ({ service: name, id })),
    });
    const { body } = await this.caller.send(this.#heartbeat);
    for (const { id } of (JSON.parse(body) as { gone: readonly { id: string }[] }).gone) {
      const service = this.instances.get(id);
      if (service === undefined) continue;
      this.#onExpired(id);
      await this.register(service, id);
    }
  }
}
