import type { Client, Timers } from '@corral/client';
import { type Logger, NO_SESSION } from '@corral/primitives';
import { LeaseNotFoundError, RegistryClosedError } from '../errors.js';
import { checkGrace } from '../instance/check-instance.js';
import type { RegisteredInstance } from '../instance/curator-json.js';
import type { InstancePatch, InstanceSpec, ServiceInstance } from '../instance/instance.js';
import { type Override, withOverride } from '../instance/override.js';
import { Availabilities } from '../platform/availabilities.js';
import { isEvacuated } from '../registration/evacuated.js';
import { newInstance } from '../registration/new-instance.js';
import { endWeightOverride, readAvailability } from '../registration/stored-availability.js';
import type { Registry } from '../registry.js';
import type { Lease } from '../types.js';
import { applyEvacuations } from './change-availability.js';
import {
  claimed,
  found,
  type KnownLease,
  newLease,
  ownersRevoked,
  recordWritten,
  renewed,
  renewInMemory,
} from './known-lease.js';
import { largeFleet } from './large-fleet.js';
import { changedRecord, checkTtl, leaseOf, type LeaseRecord, withSilence } from './lease-record.js';
import { isHeld } from './lease-state.js';
import type { RegistrationRef } from './lease-table.js';
import { LeaseUpkeep } from './lease-upkeep.js';
import { LeaseWrites, type WriteOutcome } from './lease-writes.js';

/** A platform that is not the keeper writes a renewal at most so often in the lease's time. */
const WRITES_PER_TTL = 3;
const TRIES_MAX = 8;
/** Writes count as succeeding for so long after one has. */
const PROGRESS_MS = 2000;
const NO_OWNERS: ReadonlySet<string> = new Set();

/** Options of `LeaseKeeper`. */
export interface LeaseKeeperOptions {
  readonly logger?: Logger;
  readonly timers?: Timers;
  /** The wall clock, for `registeredAtMs`: milliseconds since 1970. */
  readonly wallClockMs?: () => number;
  /** Whether connections or requests wait for this process. After a failure, work on leases then yields to them. */
  readonly isAccepting?: () => boolean;
  /** The owners whose leases end unless they are renewed soon. `names` is the same set until they change. */
  readonly revocations?: { readonly names: ReadonlySet<string> } | undefined;
  /** Whether an evacuation drains the instance, as far as this platform knows. It must answer without a read. */
  readonly isEvacuated?: ((instance: RegisteredInstance) => boolean) | undefined;
}

/** Whose a new lease is, and what it may replace. */
export interface GrantOptions {
  /** The caller, where callers are known: only the same one can replace the registration while its lease runs. */
  readonly owner?: string | undefined;
  /** Whether a registration whose lease still runs may be replaced; `true` by default. */
  readonly mayReplace?: boolean;
  /** Throws if the caller has given up. It may have registered elsewhere since, and a late request must not end that lease. */
  readonly checkWanted?: () => void;
}

interface ChangeOptions {
  readonly graceMs?: number;
  readonly keepsWeightOverride?: boolean;
}

/**
 * Keeps instances of services without a session, which renew a lease at any platform. The platform that granted the lease is its keeper and
 * deletes the instance when the lease ends; instance and record are persistent znodes. When the keeper dies, another platform takes the lease
 * over at once. A renewal at the keeper costs no write. One at another platform costs at most three in the lease's time,
 * and usually moves the lease there, so that a client that has changed its platform costs one write.
 */
export class LeaseKeeper {
  readonly #client: Client;
  readonly #registry: Registry;
  readonly #logger: Logger;
  readonly #platformId: string;
  readonly #writes: LeaseWrites;
  readonly #timers: Timers;
  readonly #newId: () => string;
  readonly #wallClockMs: () => number;
  readonly #revokedOwners: () => ReadonlySet<string>;
  readonly #isEvacuated: (instance: RegisteredInstance) => boolean;
  readonly #upkeep: LeaseUpkeep;
  /** Renewals that need the ensemble, by lease. A client that repeats its request joins the first one. */
  readonly #renewals = new Map<string, Promise<Lease>>();
  #renewalWrittenAtMs = -Infinity;
  #started: Promise<void> | undefined;
  #availabilities: Availabilities | undefined;

  constructor(client: Client, registry: Registry, options: LeaseKeeperOptions = {}) {
    this.#client = client;
    this.#registry = registry;
    this.#platformId = registry.membership.id;
    this.#writes = new LeaseWrites(client, registry.layout, registry.payload);
    const { clock, newId } = client.lifetime.host;
    this.#newId = newId;
    this.#timers = options.timers ?? clock;
    this.#wallClockMs = options.wallClockMs ?? clock.wallClockMs;
    const { isAccepting = () => false, logger = () => undefined, revocations } = options;
    this.#revokedOwners = () => revocations?.names ?? NO_OWNERS;
    this.#isEvacuated = options.isEvacuated ?? (() => false);
    this.#logger = logger;
    const parts = { client, registry, writes: this.#writes, timers: this.#timers, logger };
    this.#upkeep = new LeaseUpkeep({ ...parts, isAccepting, revokedOwners: this.#revokedOwners });
  }

  /** Begins to keep leases; those of platforms that have died, too. Starting again is no error. */
  start(): Promise<void> {
    this.#availabilities ??= new Availabilities({
      client: this.#client,
      registry: this.#registry,
      timers: this.#timers,
      logger: this.#logger,
      viewOf: (service) => this.#upkeep.services?.get(service),
    });
    this.#started ??= this.#upkeep.start();
    return this.#started;
  }

  /** Stops keeping leases: other platforms take them over. */
  async stop(): Promise<void> {
    if (this.#started === undefined) return;
    // First, because the start may wait for the ensemble forever, and a timer would keep the process alive.
    this.#availabilities?.close();
    await this.#started;
    this.#started = undefined;
    this.#availabilities = undefined;
    await this.#upkeep.stop();
  }

  /** A new lease with its instance. It ends a running lease of the same instance and owner. @throws InvalidInstanceError, InstanceExistsError */
  async grant(spec: InstanceSpec, ttlMs: number, options: GrantOptions = {}): Promise<Lease> {
    const mayReplace = (): boolean => {
      options.checkWanted?.();
      return options.mayReplace ?? true;
    };
    await this.start();
    checkTtl(ttlMs);
    const { leases } = this.#upkeep;
    const leaseId = this.#newId();
    const own = newInstance(spec, this.#newId, this.#wallClockMs(), { leaseId, ttlMs });
    const mayHaveRecord = own.incarnation !== undefined && this.#availabilities?.mayHave(own) === true;
    const override = { ...(mayHaveRecord && (await this.#readAvailability(own))), isEvacuated: this.#isEvacuated(own) };
    const instance = withOverride(own, override);
    const record: LeaseRecord = { instance, ttlMs, keeper: this.#platformId, owner: options.owner };
    const lease = newLease(leaseId, record, -1, this.#timers.nowMs());
    leases.set(leaseId, lease);
    try {
      await this.#upkeep.records.write(lease, async () => {
        const onCreated = this.#registry.expect(instance.service, instance.id);
        const written = await this.#writes.grant(leaseId, record, { mayReplace, onCreated }).finally(onCreated);
        claimed(lease, written, this.#timers.nowMs());
        leases.index(lease);
        return 'done';
      });
    } catch (error) {
      leases.delete(leaseId);
      throw error;
    }
    if (override.isEvacuated) await this.#verifyEvacuation(instance);
    return leaseOf(leaseId, record);
  }

  /**
   * Renews the lease of an instance that this platform holds, at once and without a write, as most heartbeats do. `undefined`: this
   * platform does not hold it, or under another lease than the one that is meant; `renew` finds out.
   */
  renewHeld(registration: RegistrationRef): Lease | undefined {
    const lease = this.#upkeep.leases.heldFor(registration);
    return lease && renewInMemory(lease, this.#timers.nowMs()) ? leaseOf(lease.leaseId, lease.record) : undefined;
  }

  /** `renewHeld` for many instances. @returns those that it has not renewed */
  renewAllHeld(registrations: readonly RegistrationRef[]): RegistrationRef[] {
    const nowMs = this.#timers.nowMs();
    return registrations.filter((each) => !renewInMemory(this.#upkeep.leases.heldFor(each), nowMs));
  }

  /**
   * While many renewals wait, queues the renewal of a listed instance and confirms it before it is written. A caller that waited for the backlog
   * would time out and queue the same work at the next platform. It is safe while writes succeed and platforms delay expiry.
   * `undefined`: nothing was queued, and the caller must use `renew`.
   */
  renewBehind(registration: RegistrationRef): Lease | undefined {
    const { grace, notices, work } = this.#upkeep;
    if (work.backlog < largeFleet.backlogMin) return undefined;
    const nowMs = this.#timers.nowMs();
    notices.send(nowMs);
    if (!grace.isActive(nowMs) || nowMs - this.#renewalWrittenAtMs > PROGRESS_MS) return undefined;
    const instance = this.#listed(registration);
    if (instance?.lease === undefined || instance.preserved === true) return undefined;
    // The keeper of an ephemeral instance is an earlier release, which does not delay expiry.
    const stat = this.#upkeep.services?.get(registration.service)?.statOf(registration.id);
    if (stat !== undefined && stat.ephemeralOwner !== NO_SESSION) return undefined;
    const { leaseId, ttlMs } = instance.lease;
    if (leaseId !== (registration.leaseId ?? leaseId)) return undefined;
    if (!this.#renewals.has(leaseId)) this.renew(leaseId).catch(() => undefined);
    return { leaseId, ttlMs, instance };
  }

  /** Resolves when `listedLeaseId` knows the instances that existed at the start. */
  async loaded(): Promise<void> {
    await this.start();
    await this.#upkeep.services?.loaded;
  }

  /**
   * Takes over the lease of an instance that is not listed, and lists it again: earlier releases' instances go with their keeper's session.
   * `undefined`: no lease has outlived the instance.
   */
  async takenOver(registration: RegistrationRef): Promise<Lease | undefined> {
    await this.start();
    const lease = await this.#upkeep.restore(registration);
    return lease && leaseOf(lease.leaseId, lease.record);
  }

  /** The lease with which an instance is listed here. It may have ended. */
  listedLeaseId(registration: RegistrationRef): string | undefined {
    return this.#listed(registration)?.lease?.leaseId;
  }

  #listed({ service, id }: RegistrationRef): ServiceInstance | undefined {
    return this.#upkeep.services?.get(service)?.instance(id);
  }

  /** The lease as it is, without a renewal. @throws LeaseNotFoundError */
  async get(leaseId: string): Promise<Lease> {
    await this.start();
    return leaseOf(leaseId, (await this.#find(leaseId)).record);
  }

  /** The caller that the lease was granted to, where callers are known. @throws LeaseNotFoundError */
  async ownerOf(leaseId: string): Promise<string | undefined> {
    await this.start();
    return (await this.#find(leaseId)).record.owner;
  }

  /** The lease has its full time again, and is answered as it is. Waits while this platform has no session. @throws LeaseNotFoundError */
  renew(leaseId: string): Promise<Lease> {
    const known = this.#upkeep.leases.get(leaseId);
    if (renewInMemory(known, this.#timers.nowMs())) return Promise.resolve(leaseOf(leaseId, known!.record));
    let renewal = this.#renewals.get(leaseId);
    if (renewal === undefined) {
      // `#find` reports a failure.
      this.start().catch(() => undefined);
      renewal = this.#upkeep.work.urgent(() => this.#renew(leaseId)).finally(() => this.#renewals.delete(leaseId));
      this.#renewals.set(leaseId, renewal);
    }
    return renewal;
  }

  async #renew(leaseId: string): Promise<Lease> {
    const { claims, records } = this.#upkeep;
    await records.verified(leaseId);
    let lease = await this.#find(leaseId);
    // After a lost session others may have taken the lease over or ended it, and its end may be on its way: only the ensemble knows.
    if (lease.record.keeper === this.#platformId && !isHeld(lease)) {
      lease = found(leaseId, await records.sync(leaseId));
      // Left to the background, it would wait behind renewals like this one, which all need the ensemble until it is done.
      await claims.claim(lease);
      if (isHeld(lease)) this.#renewalWrittenAtMs = this.#timers.nowMs();
    }
    const nowMs = this.#timers.nowMs();
    // A lease that was just read has not been swept here, and a later sweep would not know of this renewal.
    ownersRevoked(lease, this.#revokedOwners(), nowMs);
    renewed(lease, nowMs);
    const { isSilent, keeper, ttlMs } = lease.record;
    const isKnownToKeeper = keeper === this.#platformId || nowMs - lease.writtenAtMs < ttlMs / WRITES_PER_TTL;
    if (isKnownToKeeper && isSilent !== true) return leaseOf(leaseId, lease.record);
    lease.writtenAtMs = nowMs;
    const written = await this.#write(leaseId, (known) => claims.renew(known));
    this.#renewalWrittenAtMs = this.#timers.nowMs();
    return written;
  }

  /** Changes the instance; that renews the lease. Another status ends the holder's own drain, but not an operator's. @throws LeaseNotFoundError, InvalidInstanceError */
  update(leaseId: string, patch: InstancePatch): Promise<Lease> {
    return this.#change(leaseId, patch);
  }

  /** `update` for a holder that repeats its whole registration after a reconnection. What an operator has set stays. */
  resume(leaseId: string, patch: InstancePatch): Promise<Lease> {
    return this.#change(leaseId, patch, { keepsWeightOverride: true });
  }

  /** This platform's copy of an evacuation may have outlived its undo, which then has not seen the instance that was just written. */
  async #verifyEvacuation(instance: RegisteredInstance): Promise<void> {
    if (await isEvacuated(this.#client, this.#registry.layout, instance)) return;
    await applyEvacuations(this.#client, this.#registry, instance);
  }

  async #overrideOf(instance: RegisteredInstance, patch: InstancePatch, keepsWeight: boolean): Promise<Override> {
    if (patch.status === undefined && patch.weight === undefined) return {};
    const evacuation = { isEvacuated: this.#isEvacuated(instance) };
    // An operator writes the record before the lease, so a lease that is not UP may be ahead of this platform's copy of the records.
    if (instance.status === 'UP' && this.#availabilities?.mayHave(instance) !== true) return evacuation;
    if (patch.weight !== undefined && !keepsWeight)
      await endWeightOverride(this.#client, this.#registry.layout, instance);
    return { ...(await this.#readAvailability(instance)), ...evacuation };
  }

  #readAvailability(instance: RegisteredInstance): ReturnType<typeof readAvailability> {
    return readAvailability(this.#client, this.#registry.layout, instance);
  }

  /**
   * Shows the instance as `DRAINING`, and ends the lease after the grace, whichever platform keeps it by then; the holder goes on renewing
   * it meanwhile. The same again changes nothing. @throws LeaseNotFoundError
   */
  async drain(leaseId: string, graceMs: number): Promise<Lease> {
    checkGrace(graceMs);
    return this.#change(leaseId, { status: 'DRAINING' }, { graceMs });
  }

  async #change(
    leaseId: string,
    patch: InstancePatch,
    { graceMs, keepsWeightOverride = false }: ChangeOptions = {},
  ): Promise<Lease> {
    await this.start();
    let override: Override = {};
    const lease = await this.#write(leaseId, async (known) => {
      // An invalid patch must fail before it ends an override.
      changedRecord(known.record, patch);
      const { version } = known;
      override = await this.#overrideOf(known.record.instance, patch, keepsWeightOverride);
      if (known.version !== version) return 'changed';
      const record = withSilence(changedRecord(known.record, patch, graceMs, override), false);
      const outcome = await this.#writes.change(leaseId, record, known.version);
      if (outcome !== 'done') return outcome;
      recordWritten(known, record, this.#timers.nowMs());
      this.#upkeep.leases.mayEnd(known);
      return outcome;
    });
    if (override.isEvacuated === true) await this.#verifyEvacuation(lease.instance);
    return lease;
  }

  /** Ends the lease, and its instance, at once. Ending it again is no error. */
  async revoke(leaseId: string): Promise<void> {
    await this.start();
    try {
      await this.#write(leaseId, ({ record, version }) => this.#writes.end(leaseId, record, version, true));
    } catch (error) {
      if (!(error instanceof LeaseNotFoundError)) throw error;
    }
    this.#upkeep.leases.delete(leaseId);
  }

  /** Writes with the newest version, again and again, until no other platform was faster. */
  async #write(leaseId: string, write: (known: KnownLease) => Promise<WriteOutcome>): Promise<Lease> {
    for (let tries = 1; tries <= TRIES_MAX; tries += 1) {
      const known = await this.#find(leaseId);
      const outcome = await this.#upkeep.records.write(known, () => write(known));
      if (outcome === 'gone') break;
      if (outcome === 'done') {
        renewed(known, this.#timers.nowMs());
        return leaseOf(leaseId, known.record);
      }
      await this.#upkeep.records.sync(leaseId);
    }
    this.#upkeep.leases.delete(leaseId);
    throw new LeaseNotFoundError(leaseId);
  }

  /** Only a new call starts the keeper: work that has waited through `stop` must not. */
  async #find(leaseId: string): Promise<KnownLease> {
    if (this.#started === undefined) throw new RegistryClosedError('the keeper of leases');
    await this.#started;
    return this.#upkeep.leases.get(leaseId) ?? found(leaseId, await this.#upkeep.records.load(leaseId));
  }
}
