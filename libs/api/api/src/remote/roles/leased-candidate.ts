import { type CallOptions, type FencedCallOptions, FencedError, InvalidOptionError } from '@corral/client';
import type { ActiveTerm, CandidateOptions, FailoverGroup } from '@corral/failover';
import {
  type CandidateSeat,
  type CandidateSettings,
  type GroupAccess,
  type GroupZnode,
  type Layout,
  layoutOf,
  resolveCandidate,
  runCandidate,
} from '@corral/failover/internal';
import type { Grant } from '@corral/recipes';
import { leadEachTerm } from '@corral/recipes/internal';
import { onAbort } from '@corral/timing';
import type { HeldLease } from '../../contract/coordination/responses.js';
import { type CandidateOperations, FAILOVER_CANDIDATES } from '../../contract/failover/candidates.js';
import { isProblem } from '../../contract/problem.js';
import type { Contender } from '../acquire-hold.js';
import { keepRenewing, type Renewal } from '../grant-renewal.js';
import { type Routes, routesOf } from '../routes.js';
import { acquire, TTL_MS } from './grants.js';
import { LinkedTree } from './linked-tree.js';
import { endLease, type RoleContext, untilAnswered } from './retries.js';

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

/** The timeout at each platform. If one platform hangs, this leaves time to ask another before the lease ends. */
const ANSWER_MS = 3000;

interface SeatPlace {
  readonly group: string;
  /** This is the path of the candidate's znode. */
  readonly path: string;
  readonly settings: Pick<CandidateSettings, 'clock' | 'id'>;
}

/**
 * Lists a candidate in its group by a lease. Being listed does not allow the candidate to act, so this class need not track when the lease
 * expires. It renews the lease until a platform says that the lease has ended, and the candidate then joins again.
 */
class LeasedSeat implements CandidateSeat {
  readonly isLeased = true;
  readonly #context: RoleContext;
  readonly #tree: LinkedTree;
  readonly #place: SeatPlace;
  readonly #routes: Routes<CandidateOperations>;
  #lease: HeldLease | undefined;

  constructor(context: RoleContext, tree: LinkedTree, place: SeatPlace) {
    this.#context = context;
    this.#tree = tree;
    this.#place = place;
    this.#routes = routesOf(context.connection, FAILOVER_CANDIDATES);
  }

  owns({ stat }: GroupZnode): boolean {
    return stat.czxid === this.#lease?.fence.token;
  }

  /** Resolves when the tree shows the outcome, so that the caller can tell whether it has to write again. */
  async write(data: () => string): Promise<void> {
    const { path, settings } = this.#place;
    const tree = this.#tree;
    const sentAtMs = settings.clock.hostMs();
    try {
      const isWritten = await this.#send(data);
      await tree.refresh();
      const znode = tree.get(path);
      if (isWritten && znode !== undefined) settings.clock.noteWrite(sentAtMs, znode.stat.mtimeMs);
    } catch (error) {
      tree.fail(error);
    }
  }

  async remove(): Promise<void> {
    const { group, settings } = this.#place;
    const leaseId = this.#lease?.leaseId;
    this.#lease = undefined;
    if (leaseId === undefined) return;
    await endLease(this.#context, { group, id: settings.id }, () =>
      this.#routes.release({ group, leaseId }, { timeoutMs: ANSWER_MS }),
    );
  }

  /** Resolves with `false` if the znode was not as the tree showed it. */
  async #send(data: () => string): Promise<boolean> {
    const { group, path, settings } = this.#place;
    const znode = this.#tree.get(path);
    const leaseId = this.#lease?.leaseId;
    try {
      if (znode !== undefined && leaseId !== undefined) {
        const { version } = znode.stat;
        await this.#call((limit) => this.#routes.report({ group, leaseId, data: data(), version }, limit));
        return true;
      }
      // The old lease is released first. If an operator has deleted its znode, the later expiry of that lease would delete the new znode.
      await this.remove();
      // A crashed active is expected back while it is listed, so its seat must not outlast its term.
      const candidate = { group, id: settings.id, ttlMs: Math.min(TTL_MS, this.#context.leaseMs ?? TTL_MS) };
      this.#lease = await this.#call((limit) => this.#routes.join({ ...candidate, data: data() }, limit));
      this.#keep(this.#lease);
      return true;
    } catch (error) {
      if (!isProblem(error, 'conflict', 'held', 'not-found')) throw error;
      if (error.kind === 'not-found') this.#lease = undefined;
      return false;
    }
  }

  /** `#call` backs off during an outage, because every candidate has a seat, and no work stops while its renewal is late. */
  #keep(lease: HeldLease): void {
    const seat = { group: this.#place.group, leaseId: lease.leaseId };
    const renewal: Renewal<unknown> = { send: () => this.#call((limit) => this.#routes.renew(seat, limit)) };
    const next = (): Renewal<unknown> | undefined => (this.#lease === lease ? renewal : undefined);
    const pauseMs = (): number => lease.heartbeatEveryMs;
    keepRenewing(this.#context.connection, this.#tree.ended, next, pauseMs).catch((error: unknown) => {
      // When the lease has ended, the tree shows that the znode is gone, which leads to the next write.
      if (!isProblem(error, 'not-found')) this.#tree.fail(error);
    });
  }

  #call<T>(send: (limit: { readonly signal: AbortSignal; readonly timeoutMs: number }) => Promise<T>): Promise<T> {
    const signal = this.#tree.ended;
    return untilAnswered(this.#context.connection, signal, () => send({ signal, timeoutMs: ANSWER_MS }));
  }
}
