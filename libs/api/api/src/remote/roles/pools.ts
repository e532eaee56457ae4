import type { CallOptions } from '@corral/client';
import { Listeners } from '@corral/primitives';
import { Reach } from '@corral/recipes/internal';
import {
  type CallerIdentity,
  type InstancePool,
  type PoolOptions,
  RegistryClosedError,
  type RegistryOptions,
  type ServiceInstance,
  type ServiceUpdate,
} from '@corral/registry';
import {
  checkCaller,
  checkLocalCopy,
  checkPoolOptions,
  checkServiceName,
  InstanceCopies,
  type InstanceSource,
  PoolCaller,
  SharedPools,
  ViewPool,
} from '@corral/registry/internal';
import { linkSignals } from '@corral/timing';
import { applyUpdate, CallerProgress } from '../../contract/registry/caller-progress.js';
import { type ServiceEvent, updateOf } from '../registry.js';
import { FirstState } from './first-state.js';
import { follow, type RoleContext } from './retries.js';

/** Opens the instance pools of the registry library, with instances that come from a platform. */
export class RemotePools {
  readonly reach: Reach;
  readonly #context: RoleContext;
  readonly #identity: CallerIdentity;
  readonly #region: string | undefined;
  readonly #localCopy: WatchedInstancesParts['localCopy'];
  readonly #shared = new SharedPools();

  /** @throws InvalidInstanceError */
  constructor(context: RoleContext, { caller, localCopy, region }: RegistryOptions) {
    this.#context = context;
    this.reach = new Reach(context.connection.clock);
    this.#identity = checkCaller(caller);
    this.#region = region;
    if (localCopy === undefined) return;
    const { afterMs, directory } = checkLocalCopy(localCopy);
    const copies = new InstanceCopies(directory, { logger: context.logger, timers: context.connection.clock });
    this.#localCopy = { copies, afterMs };
  }

  /** @throws InvalidInstanceError */
  open(service: string, options: PoolOptions): InstancePool {
    const { closed, connection } = this.#context;
    const checked = checkPoolOptions(options);
    return this.#shared.open(JSON.stringify([checkServiceName(service), checked]), () => {
      const { confirmsDrains: confirms = true, filter, portName } = checked;
      const caller = new PoolCaller(connection.clock, confirms);
      const progress = new CallerProgress('stream', this.#identity);
      progress.pool = { filter, portName };
      progress.set({ released: [], confirms });
      const source = new WatchedInstances(this.#context, service, { caller, progress, localCopy: this.#localCopy });
      const parts = {
        timers: connection.clock,
        random: connection.random,
        closed,
        region: this.#region,
        reach: this.reach,
      };
      return new ViewPool(source, checked, parts, caller);
    });
  }

  /** Resolves when the local copies are on disk. */
  async flush(): Promise<void> {
    await this.#localCopy?.copies.close();
  }
}

interface WatchedInstancesParts {
  readonly caller: PoolCaller;
  readonly progress: CallerProgress;
  /** `afterMs` is how long the first state may take before the copy stands in for it. */
  readonly localCopy: { readonly copies: InstanceCopies; readonly afterMs: number } | undefined;
}

/**
 * The instances of one pool, from the watch of a platform. It confirms a drain when the pool's last call to that instance has ended. The
 * watch has no filter, because the pool must also confirm the drain of an instance that it does not use.
 */
class WatchedInstances implements InstanceSource {
  instances: readonly ServiceInstance[] = [];
  isStale = true;
  readonly #parts: WatchedInstancesParts;
  readonly #byId = new Map<string, ServiceInstance>();
  readonly #listeners = new Listeners();
  readonly #end = new AbortController();
  readonly #first: FirstState;
  /** These instances get no new calls. Only the end of a call to one of them can change the report. */
  #notUp: ReadonlySet<string> = new Set();
  #revision: string | undefined;

  constructor(
    context: RoleContext,
    readonly service: string,
    parts: WatchedInstancesParts,
  ) {
    this.#parts = parts;
    this.#first = new FirstState(context.connection.clock, `instances of ${service}`);
    parts.caller.onIdle = (id) => {
      if (this.#notUp.has(id)) this.#report();
    };
    parts.caller.onEvidence = () => this.#report();
    void this.#watch(context);
  }

  ready(call?: CallOptions): Promise<void> {
    return this.#first.wait(call);
  }

  onChange(listener: () => void): () => void {
    return this.#listeners.add(listener);
  }

  close(): void {
    this.#end.abort();
  }

  async #watch(context: RoleContext): Promise<void> {
    const { service } = this;
    const { localCopy, progress } = this.#parts;
    const { signal } = linkSignals(context.closed, this.#end.signal);
    const cancelCopy = localCopy && context.connection.clock.after(localCopy.afterMs, () => void this.#showCopy());
    const onError = (error: Error): void => {
      if (!context.connection.reachability.isOutage(error)) this.#first.refuse(error);
    };
    const events = follow<ServiceEvent>(context, { kind: 'service', request: { service }, progress, signal, onError });
    for await (const event of events) this.#apply(updateOf(event));
    cancelCopy?.();
    this.#first.refuse(new RegistryClosedError(`the pool of ${service}`));
  }

  #apply(update: ServiceUpdate): void {
    applyUpdate(this.#byId, update);
    const instances = [...this.#byId.values()];
    this.#revision = update.revision;
    this.#notUp = new Set(instances.filter(({ status }) => status !== 'UP').map(({ id }) => id));
    this.#show(instances, update.stale);
    this.#report();
    if (!update.stale) this.#parts.localCopy?.copies.save(this.service, instances);
  }

  async #showCopy(): Promise<void> {
    const instances = this.#first.hasArrived ? undefined : await this.#parts.localCopy?.copies.read(this.service);
    if (instances !== undefined && !this.#first.hasArrived) this.#show(instances, true);
  }

  #show(instances: readonly ServiceInstance[], isStale: boolean): void {
    this.instances = instances;
    this.isStale = isStale;
    this.#first.arrive();
    this.#listeners.emit();
  }

  #report(): void {
    const { caller, progress } = this.#parts;
    const released = [...this.#notUp].filter((id) => !caller.isCalling(id));
    const { failingUntilMs, setAside } = caller;
    progress.set({ ...progress.state, revision: this.#revision, released, setAside, failingUntilMs });
  }
}
