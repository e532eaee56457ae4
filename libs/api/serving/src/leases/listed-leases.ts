import type { Logger } from '@corral/primitives';
import type { Registry, ServiceChange, ServiceInstance, ServiceView } from '@corral/registry';
import { AllServices } from './all-services.js';

/** Identifies an instance. With `leaseId`, the reference matches only the registration that has this lease. */
export interface RegistrationRef {
  readonly service: string;
  readonly id: string;
  readonly leaseId?: string | undefined;
}

export type LeasedInstance = ServiceInstance & Required<Pick<ServiceInstance, 'lease'>>;

export interface ListedLeaseListener {
  /** `isNew` is false if the instance has only changed. */
  onListed(instance: LeasedInstance, isNew: boolean): void;
  /** The instance has gone or has been replaced, although its lease is not known to have ended. */
  onUnlisted(leaseId: string): void;
}

/** An instance that self-preservation keeps has lost its lease. */
const isLeased = (instance: ServiceInstance): instance is LeasedInstance =>
  instance.lease !== undefined && instance.preserved !== true;

/**
 * The leases of all platforms. Each instance names its lease, and a platform follows all instances anyway, so it knows every lease
 * without reading a record.
 */
export class ListedLeases {
  readonly services: AllServices;
  readonly #listener: ListedLeaseListener;
  readonly #byLease = new Map<string, LeasedInstance>();
  /** The lease ids, keyed by service and instance id. The map is needed because a view reports only the id of a removed instance. */
  readonly #leaseIds = new Map<string, Map<string, string>>();

  constructor(registry: Registry, logger: Logger, listener: ListedLeaseListener) {
    this.#listener = listener;
    this.services = new AllServices(registry, logger, (view, change) => this.#follow(view, change), {
      withLanes: true,
    });
  }

  get(leaseId: string): LeasedInstance | undefined {
    return this.#byLease.get(leaseId);
  }

  /** The listed instance, if it has the lease that is meant. */
  find({ id, leaseId, service }: RegistrationRef): LeasedInstance | undefined {
    const listed = this.#byLease.get(leaseId ?? this.#leaseIds.get(service)?.get(id) ?? '');
    return listed?.id === id && listed.service === service ? listed : undefined;
  }

  all(): Iterable<LeasedInstance> {
    return this.#byLease.values();
  }

  /** Forgets a lease whose record was deleted. The deletion is known a moment before the view has read what became of the instance. */
  ended(leaseId: string): void {
    this.#byLease.delete(leaseId);
  }

  /** Takes the instance from its view again, after `ended` was premature. */
  relist({ id, service }: RegistrationRef): void {
    this.#set(service, id, this.services.get(service)?.instance(id));
  }

  #follow(view: ServiceView, change: ServiceChange | undefined): void {
    const { service } = view;
    const { added, removed, updated } = change ?? { added: view.instances, removed: [], updated: [] };
    for (const id of removed) this.#set(service, id, undefined);
    for (const instance of added) this.#set(service, instance.id, instance);
    for (const instance of updated) this.#set(service, instance.id, instance);
  }

  #set(service: string, id: string, instance: ServiceInstance | undefined): void {
    const leased = instance !== undefined && isLeased(instance) ? instance : undefined;
    const ids = this.#leaseIds.get(service) ?? new Map<string, string>();
    const before = ids.get(id);
    if (leased === undefined) ids.delete(id);
    else ids.set(id, leased.lease.leaseId);
    if (ids.size === 0) this.#leaseIds.delete(service);
    else this.#leaseIds.set(service, ids);
    if (before !== undefined && before !== leased?.lease.leaseId && this.#byLease.delete(before))
      this.#listener.onUnlisted(before);
    if (leased === undefined) return;
    const isNew = !this.#byLease.has(leased.lease.leaseId);
    this.#byLease.set(leased.lease.leaseId, leased);
    this.#listener.onListed(leased, isNew);
  }
}
