import type { CallOptions } from '@corral/client';
import type { Active } from '@corral/failover';
import { Listeners } from '@corral/primitives';
import { NoInstanceError, type PickedInstance, type PickOptions, type ServiceInstance } from '@corral/registry';
import type { MakeAttempt } from '@corral/registry/internal';
import { type ActiveFinder, type ActiveRoutes, tryActive } from '@corral/sdk/internal';
import { isDeepStrictEqual } from 'node:util';
import type { ServicePool } from '../clients/service-pool.js';

/** Presents the active candidate of a failover group as the only instance of a service. */
export class ActivePool implements ServicePool {
  readonly #group: string;
  readonly #routes: ActiveRoutes;
  readonly #ending = new AbortController();
  readonly #changes = new Listeners();
  #instances: readonly ServiceInstance[] = [];

  constructor(group: string, failover: ActiveFinder, routes: ActiveRoutes) {
    this.#group = group;
    this.#routes = routes;
    // The watch ends with the client.
    this.#follow(failover).catch(() => undefined);
  }

  async #follow(failover: ActiveFinder): Promise<void> {
    for await (const { active } of failover.watch(this.#group, { signal: this.#ending.signal }))
      this.#setActive(active);
  }

  #setActive(active: Active | undefined): void {
    const instances = active === undefined ? [] : [instanceOf(this.#group, active)];
    if (isDeepStrictEqual(instances, this.#instances)) return;
    this.#instances = instances;
    this.#changes.emit();
  }

  /** Waits for an active and repeats a refused call for up to `waitMs`. An active that has accepted the call may take longer. */
  call<T>(makeAttempt: MakeAttempt<T>, waitMs: number, signal: AbortSignal | undefined): Promise<T> {
    const { clock } = this.#routes;
    const untilMs = clock.nowMs() + waitMs;
    return tryActive(
      { ...this.#routes, vacantMsMax: waitMs },
      this.#group,
      (active, limits) => makeAttempt(instanceOf(this.#group, active), limits),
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
  }
}

/** Describes the active candidate as an instance. Its address has the form `10.0.0.1:4000` or `[::1]:4000`. */
function instanceOf(service: string, { address = '', id, ports, sinceMs }: Active): ServiceInstance {
  const [, bracketed, plain = '', port] = /^(?:\[([^\]]+)\]|([^:]*)):(\d+)$/.exec(address) ?? [];
  return {
    service,
    id,
    address: bracketed ?? plain,
    port: port === undefined ? undefined : Number(port),
    ...(ports !== undefined && { ports }),
    metadata: {},
    weight: 1,
    status: 'UP',
    health: 'unknown',
    registeredAtMs: sinceMs,
    serviceType: 'DYNAMIC',
  };
}
