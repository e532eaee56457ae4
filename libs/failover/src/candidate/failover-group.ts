import {
  type CallOptions,
  type Client,
  ClientClosedError,
  type Fence,
  FencedError,
  SessionExpiredError,
} from '@corral/client';
import { checkClient, checkOptionNames, onAbort, SIGNAL_OPTION } from '@corral/client/internal';
import { Election, type Grant, GrantLostError } from '@corral/recipes';
import type { Step } from '../decision/decide.js';
import { Decisions } from '../decision/decisions.js';
import { activeIn, type Handover, type TransitionCause } from '../decision/group-state.js';
import { GroupView } from '../group/group-view.js';
import type { Layout } from '../group/layout.js';
import { monitorHealth } from '../health/health-monitor.js';
import { type CandidateOptions, type CandidateSettings, layoutOf, resolveCandidate } from '../options.js';
import type { FailsafeRequest } from '../replication/lifecycle.js';
import { ReplicaContext } from '../replication/replica-context.js';
import { Replica } from '../replication/replica.js';
import { acceptRequest } from './accept-request.js';
import { CandidateZnode } from './candidate-znode.js';
import { type ActionEnd, type Candidacy, Term } from './term.js';

/** Every failover with positions passes through short waits, which are not worth a warning. */
const QUIET_MS = 2000;

/** The argument of the action while its candidate is active. */
export interface ActiveTerm {
  /** Aborts when another candidate is to take over, and before the servers can let it. The action then has to end. */
  readonly signal: AbortSignal;
  /** Pass it with writes: the servers reject them once another candidate has taken over. */
  readonly fence: Fence;
  /** Why this candidate became active. */
  readonly cause: TransitionCause;
}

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

  /** How the group knows this candidate. */
  get id(): string {
    return this.#settings.id;
  }

  /** Whether this candidate's database was announced as the primary and may still accept writes. Always false without a life cycle. */
  get isPrimary(): boolean {
    return this.#replica?.isPrimary === true;
  }

  /** Whether this candidate's database was receiving and replaying the active's data at its last inspection. It stays current without the ensemble. */
  get isReplicating(): boolean {
    return this.#replica?.isReplicating === true;
  }

  /** Answers `Failsafe.ask` of the primary. True is a promise not to take part in a failover for `durationMs`. */
  confirmPrimary(request: FailsafeRequest): boolean {
    return this.#replica?.confirmPrimary(request) === true;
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

  /** As `run`, for a candidate whose life cycle does all the work. Resolves after the signal has aborted and the database is demoted. */
  async serve(options: Pick<CallOptions, 'signal'> = {}): Promise<void> {
    const untilAborted = ({ signal }: ActiveTerm): Promise<void> => new Promise((resolve) => onAbort(signal, resolve));
    try {
      await this.run(untilAborted, options);
    } catch (error) {
      if (options.signal?.aborted !== true) throw error;
    }
  }

  /**
   * Takes part in the group, and runs the action whenever this candidate is active. Resolves with what the action returns while it is active; another
   * candidate takes over then.
   * @param options.signal ends the candidacy: the action ends, another candidate takes over, and `run` rejects with the signal's reason
   * @throws what the action throws while it is active; ClientClosedError, ServerError
   */
  async run<T>(action: (term: ActiveTerm) => Promise<T> | T, options: Pick<CallOptions, 'signal'> = {}): Promise<T> {
    const { signal } = checkOptionNames(options, SIGNAL_OPTION);
    const settings = this.#settings;
    const client = this.#client;
    const { timers } = client.lifetime;
    const stopping = new AbortController();
    const stops = [
      onAbort(signal, () => {
        stopping.abort(signal?.reason);
      }),
      client.onState((state) => {
        if (state === 'closed') stopping.abort(new ClientClosedError(`failover group ${this.name}`));
      }),
    ];
    const view = new GroupView(client, this.#layout);
    stops.push(
      view.onChange(() => {
        if (view.failure !== undefined) stopping.abort(view.failure);
      }),
    );
    let znode: CandidateZnode | undefined;
    let replica: Replica | undefined;
    try {
      await view.refresh({ signal: stopping.signal });
      const { id, policy, wallClockMs } = settings;
      const own = new CandidateZnode(client, view, this.#layout.candidate(id), settings);
      znode = own;
      if (settings.healthCheck !== undefined) {
        void monitorHealth(settings.healthCheck, timers, stopping.signal, (healthProblem) => {
          own.update({ healthProblem });
        });
      }
      const decisions = new Decisions(view, policy, timers, wallClockMs);
      stops.push(this.#reportObstacles(decisions, own));
      stops.push(
        decisions.watchLossOf(id, (step) => {
          const isActive = activeIn(view.state)?.id === id;
          own.update({ afterLoss: isActive ? { obstacle: step && obstacleIn(step) } : undefined });
        }),
      );
      if (settings.replication !== undefined) {
        const context = new ReplicaContext(client, view, own, { ...settings, group: this.name }, settings.replication);
        this.#replica = replica = new Replica(context, stopping.signal);
      }
      const candidacy: Candidacy = { client, group: this.name, settings, view, decisions, znode: own, replica };
      for (;;) {
        await decisions.until((step) => this.#isChosen(candidacy, step), stopping.signal);
        const end = await this.#takeTurn(candidacy, action, stopping.signal);
        if (end?.kind === 'returned') return end.value;
        if (end?.kind === 'failed') throw end.error;
        stopping.signal.throwIfAborted();
      }
    } finally {
      for (const stop of stops) stop();
      stopping.abort();
      if (replica !== undefined) await replica.close();
      znode?.close();
      view.close();
    }
  }

  /** Whether this candidate is to take over. Another process with the same id has its own turn. */
  #isChosen({ znode }: Candidacy, step: Step): boolean {
    return (step.kind === 'fence' || step.kind === 'activate') && step.id === this.id && znode.isOwn;
  }

  /** Tells the log and the group why no candidate takes over, whenever the reason changes. */
  #reportObstacles(decisions: Decisions, znode: CandidateZnode): () => void {
    const { timers } = this.#client.lifetime;
    let known: string | undefined;
    let timer: unknown;
    const stop = decisions.watch((step) => {
      // Until a candidate is active, the others have to know that this one could not fence.
      if (step.kind === 'stay' || step.kind === 'step-down') znode.update({ fencingError: undefined });
      const obstacle = obstacleIn(step);
      if (obstacle === known || !znode.isReady) return;
      known = obstacle;
      znode.update({ obstacle });
      timers.clearTimeout(timer);
      if (obstacle === undefined) return;
      const warn = (): void =>
        this.#settings.logger('warn', 'no automatic failover', { group: this.name, reason: obstacle });
      if (this.#settings.replication === undefined) warn();
      else timer = timers.setTimeout(warn, QUIET_MS);
    });
    return () => {
      stop();
      timers.clearTimeout(timer);
    };
  }

  /** Holds the grant of the group, until the action ends or another candidate has its turn. */
  async #takeTurn<T>(
    candidacy: Candidacy,
    action: (term: ActiveTerm) => Promise<T> | T,
    stopping: AbortSignal,
  ): Promise<ActionEnd<T> | undefined> {
    const { decisions, replica, settings, view, znode } = candidacy;
    const turn = new AbortController();
    let handover: Handover | undefined;
    const endTurn = (next: Pick<Handover, 'to' | 'cause' | 'askedBy'>): void => {
      handover ??= { ...next, atMs: settings.wallClockMs() };
      turn.abort();
    };
    let isAccepting = false;
    const followRequest = async (): Promise<void> => {
      if (isAccepting) return;
      isAccepting = true;
      const step = await acceptRequest(candidacy, turn.signal);
      if (step === undefined) isAccepting = false;
      else endTurn(step);
    };
    let term: Term | undefined;
    const stops = [
      onAbort(stopping, () => {
        if (replica?.isLettingGo === true) turn.abort();
        else endTurn({ cause: 'shutdown' });
      }),
      decisions.watch((step) => {
        void term?.repair();
        const isAsked = step.kind === 'step-down' && step.id === this.id;
        const waitsFor = isAsked && (step.cause === 'switchover' || step.cause === 'fail-back') ? step.to : undefined;
        const hasCaughtUp = replica?.hasCaughtUp(waitsFor) !== false;
        if (replica?.isLettingGo === true && view.state.maintenance !== undefined) turn.abort();
        else if (isAsked && hasCaughtUp && step.askedBy !== undefined) void followRequest();
        else if (isAsked && hasCaughtUp) endTurn(step);
        else if (!this.#isChosen(candidacy, step) && activeIn(view.state)?.id !== this.id) turn.abort();
      }),
    ];
    if (replica !== undefined) replica.onFailure = () => endTurn({ cause: 'unhealthy' });
    let end: ActionEnd<T> | undefined;
    const lead = async (grant: Grant): Promise<void> => {
      try {
        const beginning = new Term(candidacy, grant);
        const cause = await beginning.begin();
        if (cause === undefined) return;
        term = beginning;
        replica?.announced();
        settings.logger('info', 'became active', { group: this.name, id: this.id, cause });
        end = await term.act(
          () => demotingAfter(replica, grant, () => action({ signal: grant.signal, fence: grant.fence, cause })),
          () => handover ?? (grant.signal.aborted ? undefined : { cause: 'shutdown', atMs: settings.wallClockMs() }),
        );
        settings.logger('info', 'stepped down', { group: this.name, id: this.id, cause: handover?.cause });
      } catch (error) {
        const isLost = error instanceof SessionExpiredError || error instanceof FencedError || grant.signal.aborted;
        if (!isLost) end = { kind: 'failed', error };
      } finally {
        // Otherwise the election would have this candidate stand again at once.
        turn.abort();
        if (replica !== undefined) await replica.release(grant, false).catch(() => undefined);
      }
    };
    try {
      await new Election(this.#client, this.#layout.election, { id: this.id }).run(lead, { signal: turn.signal });
    } catch (error) {
      if (!turn.signal.aborted) throw error;
    } finally {
      for (const stop of stops) stop();
      znode.update({ isStopping: false, isHandingOver: undefined });
    }
    return end;
  }
}

/** The database is demoted after the action in a planned handover, and at once when the grant is lost. */
function demotingAfter<T>(replica: Replica | undefined, grant: Grant, action: () => Promise<T> | T): Promise<T> | T {
  if (replica === undefined) return action();
  const stop = onAbort(grant.signal, () => {
    if (grant.signal.reason instanceof GrantLostError) replica.release(grant, false).catch(() => undefined);
  });
  return (async () => action())().finally(() => {
    stop();
    return replica.release(grant, true);
  });
}

function obstacleIn(step: Step): string | undefined {
  if (step.kind === 'quarantine') return `${step.reason}; it waits until ${new Date(step.untilMs).toISOString()}`;
  return step.kind === 'wait' ? step.reason : undefined;
}
