import type { CallOptions } from '@corral/client';
import { unlessAborted } from '@corral/client/internal';
import type { Active } from '@corral/failover';
import { Listeners } from '@corral/primitives';
import {
  type InstancePool,
  NoInstanceError,
  type PickedInstance,
  type PickOptions,
  type ServiceInstance,
} from '@corral/registry';
import type { MakeAttempt } from '@corral/registry/internal';
import { type ActiveFinder, type ActiveRoutes, type Discovery, tryActive } from '@corral/sdk/internal';
import { isDeepStrictEqual } from 'node:util';
import type { ServicePool } from '../clients/service-pool.js';

/** A token may be allowed to read only the group. Calls then go to the active's own address, after this wait for the registry. */
const REGISTRY_MS_MAX = 2000;

/** Presents the active candidate of a failover group as the only instance of a service. */
export class ActivePool implements ServicePool {
  readonly #group: string;
  readonly #routes: ActiveRoutes;
  readonly #discovery: Discovery;
  /** A group knows only one address of its active, so the ports of the other protocols come from the registry. */
  readonly #services = new Map<string, { readonly pool: InstancePool; readonly read: Promise<void> }>();
  readonly #ending = new AbortController();
  readonly #changes = new Listeners();
  #instances: readonly ServiceInstance[] = [];
  /** An active may deregister a moment before it hands over, so its last registration is kept. */
  #lastRegistered: ServiceInstance | undefined;

  constructor(group: string, failover: ActiveFinder, routes: ActiveRoutes, discovery: Discovery) {
    this.#group = group;
    this.#routes = routes;
    this.#discovery = discovery;
    // The watch ends with the client.
    this.#follow(failover).catch(() => undefined);
  }

  async #follow(failover: ActiveFinder): Promise<void> {
    for await (const { active } of failover.watch(this.#group, { signal: this.#ending.signal })) {
      // A change of the instance retires its connection, so the ports must be known first.
      if (active !== undefined) await this.#serviceOf(active).read;
      this.#setActive(active);
    }
  }

  #setActive(active: Active | undefined): void {
    const instances = active === undefined ? [] : [this.#instanceOf(active)];
    if (isDeepStrictEqual(instances, this.#instances)) return;
    this.#instances = instances;
    this.#changes.emit();
  }

  /** An active with an address of its own choice matches no registration, and is called at that address. */
  #instanceOf(active: Active): ServiceInstance {
    const instance = instanceOf(this.#group, active);
    const isSame = (other?: ServiceInstance): boolean =>
      other?.address === instance.address && other.port === instance.port;
    const registered = [...this.#serviceOf(active).pool.instances, this.#lastRegistered].find(isSame);
    this.#lastRegistered = registered ?? this.#lastRegistered;
    return registered?.ports === undefined ? instance : { ...instance, ports: registered.ports };
  }

  /** An active of 0.6.0 does not name its service, which is then most likely named like the group. */
  #serviceOf({ service = this.#group }: Active): { readonly pool: InstancePool; readonly read: Promise<void> } {
    if (!this.#services.has(service)) {
      this.#ending.signal.throwIfAborted();
      const pool = this.#discovery.pool(service, {});
      this.#services.set(service, { pool, read: pool.ready({ timeoutMs: REGISTRY_MS_MAX }).catch(() => undefined) });
    }
    return this.#services.get(service)!;
  }

  /** Waits for an active and repeats a refused call for up to `waitMs`. An active that has accepted the call may take longer. */
  call<T>(makeAttempt: MakeAttempt<T>, waitMs: number, signal: AbortSignal | undefined): Promise<T> {
    const { clock } = this.#routes;
    const untilMs = clock.nowMs() + waitMs;
    return tryActive(
      { ...this.#routes, vacantMsMax: waitMs },
      this.#group,
      async (active, limits) => {
        await unlessAborted(this.#serviceOf(active).read, limits.signal);
        return makeAttempt(this.#instanceOf(active), limits);
      },
      { signal, timeoutMs: undefined, mayRepeat: () => clock.nowMs() < untilMs },
    );
  }

  get instances(): readonly ServiceInstance[] {
    return this.#instances;
  }

  async ready(call?: CallOptions): Promise<void> {
    this.#setActive(await this.#routes.holders.activeOf(this.#group, call));
  }

  onChange(listener: () => void): () => void {
    return this.#changes.add(listener);
  }

  /** @throws NoInstanceError while no candidate is active */
  pick({ exclude }: PickOptions = {}): PickedInstance {
    const instance = this.#instances.find(({ id }) => exclude?.has(id) !== true);
    if (instance === undefined) throw new NoInstanceError(this.#group, this.#instances.length);
    return { instance, done: () => undefined };
  }

  close(): void {
    this.#ending.abort();
    for (const { pool } of this.#services.values()) pool.close();
  }
}

/** Describes the active candidate as an instance. Its address has the form `10.0.0.1:4000` or `[::1]:4000`. */
function instanceOf(service: string, { address = '', id, sinceMs }: Active): ServiceInstance {
  const [, bracketed, plain = '', port] = /^(?:\[([^\]]+)\]|([^:]*)):(\d+)$/.exec(address) ?? [];
  return {
    service,
    id,
    address: bracketed ?? plain,
    port: port === undefined ? undefined : Number(port),
    metadata: {},
    weight: 1,
    status: 'UP',
    health: 'unknown',
    registeredAtMs: sinceMs,
    serviceType: 'DYNAMIC',
  };
}
