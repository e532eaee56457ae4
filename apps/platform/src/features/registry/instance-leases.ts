import { type GoneInstance, type HeartbeatsReport, type LeaseView, ProblemError } from '@corral/api';
import { Journal, type LeaseOperations, LEASES, type RegisterDto, type UpdateInstanceDto } from '@corral/api/internal';
import { isLanesService } from '@corral/primitives';
import { type Lease, LeaseNotFoundError, Registry, type ServiceInstance } from '@corral/registry';
import { hasChecks } from '@corral/registry/internal';
import { type GrantOptions, LeaseKeeper, ownerOf, type RegistrationRef } from '@corral/serving';
import type { HostClock } from '@corral/timing';
import { Inject, Injectable } from '@nestjs/common';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { problemOf } from '../../core/errors/problem-of.js';
import { ApiService, type Served } from '../../core/operations/api.service.js';
import type { Call } from '../../core/operations/call.js';
import type { RegisterInput } from './dto/registry.input.js';
import { heartbeatIntervalMs } from './heartbeat-interval.js';
import { HeldRegistration } from './held-registration.js';
import { changerOf, sourceOf } from './instance-changer.js';
import { refuseLateChange } from './late-change.js';
import { RegistryFeeds } from './registry-feeds.js';

/** How long an instance stays registered after its last heartbeat, unless it asks for another TTL. */
const TTL_MS_DEFAULT = 15_000;
/** The answer to a write waits at most this long for the platform's own view to show the change. */
const SHOWN_MS_MAX = 2_000;

/** Serves the registrations of instances that have a lease instead of a session. */
@Injectable()
export class InstanceLeases extends ApiService<LeaseOperations> {
  @Inject(Journal) private readonly journal!: Journal;

  protected readonly operations: Served<LeaseOperations> = {
    register: async ({ service, ...input }, { call }) => {
      const options = { owner: ownerOf(call.caller), source: sourceOf(call), checkWanted: () => call.checkConnected() };
      return viewOf(await this.register(service, input, options));
    },
    heartbeat: (registration, { call }) => {
      this.leases.noteRenewer([registration], ownerOf(call.caller));
      const lease = this.heartbeat(registration);
      return lease instanceof Promise ? lease.then((renewed) => this.#withHealth(renewed)) : this.#withHealth(lease);
    },
    heartbeats: ({ heartbeats }, { call }) => {
      this.leases.noteRenewer(heartbeats, ownerOf(call.caller));
      return this.heartbeats(heartbeats);
    },
    update: async ({ id, leaseId, service, ...patch }, { actor, call }) => {
      const lease = await this.#update({ service, id, leaseId }, patch, call);
      // A process's report of its activity or its readiness is not journaled, because it would pass for an operator's change.
      const isOwnStatus =
        leaseId !== undefined && patch.status !== undefined && lease.instance.incarnation !== undefined;
      if (Object.keys(patch).join() !== 'drain' && !isOwnStatus && !isLanesService(service))
        this.journal.record({ kind: 'service', name: service, text: `changed instance ${id}` }, actor.name);
      return viewOf(lease);
    },
    drain: async (request, { actor, call }) => {
      const { graceMs, id, service } = request;
      const checkWanted = refuseLateChange(call, this.clock);
      const changer = { caller: ownerOf(call.caller), checkWanted, mayBeOperator: request.leaseId === undefined };
      const drain = (leaseId: string): Promise<Lease> => this.leases.drain(leaseId, graceMs, changer);
      const lease = await this.shown(await this.#withLease(request, drain));
      this.journal.record({ kind: 'service', name: service, text: `drained instance ${id}` }, actor.name);
      return viewOf(lease);
    },
    leave: async (registration) => {
      const leaseId = await this.#currentLeaseId(registration);
      await this.ensemble.within(this.leases.revoke(leaseId));
      await this.caughtUp(registration);
    },
  };

  constructor(
    ensemble: Ensemble,
    private readonly registry: Registry,
    readonly leases: LeaseKeeper,
    private readonly feeds: RegistryFeeds,
  ) {
    super(LEASES, ensemble);
  }

  get clock(): HostClock {
    return this.ensemble.clock;
  }

  get isConnected(): boolean {
    return this.ensemble.isConnected;
  }

  /** Registers an instance under a lease. @throws InvalidInstanceError, InstanceExistsError */
  async register(service: string, input: RegisterDto, options: GrantOptions): Promise<Lease> {
    if (!this.isConnected) {
      await this.ensemble.connected();
      // A process that has given up meanwhile may have exited, and would be listed for a whole time to live.
      options.checkWanted?.();
    }
    const granted = this.leases.grant(Object.assign({}, input, { service }), input.ttlMs ?? TTL_MS_DEFAULT, options);
    return this.shown(await this.ensemble.within(granted));
  }

  /** Serves `register` to a caller whose gRPC stream keeps the lease. */
  hold(call: Call, input: RegisterInput): Promise<HeldRegistration> {
    this.authorize(call, 'register', input.instance);
    return HeldRegistration.open(this, input, call);
  }

  /** Adds the results of the instance's checks to its lease, because the answer to a heartbeat is how an instance learns of them. */
  #withHealth(lease: Lease): LeaseView {
    const { instance, leaseId } = lease;
    const listed = hasChecks(instance) ? this.feeds.get(instance.service).state?.instances.get(instance.id) : undefined;
    if (listed?.lease?.leaseId !== leaseId) return viewOf(lease);
    const { checkResults, health, healthReason } = listed;
    return viewOf({ ...lease, instance: { ...instance, health, healthReason, checkResults } });
  }

  /** Renews the lease of an instance. @throws ProblemError if the instance is gone, or has no such lease */
  heartbeat(registration: RegistrationRef): Lease | Promise<Lease> {
    return this.leases.renewHeld(registration) ?? this.#renew(registration);
  }

  /**
   * Renews a lease that was not known in memory. A platform that has just started, or has a new session, first loads the service's leases,
   * and can then often renew without a request to the ensemble.
   */
  async #renew(registration: RegistrationRef): Promise<Lease> {
    if (!this.isConnected) await this.ensemble.connected();
    await this.ensemble.within(this.leases.loaded(registration.service));
    return this.leases.renewHeld(registration) ?? this.#withLease(registration, (id) => this.leases.renew(id));
  }

  /** Renews the leases of many instances. Instances that are gone are reported, and do not fail the others. */
  async heartbeats(registrations: readonly RegistrationRef[]): Promise<HeartbeatsReport> {
    const others = this.leases.renewAllHeld(registrations);
    // The batch shares one deadline, because every heartbeat of every batch takes this path while the platform starts.
    const gone = others.length === 0 ? [] : await this.ensemble.within(this.#renewAll(others));
    return { renewed: registrations.length - gone.length, gone };
  }

  /**
   * Renews the leases that were not known in memory. Once the renewals have begun, they continue past the deadline, so that the caller's
   * next attempt finds the leases here.
   */
  async #renewAll(registrations: readonly RegistrationRef[]): Promise<GoneInstance[]> {
    const deadline = this.ensemble.deadline();
    await this.leases.loaded();
    // After the deadline the caller has tried another platform, so renewing here as well would only add to the load.
    deadline.throwIfAborted();
    const gone: GoneInstance[] = [];
    const lookUp = async (registration: RegistrationRef): Promise<void> => {
      try {
        await this.heartbeat(registration);
      } catch (error) {
        const { kind, detail } = problemOf(error);
        if (kind !== 'not-found' && kind !== 'conflict') throw error;
        gone.push({ service: registration.service, id: registration.id, reason: detail });
      }
    };
    const renew = (registration: RegistrationRef): Promise<unknown> => {
      const listed = this.leases.listedLeaseId(registration);
      if (listed === undefined || listed !== (registration.leaseId ?? listed)) return lookUp(registration);
      return this.leases.renew(listed).catch((error: unknown) => {
        if (!(error instanceof LeaseNotFoundError)) throw error;
        return lookUp(registration);
      });
    };
    await Promise.all(registrations.map(renew));
    return gone;
  }

  /** Changes an instance in place. Most fields require its owner. @throws ProblemError */
  async #update(registration: RegistrationRef, patch: UpdateInstanceDto, call: Call): Promise<Lease> {
    const changer = {
      ...changerOf(call.caller, registration.service),
      checkWanted: () => call.checkConnected(),
      mayBeOperator: registration.leaseId === undefined,
    };
    return this.shown(await this.#withLease(registration, (leaseId) => this.leases.update(leaseId, patch, changer)));
  }

  /** Revokes a lease, which deregisters its instance at once. */
  async end({ leaseId, instance }: Lease): Promise<void> {
    await this.leases.revoke(leaseId);
    await this.caughtUp(instance);
  }

  /** Resolves with the lease once this platform's answers show the current state of its instance. */
  async shown(lease: Lease): Promise<Lease> {
    await this.caughtUp(lease.instance);
    return lease;
  }

  /** Returns the error for a process whose lease has ended. If another process has registered the same instance, the error says so. */
  async explainLeaseEnd({ leaseId, instance: { service, id } }: Lease, error: unknown): Promise<unknown> {
    if (!(error instanceof LeaseNotFoundError)) return error;
    const instance = (await this.registry.instances(service)).find((each) => each.id === id);
    return instance?.lease === undefined || instance.lease.leaseId === leaseId ? error : replaced(instance);
  }

  /**
   * Waits until this platform's view shows a write. A timeout is ignored, because the write has succeeded, and a view that lags marks its
   * answers as stale.
   */
  async caughtUp({ service, id }: RegistrationRef): Promise<void> {
    await this.ensemble.within(this.registry.caughtUp(service, id), SHOWN_MS_MAX).catch(() => undefined);
  }

  /**
   * Runs `work` with the lease of an instance. The lease known here may have ended because another platform has registered the instance
   * again, so on a miss the current lease is looked up.
   */
  async #withLease(registration: RegistrationRef, work: (leaseId: string) => Promise<Lease>): Promise<Lease> {
    const { service, id, leaseId } = registration;
    if (!this.isConnected) await this.ensemble.connected();
    const known = this.feeds.get(service).leaseIdOf(id);
    if (known !== undefined && known === (leaseId ?? known)) {
      try {
        return await this.ensemble.within(work(known));
      } catch (error) {
        if (!(error instanceof LeaseNotFoundError)) throw error;
      }
    }
    return this.ensemble.within(work(await this.#currentLeaseId(registration)));
  }

  /** The lease that the instance has in the ensemble now. @throws ProblemError */
  async #currentLeaseId({ service, id, leaseId }: RegistrationRef): Promise<string> {
    const { client } = this.ensemble;
    if (!this.isConnected) await this.ensemble.connected();
    const instance = await this.feeds.during(service, this.ensemble.deadline(), async () => {
      await this.ensemble.within(client.sync(this.registry.layout.root));
      const listed = await this.ensemble.within(this.registry.caughtUp(service, id));
      if (listed !== undefined) return listed;
      // A timeout must not become a 404, which tells the caller that its lease has ended.
      const restored = await this.ensemble.within(this.leases.takenOver({ service, id }));
      return (await this.ensemble.within(this.registry.caughtUp(service, id))) ?? restored?.instance;
    });
    if (instance === undefined) {
      throw new ProblemError('not-found', `service ${service} has no instance ${id}; register it again`);
    }
    if (instance.lease === undefined && instance.serviceType === 'PERMANENT') {
      throw new ProblemError(
        'conflict',
        `instance ${id} of ${service} is static and has no lease; use static-instances/${id}`,
      );
    }
    if (instance.lease === undefined) {
      throw new ProblemError('conflict', `instance ${id} of ${service} lives by a session of its own, not by a lease`);
    }
    if (leaseId !== undefined && leaseId !== instance.lease.leaseId) throw replaced(instance);
    return instance.lease.leaseId;
  }
}

function viewOf({ instance, leaseId, ttlMs }: Lease): LeaseView {
  return { instance, lease: { leaseId, ttlMs, heartbeatEveryMs: heartbeatIntervalMs(ttlMs) } };
}

/** Returns the problem that tells a process that another one has registered under its id. */
function replaced({ service, id, address }: ServiceInstance): ProblemError {
  const detail = `instance ${id} of ${service} was registered again, at ${address}: this lease is over`;
  return new ProblemError('conflict', `${detail}. Two live processes need two ids`);
}
