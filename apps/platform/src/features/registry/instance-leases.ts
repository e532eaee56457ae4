import { type GoneInstance, type HeartbeatsReport, type LeaseView, ProblemError } from '@corral/api';
import { type LeaseOperations, LEASES, type RegisterDto, type UpdateInstanceDto } from '@corral/api/internal';
import { Journal } from '@corral/recipes/internal';
import { type Lease, LeaseNotFoundError, Registry, type ServiceInstance } from '@corral/registry';
import { type GrantOptions, hasChecks, LeaseKeeper, type RegistrationRef } from '@corral/registry/internal';
import { Inject, Injectable } from '@nestjs/common';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { problemOf } from '../../core/errors/problem-of.js';
import { ApiService, type Served } from '../../core/operations/api.service.js';
import type { Call } from '../../core/operations/call.js';
import { type Caller, mayDo, ownerOf } from '../../core/security/access.js';
import type { RegisterInput } from './dto/registry.input.js';
import { HeldRegistration } from './held-registration.js';
import { RegistryFeeds } from './registry-feeds.js';

/** How long an instance stays after its last heartbeat when it does not say otherwise. */
const TTL_MS_DEFAULT = 15_000;
/** An acknowledgement waits so long for the platform's own view to show the change. */
const SHOWN_MS_MAX = 2_000;

/** Registrations without a session: leases, as callers of the platform ask for them. */
@Injectable()
export class InstanceLeases extends ApiService<LeaseOperations> {
  @Inject(Journal) private readonly journal!: Journal;

  protected readonly operations: Served<LeaseOperations> = {
    register: async ({ service, ...input }, { call }) => {
      const options = { owner: ownerOf(call.caller), checkWanted: () => call.checkConnected() };
      return viewOf(await this.register(service, input, options));
    },
    heartbeat: (registration) => {
      const lease = this.heartbeat(registration);
      return lease instanceof Promise ? lease.then((renewed) => this.#withHealth(renewed)) : this.#withHealth(lease);
    },
    heartbeats: ({ heartbeats }) => this.heartbeats(heartbeats),
    update: async ({ id, leaseId, service, ...patch }, { actor, call }) => {
      const lease = await this.#update({ service, id, leaseId }, patch, call);
      // A report of activity is the work of a machine, and no change that an operator would look for.
      if (Object.keys(patch).join() !== 'drain')
        this.journal.record({ kind: 'service', name: service, text: `changed instance ${id}` }, actor.name);
      return viewOf(lease);
    },
    drain: async (request, { actor }) => {
      const { graceMs, id, service } = request;
      const lease = await this.shown(await this.#withLease(request, (leaseId) => this.leases.drain(leaseId, graceMs)));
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
  get isConnected(): boolean {
    return this.ensemble.isConnected;
  }

  /** Registers an instance under a lease. @throws InvalidInstanceError, InstanceExistsError */
  async register(service: string, input: RegisterDto, options: GrantOptions): Promise<Lease> {
    if (!this.isConnected) await this.ensemble.connected();
    const granted = this.leases.grant(Object.assign({}, input, { service }), input.ttlMs ?? TTL_MS_DEFAULT, options);
    return this.shown(await this.ensemble.within(granted));
  }

  /** Serves `register` to a caller whose gRPC stream keeps the lease. */
  hold(call: Call, input: RegisterInput): Promise<HeldRegistration> {
    this.authorize(call, 'register', input.instance);
    return HeldRegistration.open(this, input, call.caller);
  }

  /** The answer to its heartbeat is where an instance learns what its checks have found. */
  #withHealth(lease: Lease): LeaseView {
    const { instance, leaseId } = lease;
    const listed = hasChecks(instance) ? this.feeds.get(instance.service).state?.instances.get(instance.id) : undefined;
    if (listed?.lease?.leaseId !== leaseId) return viewOf(lease);
    const { checkResults, health, healthReason } = listed;
    return viewOf({ ...lease, instance: { ...instance, health, healthReason, checkResults } });
  }

  /** Keeps an instance alive for another while. @throws ProblemError when it is gone, or has no such lease */
  heartbeat(registration: RegistrationRef): Lease | Promise<Lease> {
    return this.leases.renewHeld(registration) ?? this.#renew(registration);
  }

  /** A platform that has just started, or has a new session, needs no request either once it knows the service. */
  async #renew(registration: RegistrationRef): Promise<Lease> {
    if (!this.isConnected) await this.ensemble.connected();
    await this.ensemble.within(this.leases.loaded(registration.service));
    return this.leases.renewHeld(registration) ?? this.#withLease(registration, (id) => this.leases.renew(id));
  }

  /** Keeps many instances alive for another while. Heartbeats for instances that are gone fail no others. */
  async heartbeats(registrations: readonly RegistrationRef[]): Promise<HeartbeatsReport> {
    const others = this.leases.renewAllHeld(registrations);
    // One deadline for all: while this platform starts, every heartbeat of every batch comes here.
    const gone = others.length === 0 ? [] : await this.ensemble.within(this.#renewAll(others));
    return { renewed: registrations.length - gone.length, gone };
  }

  /** Once begun, it goes on after the deadline, so that the caller's next attempt finds the leases here. */
  async #renewAll(registrations: readonly RegistrationRef[]): Promise<GoneInstance[]> {
    const deadline = this.ensemble.deadline();
    await this.leases.loaded();
    // The caller has tried another platform by now. Renewing here as well would only add to the load.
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

  /** Changes an instance in place. Status and weight are open to every writer, as they are for operators. @throws ProblemError */
  async #update(registration: RegistrationRef, patch: UpdateInstanceDto, call: Call): Promise<Lease> {
    const isAvailability = Object.keys(patch).every((field) => field === 'status' || field === 'weight');
    const update = async (leaseId: string): Promise<Lease> => {
      if (!isAvailability) await this.checkOwner(leaseId, registration.service, call.caller);
      return this.leases.update(leaseId, patch, { checkWanted: () => call.checkConnected() });
    };
    return this.shown(await this.#withLease(registration, update));
  }

  /** Lists of instances show the lease id, so it proves nothing: the token does. @throws ProblemError, LeaseNotFoundError */
  async checkOwner(leaseId: string, service: string, caller: Caller): Promise<void> {
    const owner = await this.leases.ownerOf(leaseId);
    if (owner === undefined || owner === caller.name || mayDo(caller, 'admin', { kind: 'service', service })) return;
    const detail = `another token has registered the instance; only that token or an admin of service "${service}" can change more than its status and weight`;
    throw new ProblemError('forbidden', detail);
  }

  /** Takes the instance of a lease out at once. */
  async end({ leaseId, instance }: Lease): Promise<void> {
    await this.leases.revoke(leaseId);
    await this.caughtUp(instance);
  }

  /** The lease, once this platform's answers show what has become of its instance. */
  async shown(lease: Lease): Promise<Lease> {
    await this.caughtUp(lease.instance);
    return lease;
  }

  /** What to tell a process whose lease is over: that another process has registered its instance, if that is so. */
  async whyOver({ leaseId, instance: { service, id } }: Lease, error: unknown): Promise<unknown> {
    if (!(error instanceof LeaseNotFoundError)) return error;
    const instance = (await this.registry.instances(service)).find((each) => each.id === id);
    return instance?.lease === undefined || instance.lease.leaseId === leaseId ? error : replaced(instance);
  }

  /** What was written stays written: when the view takes too long, its answers say that they are stale. */
  async caughtUp({ service, id }: RegistrationRef): Promise<void> {
    await this.ensemble.within(this.registry.caughtUp(service, id), SHOWN_MS_MAX).catch(() => undefined);
  }

  /** Does something with the lease of an instance. The one known here may be over, because another platform has registered the instance anew. */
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
  return { instance, lease: { leaseId, ttlMs, heartbeatEveryMs: Math.floor(ttlMs / 3) } };
}

/** Tells a process that another one has registered under its id. */
function replaced({ service, id, address }: ServiceInstance): ProblemError {
  const detail = `instance ${id} of ${service} was registered again, at ${address}: this lease is over`;
  return new ProblemError('conflict', `${detail}. Two live processes need two ids`);
}
