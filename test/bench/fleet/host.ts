/** A machine with leased instances. Its subclasses register them, and renew their leases, with one system. */
import { createHash } from 'node:crypto';
import type { LiveService } from './service.js';

export const INSTANCE_DETAILS = { zone: 'zone-1', version: '1.4.2', metadata: { team: 'shop', commit: '5fca750' } };

/** The lease of one live instance. */
export interface Lease {
  readonly id: string;
  readonly service: LiveService;
  /** When the last registration or renewal that succeeded was sent. For a keep-alive of etcd, it is the time of the answer. */
  renewedAtMs: number;
  /** The port of the server that confirmed it. */
  port: number;
}

export abstract class Host<OwnLease extends Lease = Lease> {
  /** The leases of the live instances, by the id of the instance. */
  readonly leases = new Map<string, OwnLease>();

  constructor(readonly name: string) {}

  async register(service: LiveService, id: string): Promise<void> {
    const lease = await this.acquire(service, id);
    service.live.add(id);
    this.leases.set(id, lease);
    this.leaseChanged(lease);
  }

  async deregister(id: string): Promise<void> {
    const lease = this.abandon(id);
    if (lease !== undefined) await this.release(lease);
  }

  /** The instance crashes: its lease is no longer renewed. */
  abandon(id: string): OwnLease | undefined {
    const lease = this.leases.get(id);
    if (lease === undefined) return undefined;
    lease.service.live.delete(id);
    this.leases.delete(id);
    this.leaseChanged(lease);
    return lease;
  }

  isRenewedSince(atMs: number): boolean {
    for (const { renewedAtMs } of this.leases.values()) if (renewedAtMs < atMs) return false;
    return true;
  }

  /** The next renewals go to another server. */
  abstract move(): void;

  abstract close(): void;

  /** Whether the lease has been neither abandoned nor replaced. */
  protected holds(lease: OwnLease): boolean {
    return this.leases.get(lease.id) === lease;
  }

  /** What an instance says of itself, in every system. Platforms probe what vanishes, so the address is this machine's own. */
  protected describe(id: string): object {
    return {
      id,
      address: '127.0.0.1',
      port: 1,
      ...INSTANCE_DETAILS,
      host: this.name,
      // An instance that registers again is still the same process.
      incarnation: createHash('sha256').update(id).digest('hex').slice(0, 32),
    };
  }

  /** Registers an instance, however many attempts that takes. */
  protected abstract acquire(service: LiveService, id: string): Promise<OwnLease>;

  protected abstract release(lease: OwnLease): Promise<void>;

  /** Called after a lease has been added to `leases`, or removed. */
  protected abstract leaseChanged(lease: OwnLease): void;
}
