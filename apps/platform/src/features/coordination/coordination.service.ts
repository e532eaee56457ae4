import type { HeldLease, NameList } from '@corral/api';
import { CallTimeoutError } from '@corral/client';
import { type Grant, Semaphore } from '@corral/recipes';
import { type GrantLease, GrantLeases, LeaseEndedError } from '@corral/recipes/internal';
import { Injectable } from '@nestjs/common';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { ProblemError } from '../../core/errors/problem.js';
import type { Call, FeedState, Follow, Wait } from '../../core/operations/call.js';
import { anyGrant, Operation } from '../../core/operations/operation.decorator.js';
import { mayDo, ownerOf, type Subject } from '../../core/security/access.js';
import type { AcquireDto } from './dto/acquire.dto.js';
import { heldLeaseOf } from './held-lease.js';
import { contestFor, type Holdable, type HoldingKind, SEMAPHORES } from './holdable.js';
import { HoldersFeeds } from './holders-feeds.js';

/** What a caller asks for. `permits` is for a semaphore. */
type AcquireRequest = AcquireDto & { readonly permits?: number };

/** The same with the id by which others see the caller. */
type Contender = AcquireRequest & { readonly id: string };

const theLock = ({ name }: Pick<Holdable, 'name'>): Subject => ({ kind: 'lock', lock: name });

/** The operations on locks, semaphores and elections. */
@Injectable()
export class CoordinationService {
  constructor(
    private readonly ensemble: Ensemble,
    private readonly leases: GrantLeases,
    private readonly feeds: HoldersFeeds,
  ) {}

  @Operation({ role: 'reader', on: anyGrant })
  async list({ caller }: Call, { root }: HoldingKind): Promise<NameList> {
    const names = await this.ensemble.namesBelow(root);
    return { names: names.filter((name) => mayDo(caller, 'reader', theLock({ name }))) };
  }

  @Operation({ role: 'reader', on: theLock })
  holders(_call: Call, { path }: Holdable, wait?: Wait): Promise<FeedState> {
    return this.feeds.during(path, async (feed) => {
      await wait?.(feed);
      return { event: feed.event!, isCurrent: this.ensemble.isConnected };
    });
  }

  @Operation({ role: 'reader', on: theLock })
  watch(_call: Call, { path }: Holdable, follow: Follow): Promise<void> {
    return this.feeds.during(path, follow);
  }

  /** Waits in line as long as the caller says. A lease that does not reach the caller is released. @throws ProblemError */
  @Operation({ role: 'writer', on: theLock })
  acquire(call: Call, holdable: Holdable, request: AcquireRequest): Promise<HeldLease> {
    const contender = { ...request, id: request.id ?? ownerOf(call.caller) ?? call.address };
    return call.whileConnected(
      (signal) => this.#acquire(holdable, contender, signal),
      ({ leaseId }) => void this.release(call, holdable, leaseId).catch(() => undefined),
    );
  }

  @Operation({ role: 'writer', on: theLock })
  resize(_call: Call, { path }: Holdable, permits: number): Promise<void> {
    return new Semaphore(this.ensemble.client, path, { permits }).resize(permits, { signal: this.ensemble.deadline() });
  }

  /** The lease has its full time again. @throws ProblemError when it has ended */
  @Operation({ role: 'writer', on: theLock, rate: 'renewals' })
  async renew(_call: Call, holdable: Holdable, leaseId: string): Promise<HeldLease> {
    const askedAtMs = this.ensemble.clock.nowMs();
    try {
      const lease = await this.#find(holdable, leaseId);
      await this.ensemble.within(this.leases.renew(lease));
      return heldLeaseOf(lease, askedAtMs, this.ensemble.clock);
    } catch (error) {
      throw error instanceof LeaseEndedError ? ended(holdable, leaseId) : error;
    }
  }

  /** Gives it back: the next in line gets it. Releasing again does nothing. */
  @Operation({ role: 'writer', on: theLock })
  async release(_call: Call, holdable: Holdable, leaseId: string): Promise<void> {
    try {
      await this.ensemble.within(this.leases.release(await this.#find(holdable, leaseId)));
    } catch (error) {
      if (!(error instanceof LeaseEndedError)) throw error;
    }
  }

  async #acquire(holdable: Holdable, request: Contender, signal: AbortSignal): Promise<HeldLease> {
    const { id, ttlMs } = request;
    const grant = await this.#obtain(holdable, request, signal);
    const askedAtMs = this.ensemble.clock.nowMs();
    const keeping = this.leases.keep(grant, { id, ttlMs });
    try {
      const lease = await this.ensemble.within(keeping);
      signal.throwIfAborted();
      return heldLeaseOf(lease, askedAtMs, this.ensemble.clock);
    } catch (error) {
      // The caller will not hear of it.
      keeping.then((lease) => this.leases.release(lease)).catch(() => undefined);
      throw error;
    }
  }

  async #obtain(holdable: Holdable, request: Contender, signal: AbortSignal): Promise<Grant> {
    const { waitMs = 0 } = request;
    const contest = contestFor(this.ensemble.client, holdable, request);
    if (waitMs === 0) {
      const grant = await contest.tryAcquire({ signal: AbortSignal.any([signal, this.ensemble.deadline()]) });
      if (grant === undefined) throw held(holdable, 'send waitMs to wait in line');
      return grant;
    }
    try {
      return await contest.acquire({ signal, timeoutMs: waitMs });
    } catch (error) {
      if (!(error instanceof CallTimeoutError) || !this.ensemble.isConnected) throw error;
      throw held(holdable, `waited ${waitMs} ms; ask again, at the end of the line`);
    }
  }

  async #find(holdable: Holdable, leaseId: string): Promise<GrantLease> {
    const lease = await this.ensemble.within(this.leases.find(leaseId));
    if (lease.fence.path.startsWith(`${holdable.path}/`)) return lease;
    throw new ProblemError('not-found', `lease ${leaseId} is not of ${holdable.title}`);
  }
}

function held({ kind, title }: Holdable, advice: string): ProblemError {
  const holders = kind === SEMAPHORES ? `all permits of ${title} are held` : `${title} is held by another process`;
  return new ProblemError('held', `${holders}; ${advice}`);
}

function ended({ title }: Holdable, leaseId: string): ProblemError {
  return new ProblemError(
    'not-found',
    `lease ${leaseId} has ended, and another process may hold ${title}; stop the work, and acquire it again`,
  );
}
