import {
  applyEvacuations,
  changedFields,
  changedRecord,
  checkTtl,
  encodeLeaseRecord,
  LANE_LEASE_PREFIX,
  leaseOf,
  type LeaseRecord,
  type WriteOutcome,
} from '@corral/api/internal';
import type { Client, Timers } from '@corral/client';
import { isLanesService, type Logger } from '@corral/primitives';
import {
  type InstancePatch,
  type InstanceSpec,
  type Lease,
  LeaseNotFoundError,
  type Registry,
  RegistryClosedError,
} from '@corral/registry';
import {
  checkGrace,
  endOverride,
  hasSingleStatus,
  isEvacuated,
  newInstance,
  type Override,
  readAvailability,
  type RegisteredInstance,
  withOverride,
} from '@corral/registry/internal';
import { Availabilities } from './availabilities.js';
import { InstanceWrites } from './instance-writes.js';
import { isOfAnother, LeaseOwners, type TokenNames } from './lease-owners.js';
import { type StoredLease, TRIES_MAX } from './lease-records.js';
import { LeaseUpkeep, type UpkeepParts } from './lease-upkeep.js';
import type { LeasedInstance, RegistrationRef } from './listed-leases.js';

/** Options of `LeaseKeeper`. */
export interface LeaseKeeperOptions {
  readonly logger?: Logger;
  readonly timers?: Timers;
  /** The wall clock, for `registeredAtMs`: milliseconds since 1970. */
  readonly wallClockMs?: () => number;
  /** Whether connections or requests wait for this process. Renewals may be among them, so no lease ends meanwhile, for up to a minute. */
  readonly isAccepting?: () => boolean;
  /** Tells which tokens are revoked. Their leases end, unless another token renews them soon. */
  readonly revocations?: TokenNames | undefined;
  /** Tells whether an evacuation drains the instance, as far as this platform knows. The function must answer without a read. */
  readonly isEvacuated?: ((instance: RegisteredInstance) => boolean) | undefined;
}

/** The owner of a new lease, and whether the lease may replace a registration. */
export interface GrantOptions {
  /** The identity of the caller, if callers are identified. While its token exists, no other caller can replace the registration. */
  readonly owner?: string | undefined;
  /** The address or the name of the host from which the request has come. An evacuation reads it if the instance names no host. */
  readonly source?: string | undefined;
  /** Whether a registration whose lease still runs may be replaced; `true` by default. */
  readonly mayReplace?: boolean;
  /**
   * Throws if the caller has given up. The caller may since have sent a newer request to another platform, and a late request must not undo
   * that one.
   */
  readonly checkWanted?: () => void;
}

/** How a write has ended, and the record that it has left if it is `done`. */
interface Written {
  readonly outcome: WriteOutcome;
  readonly record: LeaseRecord;
}

/** Who changes an instance, and whether that caller still waits. */
export interface Changer extends Pick<GrantOptions, 'checkWanted'> {
  /** The identity of the caller, if callers are identified. */
  readonly caller?: string | undefined;
  /** Gets the fields that would change if the lease belongs to another token that still exists, and throws to refuse the change. */
  readonly checkNonOwner?: (fields: readonly string[]) => void;
  /**
   * Whether the request names only the instance and not its lease, so that it may come from an operator's script. If the instance has a
   * single status, the status of such a request replaces an operator's.
   */
  readonly mayBeOperator?: boolean;
}

interface ChangeOptions extends Changer {
  readonly graceMs?: number;
  readonly isResume?: boolean;
}

/**
 * Keeps instances of services without a session, which renew a lease at any platform. A lease belongs to no platform: its instance and its
 * record are persistent znodes, every platform confirms renewals from memory, and the platforms ask each other before they end a lease.
 * A client that changes its platform therefore costs no request to the ensemble, and neither does the takeover from a dead platform.
 */
export class LeaseKeeper {
  readonly #parts: UpkeepParts;
  readonly #client: Client;
  readonly #registry: Registry;
  readonly #writes: InstanceWrites;
  readonly #newId: () => string;
  readonly #wallClockMs: () => number;
  readonly #isEvacuated: (instance: RegisteredInstance) => boolean;
  /** Renewals that need the ensemble, by lease. A client that repeats its request joins the first one. */
  readonly #renewals = new Map<string, Promise<Lease>>();
  #started: Promise<LeaseUpkeep> | undefined;
  /** The upkeep exists from the moment when `#started` resolves until the keeper stops. */
  #upkeep: LeaseUpkeep | undefined;
  #availabilities: Availabilities | undefined;

  constructor(client: Client, registry: Registry, options: LeaseKeeperOptions = {}) {
    const { clock, newId } = client.lifetime.host;
    const { isAccepting = () => false, logger = () => undefined, revocations, timers = clock } = options;
    this.#client = client;
    this.#registry = registry;
    this.#writes = new InstanceWrites(client, registry.layout, registry.payload);
    this.#newId = newId;
    this.#wallClockMs = options.wallClockMs ?? clock.wallClockMs;
    this.#isEvacuated = options.isEvacuated ?? (() => false);
    const owners = new LeaseOwners(revocations);
    this.#parts = { client, registry, writes: this.#writes, timers, logger, isBehind: isAccepting, owners };
  }

  /** Begins to keep leases, including those that other platforms have granted. Starting again is no error. */
  async start(): Promise<void> {
    await this.#start();
  }

  #start(): Promise<LeaseUpkeep> {
    this.#availabilities ??= new Availabilities({
      ...this.#parts,
      viewOf: (service) => this.#upkeep?.listed.services.get(service),
    });
    this.#started ??= this.#registry.membership.start().then(() => (this.#upkeep = new LeaseUpkeep(this.#parts)));
    return this.#started;
  }

  /** Stops keeping leases. The other platforms go on with them. */
  async stop(): Promise<void> {
    if (this.#started === undefined) return;
    // This comes first, because the start may wait for the ensemble forever, and a timer would keep the process alive.
    this.#availabilities?.close();
    const upkeep = await this.#started;
    if (upkeep !== this.#upkeep) return;
    this.#started = this.#upkeep = this.#availabilities = undefined;
    upkeep.stop();
    await this.#registry.membership.stop();
  }

  /**
   * Creates a lease with its instance. A running lease of the same instance and owner ends.
   * @throws InvalidInstanceError, InstanceExistsError
   */
  async grant(spec: InstanceSpec, ttlMs: number, options: GrantOptions = {}): Promise<Lease> {
    const mayReplace = (): boolean => {
      options.checkWanted?.();
      return options.mayReplace ?? true;
    };
    const { presence } = this.#upkeep ?? (await this.#start());
    checkTtl(ttlMs);
    const leaseId = (isLanesService(spec.service) ? LANE_LEASE_PREFIX : '') + this.#newId();
    const own = newInstance(spec, this.#newId, this.#wallClockMs(), { leaseId, ttlMs });
    const mayHaveRecord = own.incarnation !== undefined && this.#availabilities?.mayHave(own) === true;
    const override = { ...(mayHaveRecord && (await this.#readAvailability(own))), isEvacuated: this.#isEvacuated(own) };
    const instance = withOverride(own, override);
    const { owners } = this.#parts;
    const keeper = this.#registry.membership.id;
    const source = instance.host === undefined ? options.source : undefined;
    const record: LeaseRecord = { instance, ttlMs, keeper, source, ...owners.ownershipOf(options.owner) };
    const onCreated = this.#registry.expect(instance.service, instance.id);
    await this.#writes.grant(leaseId, record, { mayReplace, onCreated, owners }).finally(onCreated);
    presence.hear(leaseId, ttlMs);
    // The token may have been revoked while the request waited, as in an outage. The grant would then be mistaken for a renewal with
    // another token.
    if (record.owner !== undefined && owners.revoked.has(record.owner))
      await this.#writes.end(leaseId, record, 0, true, true);
    if (override.isEvacuated) await this.#verifyEvacuation(instance);
    return leaseOf(leaseId, record);
  }

  /**
   * Renews the lease of a listed instance at once and without a request to the ensemble, which is enough for nearly all heartbeats. Returns
   * `undefined` if the instance is not listed with the given lease, or if this renewal needs the ensemble. `renew` handles those cases.
   */
  renewHeld(registration: RegistrationRef): Lease | undefined {
    // The renewal may have to wait for the load, and the other platforms must not end its lease meanwhile without asking this one.
    this.#upkeep?.presence.noteWaitingRenewal();
    return this.#renewInMemory(this.#upkeep?.listed.find(registration));
  }

  /** `renewHeld` for many instances. @returns those that it has not renewed */
  renewAllHeld(registrations: readonly RegistrationRef[]): RegistrationRef[] {
    return registrations.filter((each) => this.renewHeld(each) === undefined);
  }

  #renewInMemory(instance: LeasedInstance | undefined): Lease | undefined {
    if (instance === undefined || this.#upkeep === undefined) return undefined;
    const { presence } = this.#upkeep;
    const { leaseId, ttlMs } = instance.lease;
    // A renewal that still has to be stored keeps this platform from ending the lease meanwhile.
    presence.hear(leaseId, ttlMs);
    return presence.mayConfirm(leaseId) ? { leaseId, ttlMs, instance } : undefined;
  }

  /** Resolves when `renewHeld` knows the instances that existed at the start; with a service, as soon as it knows those of that service. */
  async loaded(service?: string): Promise<void> {
    const { listed, presence } = await this.#start();
    const view = service === undefined ? undefined : listed.services.get(service);
    await (view?.ready().catch(() => undefined) ?? listed.services.loaded);
    await presence.joined();
  }

  /**
   * Returns the lease of an instance that is not listed, after restoring the instance. That is needed because the instances of early
   * releases vanish with the session of their platform. The result is `undefined` if no lease has outlived the instance.
   */
  async takenOver({ id, service }: RegistrationRef): Promise<Lease | undefined> {
    const upkeep = await this.#start();
    await upkeep.repaired();
    await upkeep.listed.services.include([service], {});
    await this.#registry.caughtUp(service, id);
    const instance = upkeep.listed.find({ id, service });
    return instance && { ...instance.lease, instance };
  }

  /** Returns the id of the lease with which this platform lists an instance. That lease may have ended. */
  listedLeaseId({ id, service }: RegistrationRef): string | undefined {
    return this.#upkeep?.listed.services.get(service)?.instance(id)?.lease?.leaseId;
  }

  /** The lease as it is, without a renewal. @throws LeaseNotFoundError */
  async get(leaseId: string): Promise<Lease> {
    const upkeep = await this.#start();
    const instance = upkeep.listed.get(leaseId);
    return instance ? { ...instance.lease, instance } : leaseOf(leaseId, (await this.#find(upkeep, leaseId)).record);
  }

  /** Returns the caller to which the lease was granted, if callers are identified. @throws LeaseNotFoundError */
  async ownerOf(leaseId: string): Promise<string | undefined> {
    return (await this.#find(await this.#start(), leaseId)).record.owner;
  }

  /**
   * Tells who is about to renew these leases. Just after a revocation, those of the revoked token pass to that caller in the background. At
   * any other time the call does nothing, so that a heartbeat needs no record.
   */
  noteRenewer(registrations: readonly RegistrationRef[], caller: string | undefined): void {
    const upkeep = this.#upkeep;
    if (caller === undefined || upkeep?.endings.isRevoking !== true) return;
    for (const registration of registrations) {
      const leaseId = upkeep.listed.find(registration)?.lease.leaseId;
      if (leaseId !== undefined) upkeep.endings.noteRenewer(leaseId, caller);
    }
  }

  /** Gives the lease its full time again, and returns it. The call waits while this platform has no session. @throws LeaseNotFoundError */
  renew(leaseId: string): Promise<Lease> {
    const renewed = this.#renewInMemory(this.#upkeep?.listed.get(leaseId));
    if (renewed !== undefined) return Promise.resolve(renewed);
    let renewal = this.#renewals.get(leaseId);
    if (renewal === undefined) {
      renewal = this.#renew(leaseId).finally(() => this.#renewals.delete(leaseId));
      this.#renewals.set(leaseId, renewal);
    }
    return renewal;
  }

  async #renew(leaseId: string): Promise<Lease> {
    const upkeep = await this.#start();
    const { listed, presence, work } = upkeep;
    await presence.joined();
    // After a lost session, the view may still list a lease that others have ended.
    const instance = listed.get(leaseId);
    if (instance !== undefined) await this.#registry.caughtUp(instance.service, instance.id);
    const storeIfNeeded = async ({ record, version }: StoredLease): Promise<Written> => {
      if (presence.mayConfirm(leaseId)) return { outcome: 'done', record };
      const renewed = { ...record, keeper: this.#registry.membership.id };
      const outcome = await this.#writes.touch(leaseId, renewed, version);
      if (outcome === 'done') presence.stored(leaseId);
      return { outcome, record: renewed };
    };
    return this.#renewInMemory(listed.get(leaseId)) ?? work.urgent(() => this.#write(upkeep, leaseId, storeIfNeeded));
  }

  /**
   * Changes the instance and renews its lease. A new status ends the holder's own drain, but not an operator's; see
   * `mayBeOperator` for the exception. Unlike a heartbeat, a change does not save the lease of a revoked token.
   * @throws LeaseNotFoundError, InvalidInstanceError
   */
  update(leaseId: string, patch: InstancePatch, options: Changer = {}): Promise<Lease> {
    return this.#change(leaseId, patch, options);
  }

  /**
   * `update` for a holder that repeats its whole registration after a reconnection. What an operator has set stays. The caller is the
   * program itself, so it becomes the owner of an orphaned lease, as it would with a heartbeat.
   */
  resume(leaseId: string, patch: InstancePatch, changer: Changer = {}): Promise<Lease> {
    return this.#change(leaseId, patch, { ...changer, isResume: true });
  }

  /**
   * Checks in the ensemble that the instance's host is still evacuated. The platform has registered the instance as draining from its
   * cached copy of the evacuation. If the evacuation was undone just before, nothing else would end that drain.
   */
  async #verifyEvacuation(instance: RegisteredInstance): Promise<void> {
    if (await isEvacuated(this.#client, this.#registry.layout, instance)) return;
    await applyEvacuations(this.#client, this.#registry, instance);
  }

  async #overrideOf(instance: RegisteredInstance, patch: InstancePatch, options: ChangeOptions): Promise<Override> {
    if (patch.status === undefined && patch.weight === undefined) return {};
    const evacuation = { isEvacuated: this.#isEvacuated(instance) };
    // An operator writes the record before the lease, so a lease that is not UP may be ahead of this platform's copy of the records.
    if (instance.status === 'UP' && this.#availabilities?.mayHave(instance) !== true) return evacuation;
    const { layout } = this.#registry;
    if (patch.weight !== undefined && options.isResume !== true)
      await endOverride(this.#client, layout, instance, 'weight');
    if (patch.status !== undefined && options.mayBeOperator === true && hasSingleStatus(instance))
      await endOverride(this.#client, layout, instance, 'status');
    return { ...(await this.#readAvailability(instance)), ...evacuation };
  }

  #readAvailability(instance: RegisteredInstance): ReturnType<typeof readAvailability> {
    return readAvailability(this.#client, this.#registry.layout, instance);
  }

  /**
   * Shows the instance as `DRAINING`, and ends the lease after the grace, whichever platforms run by then. The holder keeps renewing the
   * lease meanwhile. The method is idempotent.
   * @throws LeaseNotFoundError
   */
  async drain(leaseId: string, graceMs: number, changer: Changer = {}): Promise<Lease> {
    checkGrace(graceMs);
    return this.#change(leaseId, { status: 'DRAINING' }, { ...changer, graceMs });
  }

  async #change(leaseId: string, patch: InstancePatch, options: ChangeOptions = {}): Promise<Lease> {
    const { caller, checkNonOwner, checkWanted, graceMs, isResume = false } = options;
    const upkeep = await this.#start();
    const { owners } = this.#parts;
    let override: Override = {};
    const write = async (stored: StoredLease): Promise<Written> => {
      checkWanted?.();
      if (isOfAnother(stored.record, caller) && !owners.isOrphan(stored.record))
        checkNonOwner?.(changedFields(stored.record, patch));
      // An invalid patch must fail before it ends an override.
      changedRecord(stored.record, patch);
      override = await this.#overrideOf(stored.record.instance, patch, options);
      const heir = isResume && owners.passesTo(caller, stored.record) && owners.ownershipOf(caller);
      const setsSingleStatus = patch.status !== undefined && !isResume && hasSingleStatus(stored.record.instance);
      const writer = setsSingleStatus && { isStatusFromHolder: options.mayBeOperator !== true || undefined };
      const record = {
        ...changedRecord(stored.record, patch, graceMs, override),
        ...heir,
        ...writer,
      };
      // A stream that moves to another platform repeats its registration, which should cost no write.
      const isSame = isResume && encodeLeaseRecord(record) === encodeLeaseRecord(stored.record);
      return { outcome: isSame ? 'done' : await this.#writes.change(leaseId, record, stored.version), record };
    };
    const lease = await this.#write(upkeep, leaseId, write, caller);
    if (override.isEvacuated === true) await this.#verifyEvacuation(lease.instance);
    return lease;
  }

  /** Ends the lease, and its instance, at once. Ending it again is no error. */
  async revoke(leaseId: string): Promise<void> {
    const upkeep = await this.#start();
    try {
      await this.#write(upkeep, leaseId, async ({ record, version }) => ({
        outcome: await this.#writes.end(leaseId, record, version, true),
        record,
      }));
    } catch (error) {
      if (!(error instanceof LeaseNotFoundError)) throw error;
    }
    upkeep.listed.ended(leaseId);
    upkeep.presence.forget(leaseId);
  }

  /**
   * Repeats a write with the newest version until no other platform has written in between. A successful write renews the lease.
   * It shows that the process is alive only if the `caller` owns the lease. Otherwise an operator who takes the traffic off a revoked
   * token's instance would be mistaken for the process with a new token, and would keep the instance for its whole TTL.
   * @throws LeaseNotFoundError
   */
  async #write(
    upkeep: LeaseUpkeep,
    leaseId: string,
    write: (stored: StoredLease) => Promise<Written>,
    caller?: string,
  ): Promise<Lease> {
    for (let tries = 1; tries <= TRIES_MAX; tries += 1) {
      const { outcome, record } = await write(await this.#find(upkeep, leaseId));
      if (outcome !== 'done') continue;
      if (!isOfAnother(record, caller)) upkeep.presence.hear(leaseId, record.ttlMs);
      return leaseOf(leaseId, record);
    }
    throw new LeaseNotFoundError(leaseId);
  }

  /**
   * Reads a lease. This method fails after `stop`, because only a new call may start the keeper again, and not work that was still waiting.
   */
  async #find(upkeep: LeaseUpkeep, leaseId: string): Promise<StoredLease> {
    if (upkeep !== this.#upkeep) throw new RegistryClosedError('the keeper of leases');
    const stored = await upkeep.records.find(leaseId);
    if (stored === undefined) throw new LeaseNotFoundError(leaseId);
    return stored;
  }
}
