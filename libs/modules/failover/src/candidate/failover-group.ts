import { type CallOptions, type Client, ClientClosedError } from '@corral/client';
import { checkClient, checkOptionNames, SIGNAL_OPTION } from '@corral/client/internal';
import { onAbort, untilAborted } from '@corral/timing';
import type { FailsafeRequest } from '../database/lifecycle.js';
import type { GroupView } from '../group/group-view.js';
import type { Layout } from '../group/layout.js';
import { type CandidateOptions, type CandidateSettings, layoutOf, resolveCandidate } from '../options.js';
import { ReplicaContext } from '../replication/replica-context.js';
import { Replica } from '../replication/replica.js';
import type { CandidateZnode } from './candidate-znode.js';
import { sessionAccess } from './group-access.js';
import { type ActiveTerm, runCandidate } from './run-candidate.js';

export type { ActiveTerm };

/**
 * A candidate of a failover group. Of all candidates one is active. When it dies, fails its health check or is asked to, another one takes over, after
 * the old one was fenced.
 *
 * ```ts
 * const group = new FailoverGroup(client, 'orders-db', { id: 'db-1', priority: 10, fence: async ({ id }) => { … } });
 * await group.run(async ({ signal, fence }) => { … });
 * ```
 *
 * | Event at the active | Result |
 * | --- | --- |
 * | The connection drops | It continues. If it cannot reconnect, its `signal` aborts before the session can expire |
 * | It crashes or stalls | A standby fences it and takes over once its session expires |
 * | The action throws | `run` rejects, and the next active fences it |
 * | The action returns | It has stopped gracefully, and `run` resolves |
 * | An operator closes its session | Its `signal` aborts when it is notified. Without a hook, the next active may start slightly earlier |
 * | All candidates crash | The first healthy one to return fences the last active and takes over |
 * | The ensemble is unreachable | Its `signal` aborts. No candidate is active until the ensemble returns |
 *
 * - A candidate never fences its own id. Anything its previous process started must have ended with it.
 * - A candidate that cannot fence keeps trying until the old active returns. Force a failover to let another candidate try.
 * - Fail-back and quarantine use the ensemble's wall clock. Exclusivity does not.
 * - Every candidate watches the whole group, which suits a few candidates, not hundreds.
 *
 * @example
 * ```ts
 * import { once } from 'node:events';
 * import { Client } from '@corral/client';
 * import { FailoverGroup } from '@corral/failover';
 *
 * const client = await Client.connect('127.0.0.1:2181');
 * await new FailoverGroup(client, 'orders', { id: 'orders-1', priority: 1 }).run(async ({ signal }) => {
 *   await once(signal, 'abort');
 * });
 * ```
 */
export class FailoverGroup {
  readonly name: string;
  readonly #client: Client;
  readonly #layout: Layout;
  readonly #settings: CandidateSettings;
  #replica: Replica | undefined;

  /** @throws InvalidOptionError */
  constructor(client: Client, name: string, options: CandidateOptions) {
    this.#client = checkClient(client);
    this.name = name;
    this.#settings = resolveCandidate(options, client.lifetime.host.clock.wallClockMs);
    this.#layout = layoutOf(name, options);
  }

  /** The id of this candidate in its group. */
  get id(): string {
    return this.#settings.id;
  }

  /** Whether this candidate's database was announced as the primary and may still accept writes. Always false without a life cycle. */
  get isPrimary(): boolean {
    return this.#replica?.isPrimary === true;
  }

  /**
   * Whether this candidate's database was receiving and replaying the active's data at its last inspection. The value stays current while
   * the ensemble is unreachable.
   */
  get isReplicating(): boolean {
    return this.#replica?.isReplicating === true;
  }

  /** Answers `Failsafe.ask` of the primary. True is a promise not to take part in a failover for `durationMs`. */
  confirmPrimary(request: FailsafeRequest): boolean {
    return this.#replica?.confirmPrimary(request) === true;
  }

  /** Returns the `Failsafe.key` of a member, as of the last record that this candidate has read. */
  failsafeKeyOf(id: string): string | undefined {
    return this.#replica?.failsafeKeyOf(id);
  }

  /**
   * Call this just before ending `run` or `serve`, to leave the database running for the next process of this candidate. The standbys of a primary wait
   * three session timeouts for that process. It requires the steps `adopt` and `letGo`.
   * @throws if the database cannot be left running; ending the candidacy then hands a primary over as usual
   */
  async prepareRestart(): Promise<void> {
    if (this.#replica === undefined) throw new Error('it has not joined its group with a life cycle');
    await this.#replica.prepareRestart();
  }

  /**
   * Works like `run`, for a candidate whose life cycle does all the work. Resolves after the signal has aborted and the database is
   * demoted.
   */
  async serve(options: Pick<CallOptions, 'signal'> = {}): Promise<void> {
    try {
      await this.run(({ signal }) => untilAborted(signal), options);
    } catch (error) {
      if (options.signal?.aborted !== true) throw error;
    }
  }

  /**
   * Takes part in the group, and runs the action whenever this candidate is active. If the action returns while the candidate is active,
   * `run` resolves with its result, and another candidate takes over.
   * @param options.signal ends the candidacy: the action ends, another candidate takes over, and `run` rejects with the signal's reason
   * @throws what the action throws while it is active; ClientClosedError, ServerError
   */
  async run<T>(action: (term: ActiveTerm) => Promise<T> | T, options: Pick<CallOptions, 'signal'> = {}): Promise<T> {
    const { signal } = checkOptionNames(options, SIGNAL_OPTION);
    const settings = this.#settings;
    const client = this.#client;
    const stopping = new AbortController();
    const stops = [
      onAbort(signal, () => {
        stopping.abort(signal?.reason);
      }),
      client.onState((state) => {
        if (state === 'closed') stopping.abort(new ClientClosedError(`failover group ${this.name}`));
      }),
    ];
    const startReplica = (view: GroupView, znode: CandidateZnode): Replica | undefined => {
      if (settings.replication === undefined) return undefined;
      const context = new ReplicaContext(client, view, znode, { ...settings, group: this.name }, settings.replication);
      return (this.#replica = new Replica(context, stopping.signal));
    };
    try {
      const access = sessionAccess(client, this.#layout, settings);
      const run = { access, group: this.name, layout: this.#layout, settings, stopping, startReplica };
      return await runCandidate(run, action);
    } finally {
      for (const stop of stops) stop();
    }
  }
}
