import { type CallOptions, type FencedCallOptions, FencedError, InvalidOptionError } from '@corral/client';
import type { ActiveTerm, CandidateOptions, FailoverGroup } from '@corral/failover';
import {
  type CandidateSettings,
  type GroupAccess,
  type Layout,
  layoutOf,
  resolveCandidate,
  runCandidate,
} from '@corral/failover/internal';
import type { Grant } from '@corral/recipes';
import { leadEachTerm } from '@corral/recipes/internal';
import { onAbort } from '@corral/timing';
import { FAILOVER_CANDIDATES } from '../../contract/failover/candidates.js';
import { isProblem } from '../../contract/problem.js';
import type { Contender } from '../acquire-hold.js';
import { routesOf } from '../routes.js';
import { acquire, TTL_MS } from './grants.js';
import { LeasedSeat } from './leased-seat.js';
import { LinkedTree } from './linked-tree.js';
import { type RoleContext, untilAnswered } from './retries.js';

/**
 * A failover candidate that holds its membership in the group and its terms by leases. It decides by the library's rules, and runs its
 * checks and hooks itself.
 */
export class LeasedCandidate implements Pick<FailoverGroup, 'run'> {
  readonly #context: RoleContext;
  readonly #group: string;
  readonly #layout: Layout;
  readonly #settings: CandidateSettings;
  /** This is the last grant that the candidate has had. Only its lease can write the record. */
  #term: { readonly grant: Grant; readonly leaseId: string } | undefined;

  /** @throws InvalidOptionError */
  constructor(context: RoleContext, group: string, options: CandidateOptions) {
    this.#context = context;
    this.#group = group;
    this.#layout = layoutOf(group, {});
    if (options.lifecycle !== undefined) throw requiresSession('lifecycle');
    if (layoutOf(group, options).group !== this.#layout.group) throw requiresSession('root');
    this.#settings = resolveCandidate(options, context.connection.clock.wallClockMs);
  }

  async run<T>(action: (term: ActiveTerm) => Promise<T> | T, { signal }: Pick<CallOptions, 'signal'> = {}): Promise<T> {
    const stopping = new AbortController();
    const stops = [signal, this.#context.closed].map((each) => onAbort(each, () => stopping.abort(each?.reason)));
    const run = { access: this.#open(), group: this.#group, layout: this.#layout, settings: this.#settings, stopping };
    try {
      return await runCandidate(run, action);
    } finally {
      for (const stop of stops) stop();
    }
  }

  #open(): GroupAccess {
    const [context, group] = [this.#context, this.#group];
    const tree = new LinkedTree(context, group, (...write) => this.#writeRecord(...write));
    const path = this.#layout.candidate(this.#settings.id);
    return {
      timers: context.connection.clock,
      tree,
      seat: new LeasedSeat(context, tree, { group, path, settings: this.#settings }),
      leaseMs: context.leaseMs ?? TTL_MS,
      // The handover needs no timeout, because its write ends with the lease of the term at the latest.
      handoverTimeoutMs: undefined,
      lead: (action, signal) => leadEachTerm(() => this.#campaign(signal), action, signal),
    };
  }

  async #campaign(signal: AbortSignal): Promise<Grant> {
    const group = this.#group;
    const { id } = this.#settings;
    const routes = routesOf(this.#context.connection, FAILOVER_CANDIDATES);
    const contender: Contender = {
      kind: 'election',
      name: group,
      id,
      ttlMs: this.#context.leaseMs ?? TTL_MS,
      // Only the candidate whose turn it is asks for the grant, so it needs no place in line.
      waitMs: 0,
      routes: {
        acquire: ({ ttlMs }, limit) => routes.acquire({ group, id, ttlMs }, limit),
        renew: ({ leaseId }, limit) => routes.renew({ group, leaseId }, limit),
        release: ({ leaseId }, limit) => routes.release({ group, leaseId }, limit),
      },
    };
    this.#term = await acquire(this.#context, contender, signal);
    return this.#term.grant;
  }

  /** The write may be repeated, because its version makes a second one fail, and the caller then reads what is recorded. */
  async #writeRecord(data: string, version: number | undefined, { fence }: FencedCallOptions): Promise<boolean> {
    const { connection } = this.#context;
    const { grant, leaseId } = this.#term!;
    const fenced = (cause?: unknown): FencedError => new FencedError('set', this.#layout.record, fence!, { cause });
    if (fence?.path !== grant.fence.path) throw fenced();
    const { record } = routesOf(connection, FAILOVER_CANDIDATES);
    const limit = { signal: grant.signal, timeoutMs: TTL_MS / 2 };
    try {
      await untilAnswered(connection, grant.signal, () =>
        record({ group: this.#group, leaseId, data, version }, limit),
      );
      return true;
    } catch (error) {
      if (isProblem(error, 'conflict')) return false;
      throw isProblem(error, 'fenced', 'not-found') ? fenced(error) : error;
    }
  }
}

function requiresSession(option: string): InvalidOptionError {
  return new InvalidOptionError(option, 'does not work through a platform; remove it, or use the option connect');
}
