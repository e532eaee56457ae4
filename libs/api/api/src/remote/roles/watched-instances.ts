import type { CallOptions } from '@corral/client';
import { Listeners } from '@corral/primitives';
import { RegistryClosedError, type ServiceInstance, type ServiceUpdate } from '@corral/registry';
import type { InstanceCopies, InstanceSource, PoolCaller } from '@corral/registry/internal';
import { linkSignals } from '@corral/timing';
import type { CallerProgress } from '../../contract/registry/caller-progress.js';
import { type ServiceEvent, updateOf } from '../registry.js';
import { FirstState } from './first-state.js';
import { follow, type RoleContext } from './retries.js';

export interface WatchedInstancesParts {
  readonly caller: PoolCaller;
  readonly progress: CallerProgress;
  /** `afterMs` is how long the first state may take before the copy stands in for it. */
  readonly localCopy: { readonly copies: InstanceCopies; readonly afterMs: number } | undefined;
}

/**
 * The instances of one pool, from the watch of a platform. It confirms a drain when the pool's last call to that instance has ended. The
 * watch has no filter, because the pool must also confirm the drain of an instance that it does not use.
 */
export class WatchedInstances implements InstanceSource {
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
    parts.caller.onSetAside = () => this.#report();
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
    if (update.kind === 'full') this.#byId.clear();
    else for (const id of update.removed) this.#byId.delete(id);
    for (const instance of update.kind === 'full' ? update.instances : [...update.added, ...update.updated])
      this.#byId.set(instance.id, instance);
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
    progress.set({ ...progress.state, revision: this.#revision, released, setAside: caller.setAside });
  }
}
