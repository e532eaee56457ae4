import type { Failover } from '@corral/failover';
import { clusterTarget } from '@corral/mesh';
import type { ServiceInstance } from '@corral/registry';
import { endpointsOf } from '@corral/serving';
import { loadAssignment } from '../envoy/endpoints.js';
import { EncodedResource } from '../resources/resource-encoder.js';
import { type ActiveAddress, activeInstance } from './mesh-instances.js';

/** A proxy that leads to the active of a group. */
export interface GroupListener {
  readonly activeChanged: () => void;
  readonly fail: (error: Error) => void;
}

/** One failover group, followed once for all proxies. It keeps its last state while the ensemble is unreachable. */
export class MeshGroup {
  readonly listeners = new Set<GroupListener>();
  readonly ready: Promise<void>;
  /** Differs for each term of an active. */
  term = 'no active';
  #active: ActiveAddress | undefined;
  readonly #abort = new AbortController();
  /** By name and mode, each with the endpoint that it was made of. */
  readonly #assignments = new Map<string, { readonly key: string; readonly resource: EncodedResource }>();

  constructor(failover: Failover, name: string) {
    this.ready = new Promise((resolve, reject) => {
      this.#follow(failover, name, resolve).catch((error: Error) => {
        reject(error);
        for (const { fail } of [...this.listeners]) fail(error);
      });
    });
    this.ready.catch(() => undefined);
  }

  /** `instances`: of the service that is named like the group. */
  endpoints(name: string, instances: readonly ServiceInstance[], isStrict: boolean): EncodedResource {
    const found = activeInstance(this.#active, instances, clusterTarget(name), isStrict);
    const key = JSON.stringify(found);
    const known = this.#assignments.get(`${name} ${isStrict}`);
    if (known?.key === key) return known.resource;
    const message = loadAssignment(name, found, { balancing: undefined, ownZone: '' });
    const resource = new EncodedResource('endpoints', name, message);
    this.#assignments.set(`${name} ${isStrict}`, { key, resource });
    return resource;
  }

  close(): void {
    this.#abort.abort();
  }

  async #follow(failover: Failover, name: string, loaded: () => void): Promise<void> {
    for await (const status of failover.watch(name, { signal: this.#abort.signal })) {
      const term = status.active === undefined ? 'no active' : `active ${status.active.token}`;
      const isChange = term !== this.term;
      this.term = term;
      [this.#active] = endpointsOf(status, 'active');
      loaded();
      if (isChange) for (const { activeChanged } of [...this.listeners]) activeChanged();
    }
    throw new DOMException('the watch has ended', 'AbortError');
  }
}

/** The failover groups that proxies lead to. */
export class MeshGroups {
  readonly #groups = new Map<string, MeshGroup>();

  constructor(private readonly failover: Failover) {}

  /** Follows a group until its last listener leaves. */
  join(name: string, listener: GroupListener): MeshGroup {
    const group = this.#groups.get(name) ?? new MeshGroup(this.failover, name);
    this.#groups.set(name, group);
    group.listeners.add(listener);
    return group;
  }

  leave(name: string, listener: GroupListener): void {
    const group = this.#groups.get(name);
    group?.listeners.delete(listener);
    if (group?.listeners.size !== 0) return;
    group.close();
    this.#groups.delete(name);
  }
}
