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
import { type ActiveFinder, type ActiveRoutes, tryActive } from '@corral/sdk/internal';
import { isDeepStrictEqual } from 'node:util';
import type { ServicePool } from '../clients/service-pool.js';

/** A token may be allowed to read only the group. Calls then go to the active's own address, after this wait for the registry. */
const REGISTRY_MS_MAX = 2000;

/** Presents the active candidate of a failover group as the only instance of a service. */
export class ActivePool implements ServicePool {
  readonly #group: string;
  readonly #routes: ActiveRoutes;
  /** A group knows only one address of its active, so the ports of the other protocols come from the registry. */
  readonly #registered: InstancePool;
  readonly #ending = new AbortController();
  readonly #changes = new Listeners();
  #registryRead: Promise<void> | undefined;
  #instances: readonly ServiceInstance[] = [];
  /** An active may deregister a moment before it hands over, so its last registration is kept. */
  #lastRegistered: ServiceInstance | undefined;

  constructor(group: string, failover: ActiveFinder, routes: ActiveRoutes, registered: InstancePool) {
    this.#group = group;
    this.#routes = routes;
    this.#registered = registered;
    // The watch ends with the client.
    this.#follow(failover).catch(() => undefined);
  }

  async #follow(failover: ActiveFinder): Promise<void> {
    for await (const { active } of failover.watch(this.#group, { signal: this.#ending.signal }))
      this.#setActive(active);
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
    const registered = [...this.#registered.instances, this.#lastRegistered].find(isSame);
    this.#lastRegistered = registered ?? this.#lastRegistered;
    return registered?.ports === undefined ? instance : { ...instance, ports: registered.ports };
  }

  /** Waits for an active and repeats a refused call for up to `waitMs`. An active that has accepted the call may take longer. */
  call<T>(makeAttempt: MakeAttempt<T>, waitMs: number, signal: AbortSignal | undefined): Promise<T> {
    const { clock } = this.#routes;
    const untilMs = clock.nowMs() + waitMs;
    return tryActive(
      { ...this.#routes, vacantMsMax: waitMs },
      this.#group,
      (active, limits) => makeAttempt(this.#instanceOf(active), limits),
      { signal, timeoutMs: undefined, mayRepeat: () => clock.nowMs() < untilMs },
    );
  }

  get instances(): readonly ServiceInstance[] {
    return this.#instances;
  }

  async ready(call?: CallOptions): Promise<void> {
    this.#registryRead ??= this.#registered.ready({ timeoutMs: REGISTRY_MS_MAX }).catch(() => undefined);
    await unlessAborted(this.#registryRead, call?.signal);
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
    this.#registered.close();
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
