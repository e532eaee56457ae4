import { invalidField, type RegisterDto } from '@corral/api/internal';
import { type Lease, LeaseNotFoundError } from '@corral/registry';
import { type Changer, type GrantOptions, type LeaseKeeper, ownerOf } from '@corral/serving';
import type { HostClock } from '@corral/timing';
import type { Call } from '../../core/operations/call.js';
import type { InstanceInput, RegisterInput } from './dto/registry.input.js';
import { changerOf, sourceOf } from './instance-changer.js';
import { refuseLateChange } from './late-change.js';

/** What a held registration needs of the platform's leases. */
export interface LeaseHolder {
  readonly leases: LeaseKeeper;
  readonly clock: HostClock;
  readonly isConnected: boolean;
  register(service: string, input: RegisterDto, options: GrantOptions): Promise<Lease>;
  shown(lease: Lease): Promise<Lease>;
  explainLeaseEnd(lease: Lease, error: unknown): Promise<unknown>;
  end(lease: Lease): Promise<void>;
}

/** A registration that an open stream keeps alive. The caller has been authorized only for its service, so the service cannot change. */
export class HeldRegistration {
  readonly #instances: LeaseHolder;
  readonly #call: Call;
  readonly #changer: Changer;
  #lease: Lease;

  private constructor(instances: LeaseHolder, call: Call, lease: Lease) {
    this.#call = call;
    this.#changer = changerOf(call.caller, lease.instance.service);
    this.#instances = instances;
    this.#lease = lease;
  }

  /** Registers the instance, or resumes the lease of a stream that broke. */
  static async open(instances: LeaseHolder, input: RegisterInput, call: Call): Promise<HeldRegistration> {
    const { instance, leaseId, ttlMs } = input;
    const { service, ...fields } = instance;
    if (leaseId !== undefined) {
      try {
        const resumed = new HeldRegistration(instances, call, await instances.leases.get(leaseId));
        // The renewal comes last, because a caller that is refused again and again must not keep the lease alive.
        await resumed.#apply(input, 'resume');
        await instances.leases.renew(leaseId);
        return resumed;
      } catch (error) {
        if (!(error instanceof LeaseNotFoundError)) throw error;
      }
    }
    // A process whose lease has expired must not replace a newer registration, because two live processes would then replace each other
    // forever.
    const options = {
      owner: ownerOf(call.caller),
      source: sourceOf(call),
      mayReplace: leaseId === undefined,
      checkWanted: () => call.checkConnected(),
    };
    return new HeldRegistration(instances, call, await instances.register(service, { ...fields, ttlMs }, options));
  }

  get lease(): Lease {
    return this.#lease;
  }

  change(input: RegisterInput): Promise<void> {
    return this.#apply(input, 'update');
  }

  async #apply(input: RegisterInput, how: 'resume' | 'update'): Promise<void> {
    const { clearChecks, clearMetadata, clearPorts, clearTags, instance } = input;
    checkSame(this.#lease, instance);
    const { service: _service, id: _id, ...fields } = instance;
    const patch = {
      ...(clearMetadata === true && { metadata: {} }),
      ...(clearTags === true && { tags: [] }),
      ...(clearPorts === true && { ports: {} }),
      ...(clearChecks === true && { checks: [] }),
      ...fields,
    };
    // A resume first reads its lease, and may have been held up there.
    const checkWanted =
      how === 'resume' ? () => this.#call.checkConnected() : refuseLateChange(this.#call, this.#instances.clock);
    const changed = await this.#instances.leases[how](this.#lease.leaseId, patch, { ...this.#changer, checkWanted });
    this.#lease = await this.#instances.shown(changed);
  }

  /** Renews the lease. Rejects with the reason if the lease has ended. */
  async renew(): Promise<void> {
    // During an outage, renewals would only queue up. The first one afterwards finds out what became of the lease.
    if (!this.#instances.isConnected) return;
    const { instance, leaseId } = this.#lease;
    this.#instances.leases.noteRenewer([{ service: instance.service, id: instance.id, leaseId }], this.#changer.caller);
    try {
      await this.#instances.leases.renew(leaseId);
    } catch (error) {
      throw await this.#instances.explainLeaseEnd(this.#lease, error);
    }
  }

  end(): Promise<void> {
    return this.#instances.end(this.#lease);
  }
}

function checkSame({ instance }: Lease, { service, id }: InstanceInput): void {
  if (service !== instance.service) throw invalidField('instance.service', 'cannot change while the lease runs');
  if (id !== undefined && id !== instance.id) throw invalidField('instance.id', 'cannot change while the lease runs');
}
