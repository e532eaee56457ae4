import { type HeldLease, type Holdable, ProblemError } from '@corral/api';
import {
  type AcquireDto,
  type HoldingOperations,
  HOLDINGS,
  type HoldRef,
  namesBelow,
  obtainGrant,
  pluralOf,
  theLock,
  znodeOf,
} from '@corral/api/internal';
import { type GrantLease, LeaseEndedError, type LeaseTerms } from '@corral/presence';
import type { Grant } from '@corral/recipes';
import { GrantLeases, ownerOf, readable } from '@corral/serving';
import type { HostClock } from '@corral/timing';
import { Injectable } from '@nestjs/common';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { ApiService, type Served } from '../../core/operations/api.service.js';
import type { Call } from '../../core/operations/call.js';
import { HoldersFeeds } from './holders-feed.js';

/** A request for a lease, with the id by which others see the caller. */
type Contender = AcquireDto & Pick<GrantLease, 'host' | 'id' | 'owner'>;

const HOST_LENGTH_MAX = 255;

/** The host that the caller says it runs on. */
export const hostOf = ({ callerHeader }: Call): string | undefined =>
  new URLSearchParams(callerHeader).get('host')?.slice(0, HOST_LENGTH_MAX);

/** Locks, semaphores and elections that are held by leases. */
@Injectable()
export class HoldingsService extends ApiService<HoldingOperations> {
  protected readonly operations: Served<HoldingOperations> = {
    list: async ({ kind }, { call, signal }) => {
      const names = await namesBelow(this.ensemble.client, `/${pluralOf(kind)}`, signal);
      return { names: readable(call.caller, names, (name) => theLock({ name })) };
    },
    holders: (holdable, _served, wait) => this.feeds.duringHolders(holdable, (feed) => this.stateOf(feed, wait)),
    watch: (holdable, _served, { follow }) => this.feeds.duringHolders(holdable, follow),
    acquire: (request, { call }) => this.acquire(request, call),
    renew: (hold, { call }) => this.renew(hold, call),
    release: (hold) => this.release(hold),
  };

  constructor(
    ensemble: Ensemble,
    private readonly leases: GrantLeases,
    private readonly feeds: HoldersFeeds,
  ) {
    // The tables of all kinds have the same roles, so any of them serves to authorize.
    super(HOLDINGS.lock, ensemble);
  }

  /** Acquires a lease. Like the other public methods, it does not authorize the call, so its caller must have done that. */
  acquire({ kind, name, ...terms }: Holdable & AcquireDto, call: Call): Promise<HeldLease> {
    const owner = ownerOf(call.caller);
    const contender = { ...terms, id: terms.id ?? owner ?? call.address, owner, host: hostOf(call) };
    // A lease that does not reach the caller is released, so that the next in line need not wait for its end.
    return call.whileConnected(
      (signal) => this.#acquire({ kind, name }, contender, signal),
      ({ leaseId }) => void this.release({ kind, name, leaseId }).catch(() => undefined),
    );
  }

  async renew(hold: HoldRef, call: Call): Promise<HeldLease> {
    const askedAtMs = this.ensemble.clock.nowMs();
    const lease = await this.leaseOf(hold);
    try {
      await this.ensemble.within(this.leases.renew({ ...lease, owner: ownerOf(call.caller) }));
      return heldLeaseOf(lease, askedAtMs, this.ensemble.clock);
    } catch (error) {
      throw error instanceof LeaseEndedError ? ended(hold, hold.leaseId) : error;
    }
  }

  /** @throws ProblemError not-found */
  async leaseOf(hold: HoldRef): Promise<GrantLease> {
    try {
      return await this.#find(hold, hold.leaseId);
    } catch (error) {
      throw error instanceof LeaseEndedError ? ended(hold, hold.leaseId) : error;
    }
  }

  /** Releasing a lease that has ended does nothing. */
  async release(hold: HoldRef): Promise<void> {
    try {
      await this.ensemble.within(this.leases.release(await this.#find(hold, hold.leaseId)));
    } catch (error) {
      if (!(error instanceof LeaseEndedError)) throw error;
    }
  }

  async #acquire(holdable: Holdable, request: Contender, signal: AbortSignal): Promise<HeldLease> {
    const { host, id, owner, ttlMs, waitMs = 0 } = request;
    const limited = waitMs === 0 ? AbortSignal.any([signal, this.ensemble.deadline()]) : signal;
    const grant = await obtainGrant(this.ensemble.client, { ...request, ...holdable, waitMs }, limited);
    return this.keep(grant, { id, owner, host, ttlMs }, signal);
  }

  /** Turns a grant of this platform's session into a lease of the caller. */
  async keep(grant: Grant, terms: LeaseTerms, signal: AbortSignal): Promise<HeldLease> {
    const askedAtMs = this.ensemble.clock.nowMs();
    const keeping = this.leases.keep(grant, terms);
    try {
      const lease = await this.ensemble.within(keeping);
      signal.throwIfAborted();
      return heldLeaseOf(lease, askedAtMs, this.ensemble.clock);
    } catch (error) {
      // The caller will never learn of the lease, so it is released if it was granted.
      keeping.then((lease) => this.leases.release(lease)).catch(() => undefined);
      throw error;
    }
  }

  async #find(holdable: Holdable, leaseId: string): Promise<GrantLease> {
    const lease = await this.ensemble.within(this.leases.find(leaseId));
    if (lease.fence.path.startsWith(`${znodeOf(holdable)}/`)) return lease;
    throw new ProblemError('not-found', `lease ${leaseId} is not of ${holdable.kind} ${holdable.name}`);
  }
}

function ended({ kind, name }: Holdable, leaseId: string): ProblemError {
  return new ProblemError(
    'not-found',
    `lease ${leaseId} has ended, and another process may hold ${kind} ${name}; stop the work, and acquire it again`,
  );
}

/** A heartbeat every third of the TTL leaves room for two lost heartbeats. */
const HEARTBEATS_PER_TTL = 3;

/** Describes a lease to its holder. The time that the request has taken is subtracted from the TTL. */
export function heldLeaseOf({ fence, leaseId, ttlMs }: GrantLease, askedAtMs: number, clock: HostClock): HeldLease {
  const leftMs = Math.max(0, Math.floor(ttlMs - (clock.nowMs() - askedAtMs)));
  const heartbeatEveryMs = Math.floor(ttlMs / HEARTBEATS_PER_TTL);
  return { leaseId, ttlMs: leftMs, heartbeatEveryMs, expiresAtMs: clock.wallClockMs() + leftMs, fence };
}
