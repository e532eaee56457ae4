import { type HeldLease, ProblemError, unlessMissing } from '@corral/api';
import {
  type CandidateDto,
  type CandidateLeaseRef,
  type CandidateOperations,
  FAILOVER_CANDIDATES,
  type TermDto,
} from '@corral/api/internal';
import { BadVersionError } from '@corral/client';
import { layoutOf, writeUnlessChanged } from '@corral/failover/internal';
import { type GrantLease, type HolderData, LeaseEndedError } from '@corral/presence';
import { compareAndSet } from '@corral/recipes/internal';
import { GrantLeases, ownerOf } from '@corral/serving';
import { Injectable } from '@nestjs/common';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { ApiService, type Served, type ServedCall } from '../../core/operations/api.service.js';
import type { Call } from '../../core/operations/call.js';
import { heldLeaseOf, HoldingsService } from '../coordination/holdings.service.js';
import { ZnodeFeeds } from './group-feeds.js';

/**
 * Writes the znodes of candidates that have no session. They are the same znodes as for candidates with a session, so a group may have both
 * kinds.
 */
@Injectable()
export class CandidatesService extends ApiService<CandidateOperations> {
  protected readonly operations: Served<CandidateOperations> = {
    znodes: ({ group }, _served, wait) => this.feeds.during(group, (feed) => this.stateOf(feed, wait)),
    // If the answer does not reach the candidate, its lease is released, so that its next attempt finds the id free.
    join: ({ group, ...candidate }, served) =>
      served.call.whileConnected(
        () => this.#join(group, candidate, served),
        ({ leaseId }) => this.#abandon({ group, leaseId }),
      ),
    report: async ({ data, version, ...ref }, { call }) => {
      const lease = await this.#find(ref, 'candidates');
      await this.#renew(lease, { data: Buffer.from(data), version }, call).catch((error: unknown) => {
        throw error instanceof BadVersionError ? changed(lease.fence.path) : error;
      });
    },
    acquire: ({ group, ...terms }, served) => this.#acquire(group, terms, served),
    record: async ({ data, version, ...ref }, { signal }) => {
      const { fence } = await this.#find(ref, 'election');
      const { record } = layoutOf(ref.group, {});
      const isWritten = await writeUnlessChanged(this.ensemble.client, record, { data, version }, { fence, signal });
      if (!isWritten) throw changed(record);
    },
    renew: (ref, served) => this.#heartbeat(ref, served),
    release: (ref) => this.#release(ref),
  };

  constructor(
    ensemble: Ensemble,
    private readonly leases: GrantLeases,
    private readonly holdings: HoldingsService,
    private readonly feeds: ZnodeFeeds,
  ) {
    super(FAILOVER_CANDIDATES, ensemble);
  }

  async #join(group: string, { data, id, ttlMs }: CandidateDto, { call, signal }: ServedCall): Promise<HeldLease> {
    const { client, clock } = this.ensemble;
    await this.#refuseDatabases(group);
    const askedAtMs = clock.nowMs();
    const path = layoutOf(group, {}).candidate(id);
    const creating = this.leases.create(path, data, { id, ttlMs, owner: ownerOf(call.caller) });
    try {
      const lease = await this.ensemble.within(creating);
      if (lease === undefined) throw new ProblemError('held', `another process is candidate ${id}; wait for its end`);
      const stat = await client.exists(path, { signal });
      return { ...heldLeaseOf(lease, askedAtMs, clock), fence: { path, token: stat?.czxid ?? 0 } };
    } catch (error) {
      // The caller will never learn of the lease, which would refuse its next attempts until the time to live is over.
      creating.then((lease) => lease && this.leases.release(lease)).catch(() => undefined);
      throw error;
    }
  }

  /**
   * Acquires a term as the active. Candidates of all releases use the zxid that created a contender's znode as its fencing token, and a
   * lease creates that znode again. So the term gets the later token, which is safe only if no contender with an earlier token waits behind
   * it.
   */
  async #acquire(group: string, { id, ttlMs }: TermDto, { call, signal }: ServedCall): Promise<HeldLease> {
    const { client } = this.ensemble;
    const { election } = layoutOf(group, {});
    await this.#refuseDatabases(group);
    const lease = await this.holdings.acquire({ kind: 'election', name: election, id, ttlMs }, call);
    try {
      const paths = (await client.children(election, { signal })).map((name) => `${election}/${name}`);
      const stats = await Promise.all(paths.map((path) => client.exists(path, { signal })));
      const token = stats[paths.indexOf(lease.fence.path)]?.czxid;
      if (token === undefined || stats.some((stat) => stat !== undefined && stat.czxid < token))
        throw new ProblemError('held', `another candidate is taking over ${group}; read the group, and decide again`);
      return { ...lease, fence: { path: lease.fence.path, token } };
    } catch (error) {
      this.#abandon({ group, leaseId: lease.leaseId });
      throw error;
    }
  }

  /** Renews a lease. A renewal may rewrite the lease's znode, so it is given the znode's current data. */
  async #heartbeat(ref: CandidateLeaseRef, { call, signal }: ServedCall): Promise<HeldLease> {
    const { client, clock } = this.ensemble;
    const askedAtMs = clock.nowMs();
    const lease = await this.#find(ref, 'group');
    const { path } = lease.fence;
    const znode = await compareAndSet(async () => {
      const [, found] = await Promise.all([client.sync(path, { signal }), client.getOrUndefined(path, { signal })]);
      await this.#renew(lease, found && { data: found.data, version: found.stat.version, isStored: true }, call);
      return found;
    });
    return { ...heldLeaseOf(lease, askedAtMs, clock), fence: { path, token: znode?.stat.czxid ?? 0 } };
  }

  async #renew(lease: GrantLease, holder: HolderData | undefined, call: Call): Promise<void> {
    await this.#whileLeased(this.leases.renew({ ...lease, owner: ownerOf(call.caller) }, holder));
  }

  async #release(ref: CandidateLeaseRef): Promise<void> {
    const lease = await this.#find(ref, 'group').catch(unlessMissing);
    if (lease !== undefined) await this.ensemble.within(this.leases.release(lease));
  }

  /** Releases a lease that its holder will not hear of. If that fails, the lease expires. */
  #abandon(ref: CandidateLeaseRef): void {
    this.#release(ref).catch(() => undefined);
  }

  /** Finds a lease whose znode is below the given folder of the group. @throws ProblemError not-found */
  async #find({ group, leaseId }: CandidateLeaseRef, folder: 'candidates' | 'election' | 'group'): Promise<GrantLease> {
    const lease = await this.#whileLeased(this.leases.find(leaseId));
    const path = layoutOf(group, {})[folder];
    if (lease.fence.path.startsWith(`${path}/`)) return lease;
    throw new ProblemError('not-found', `lease ${leaseId} holds nothing in ${path}`);
  }

  #whileLeased<T>(work: Promise<T>): Promise<T> {
    return this.ensemble.within(work).catch((error: unknown) => {
      throw error instanceof LeaseEndedError ? new ProblemError('not-found', error.message, { cause: error }) : error;
    });
  }

  /**
   * Refuses a group of databases. A candidate without data would erase what the group knows of its databases, and only an admin may put
   * their writes at risk.
   */
  async #refuseDatabases(group: string): Promise<void> {
    if (await this.feeds.during(group, (feed) => Promise.resolve(feed.hasDatabases)))
      throw new ProblemError('forbidden', `${group} is a group of databases, which only agents join; use another name`);
  }
}

function changed(path: string): ProblemError {
  return new ProblemError('conflict', `${path} has another version by now; read the group, and decide again`);
}
