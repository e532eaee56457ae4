import { type CallOptions, type Client, FencedError } from '@corral/client';
import { checkFunction, checkOneOf, checkOptionNames, SIGNAL_OPTION, withinTimeout } from '@corral/client/internal';
import { childPath } from '@corral/model';
import type { OptionNames } from '@corral/primitives';
import { checkPlace } from '../check-path.js';
import { inOrder } from '../contenders/contender-order.js';
import { ContenderQueue } from '../contenders/contender-queue.js';
import { CONTENDER_OPTIONS, contenderId, type ContenderOptions } from '../contenders/contender.js';
import { contenderNames, type ContenderView, readContender, readContenders } from '../contenders/read-contenders.js';
import { DerivedGrant, firstOf } from '../grant/derived-grant.js';
import { type Grant, thenRelease } from '../grant/grant.js';
import { untilAnswered } from '../session-trouble.js';

/** What the znodes of candidates are called by Curator's `LeaderLatch`, and by its `LeaderSelector`. */
const PREFIXES = { 'leader-latch': 'latch-', 'leader-selector': 'lock-' } as const;

export interface ElectionOptions extends ContenderOptions {
  /**
   * The Curator recipe whose znode layout is used, so that its candidates can take part. All candidates of an election must use the same
   * layout. The candidates of kazoo's `Election` understand `leader-selector`. Default: `leader-latch`.
   */
  readonly layout?: keyof typeof PREFIXES;
}

const ELECTION_OPTIONS: OptionNames<ElectionOptions> = { ...CONTENDER_OPTIONS, layout: true };

/** The leader, or a process that waits to lead. */
export type Candidate = ContenderView;

/**
 * Elects one leader among the processes that want to lead. When it resigns or dies, the one that has waited longest follows.
 *
 * ```ts
 * const election = new Election(client, '/elections/billing');
 * await election.run(async ({ signal, fence }) => { … });
 * ```
 *
 * @example
 * ```ts
 * import { once } from 'node:events';
 * import { Client } from '@corral/client';
 * import { Election } from '@corral/recipes';
 *
 * const client = await Client.connect('127.0.0.1:2181');
 * await new Election(client, '/elections/billing').run(async ({ signal }) => {
 *   console.log('leading');
 *   await once(signal, 'abort');
 * });
 * ```
 */
export class Election {
  /** The parent of the candidates' znodes. */
  readonly path: string;
  /** How other processes see this candidate. */
  readonly id: string;
  readonly #client: Client;
  readonly #queue: ContenderQueue;

  /** @throws InvalidPathError, InvalidOptionError */
  constructor(client: Client, path: string, options: ElectionOptions = {}) {
    const { layout = 'leader-latch' } = checkOptionNames(options, ELECTION_OPTIONS);
    this.path = checkPlace(client, path);
    this.id = contenderId(options);
    this.#client = client;
    checkOneOf('layout', layout, Object.keys(PREFIXES));
    const prefix = PREFIXES[layout];
    this.#queue = new ContenderQueue(client, { path, prefix, data: this.id });
  }

  /**
   * Campaigns, and resolves when this process leads. To resign, release the grant.
   * @throws CallTimeoutError, the signal's reason, ForeignZnodeError, ClientClosedError
   */
  async campaign(call?: CallOptions): Promise<Grant> {
    return (await this.#stand(call, true))!;
  }

  /** Resolves with the grant if no process leads, otherwise with `undefined`. */
  tryCampaign(call?: CallOptions): Promise<Grant | undefined> {
    return this.#stand(call, false);
  }

  /**
   * Runs the action whenever this process leads. When the leadership is lost, the action has to end; then the process campaigns again. Resigns and
   * resolves when the action ends by itself.
   * @param options.signal ends the candidacy: aborts the signal of the action, waits for its end, resigns, and rejects with the signal's reason
   * @throws what the action throws while the process leads; ForeignZnodeError, ClientClosedError
   */
  async run<T>(action: (grant: Grant) => Promise<T> | T, options: Pick<CallOptions, 'signal'> = {}): Promise<T> {
    const { signal } = checkOptionNames(options, SIGNAL_OPTION);
    checkFunction('action', action);
    return leadEachTerm(() => this.campaign({ signal }), action, signal);
  }

  /** All candidates in the order in which they will lead; the first one leads, or is about to. */
  async candidates(call?: CallOptions): Promise<Candidate[]> {
    await this.#catchUp(call);
    return readContenders(this.#client, this.path, call);
  }

  /** The candidate that leads, or is about to; `undefined` if there is none. */
  async leader(call?: CallOptions): Promise<Candidate | undefined> {
    await this.#catchUp(call);
    for (const name of await contenderNames(this.#client, this.path, call)) {
      const candidate = await this.#candidate(name, call);
      if (candidate !== undefined) return candidate;
    }
    return undefined;
  }

  /**
   * Yields the present leader and then each next one, or `undefined` while there is none. The watch continues across reconnects and
   * sessions, and ends when the signal aborts.
   */
  async *watchLeader(call?: Pick<CallOptions, 'signal'>): AsyncIterable<Candidate | undefined> {
    let known: string | undefined | null = null;
    let token: number | undefined;
    for await (const list of this.#client.watchChildren(this.path, call)) {
      const [name] = inOrder(list?.children ?? []);
      if (name === known) continue;
      const leader = name === undefined ? undefined : await this.#candidate(name, call);
      // The candidate has already gone, so the next list is on its way.
      if (name !== undefined && leader === undefined) continue;
      known = name;
      // The same token means the same leader, which has moved to another znode to continue under a lease.
      if (leader !== undefined && leader.token === token) continue;
      token = leader?.token;
      yield leader;
    }
  }

  #stand(call: CallOptions = {}, mayWait: boolean): Promise<Grant | undefined> {
    return withinTimeout(this.#client.lifetime, `campaign ${this.path}`, call, ({ signal }) =>
      this.#queue.acquire(signal, mayWait),
    );
  }

  /** The caller may act on the answer, so a follower that lags catches up first. */
  #catchUp(call?: CallOptions): Promise<void> {
    return untilAnswered(() => this.#client.sync(this.path, call));
  }

  #candidate(name: string, call?: CallOptions): Promise<Candidate | undefined> {
    return readContender(this.#client, childPath(this.path, name), call);
  }
}

/** Runs the action whenever `campaign` yields the leadership, and resolves with the first result that it returns while it still leads. */
export async function leadEachTerm<T>(
  campaign: () => Promise<Grant>,
  action: (grant: Grant) => Promise<T> | T,
  signal: AbortSignal | undefined,
): Promise<T> {
  for (;;) {
    const grant = await campaign();
    const term = await thenRelease(grant, () => lead(grant, action, signal));
    if (term !== undefined) return term.result;
  }
}

/** Runs the action once. It returns `undefined` if the leadership was lost. */
async function lead<T>(
  grant: Grant,
  action: (grant: Grant) => Promise<T> | T,
  signal: AbortSignal | undefined,
): Promise<{ readonly result: T } | undefined> {
  try {
    const result = await action(signal === undefined ? grant : stoppable(grant, signal));
    signal?.throwIfAborted();
    return grant.isHeld ? { result } : undefined;
  } catch (error) {
    signal?.throwIfAborted();
    // An action also fails when its signal aborts, or when a server is the first to know that the leadership is lost. Neither is reported
    // as an error.
    const isFenced = error instanceof FencedError && error.fence.path === grant.fence.path;
    if (grant.isHeld && !isFenced) throw error;
    return undefined;
  }
}

/** The same grant, whose signal also aborts when the candidacy ends. */
const stoppable = (grant: Grant, signal: AbortSignal): Grant =>
  new DerivedGrant(firstOf([grant.signal, signal]), grant.fence, () => grant.release());
