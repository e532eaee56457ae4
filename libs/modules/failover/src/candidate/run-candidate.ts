/**
 * A failover group must replace a lost active without having two. No controller does that: every candidate watches the same znodes and
 * applies the same pure rule, and the candidate that the rule names claims the group's grant. It fences a predecessor that may still be
 * running, as the group's policy requires, and records itself as the active before it begins to work. That write carries the grant's fence,
 * so a candidate that has lost the grant cannot become active.
 *
 * `../group/group-view.ts` follows the znodes, `../decision/decide.ts` is the rule, and `term.ts` leads from the fencing to the handover.
 * For a database, a `ManagedDatabase` adds promotion and demotion, and the package's README argues why no write is lost.
 */

import { type Fence, FencedError, SessionExpiredError } from '@corral/client';
import { type Grant, GrantLostError } from '@corral/recipes';
import { Settling } from '@corral/recipes/internal';
import { onAbort } from '@corral/timing';
import type { Step } from '../decision/decide.js';
import { Decisions } from '../decision/decisions.js';
import { activeIn, type Handover, type TransitionCause } from '../decision/group-state.js';
import { GroupView } from '../group/group-view.js';
import type { Layout } from '../group/layout.js';
import { monitorHealth } from '../health/health-monitor.js';
import type { CandidateSettings } from '../options.js';
import { CandidateZnode } from './candidate-znode.js';
import type { GroupAccess } from './group-access.js';
import type { ManagedDatabase } from './managed-database.js';
import { type ActionEnd, type Candidacy, Term } from './term.js';

/** An obstacle is logged only after this time, because every failover with positions passes through short waits that deserve no warning. */
const OBSTACLE_WARNING_DELAY_MS = 2000;

/** The argument of the action while its candidate is active. */
export interface ActiveTerm {
  /** Aborts when another candidate is to take over, and always before the servers allow that. The action must then end. */
  readonly signal: AbortSignal;
  /** The fencing token. Pass it with writes, so that the servers reject them once another candidate has taken over. */
  readonly fence: Fence;
  /** Why this candidate became active. */
  readonly cause: TransitionCause;
}

export interface CandidateRun {
  readonly access: GroupAccess;
  readonly group: string;
  readonly layout: Layout;
  readonly settings: CandidateSettings;
  /** Aborting this controller ends the run with its reason. The run also aborts it whenever it ends. */
  readonly stopping: AbortController;
  /** Only a candidate with a life cycle has a replica. */
  readonly startReplica?: (view: GroupView, znode: CandidateZnode) => ManagedDatabase | undefined;
}

/** Takes part in a group, as `FailoverGroup.run` describes. */
export async function runCandidate<T>(
  { access, group, layout, settings, startReplica, stopping }: CandidateRun,
  action: (term: ActiveTerm) => Promise<T> | T,
): Promise<T> {
  const { seat, timers, tree } = access;
  const view = new GroupView(tree, layout, settings.wallClockMs);
  const stops = [
    view.onChange(() => {
      if (view.failure !== undefined) stopping.abort(view.failure);
    }),
  ];
  let znode: CandidateZnode | undefined;
  let replica: ManagedDatabase | undefined;
  try {
    await view.refresh({ signal: stopping.signal });
    const { id, policy, wallClockMs } = settings;
    const own = new CandidateZnode(seat, view, layout.candidate(id), settings);
    znode = own;
    if (settings.healthCheck !== undefined) {
      void monitorHealth(settings.healthCheck, timers, stopping.signal, (healthProblem) => {
        own.update({ healthProblem });
      });
    }
    const { condition } = settings;
    if (condition !== undefined)
      stops.push(condition.onChange(() => own.update({ notReady: condition.notReadyReason })));
    const hasBegunUnready = (): boolean => own.hasBegunUnready;
    const decisions = new Decisions(view, { ...policy, hasBegunUnready }, timers, wallClockMs);
    const parts = { access, group, settings, view, decisions, znode: own };
    stops.push(reportObstacles(parts));
    stops.push(
      decisions.watchLossOf(id, (step) => {
        const isActive = activeIn(view.state)?.id === id;
        own.update({ afterLoss: isActive ? { obstacle: step && obstacleIn(step) } : undefined });
      }),
    );
    replica = startReplica?.(view, own);
    const candidacy: Candidacy = {
      ...parts,
      replica,
      settling: new Settling(parts.access.timers, parts.settings.condition),
    };
    for (;;) {
      await decisions.until((step) => isChosen(candidacy, step), stopping.signal);
      const end = await takeTurn(candidacy, action, stopping.signal);
      if (end?.kind === 'returned') return end.value;
      if (end?.kind === 'failed') throw end.error;
      stopping.signal.throwIfAborted();
    }
  } finally {
    for (const stop of stops) stop();
    stopping.abort();
    if (replica !== undefined) await replica.close();
    const removed = znode?.close();
    view.close();
    // Closing a session removes its znode, but a lease would keep the candidate listed until it expires, so the removal is awaited.
    if (seat.isLeased) await removed;
  }
}

/** Whether this candidate is to take over. The znode must be its own, because another process may have the same id. */
function isChosen({ settings, znode }: Candidacy, step: Step): boolean {
  return (step.kind === 'fence' || step.kind === 'activate') && step.id === settings.id && znode.isOwn;
}

/** Tells the log and the group why no candidate takes over, whenever the reason changes. */
function reportObstacles({
  access,
  decisions,
  group,
  settings,
  znode,
}: Omit<Candidacy, 'replica' | 'settling'>): () => void {
  const { timers } = access;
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
    const warn = (): void => settings.logger('warn', 'no automatic failover', { group, reason: obstacle });
    if (settings.replication === undefined) warn();
    else timer = timers.setTimeout(warn, OBSTACLE_WARNING_DELAY_MS);
  });
  return () => {
    stop();
    timers.clearTimeout(timer);
  };
}

/** Holds the grant of the group, until the action ends or another candidate has its turn. */
async function takeTurn<T>(
  candidacy: Candidacy,
  action: (term: ActiveTerm) => Promise<T> | T,
  stopping: AbortSignal,
): Promise<ActionEnd<T> | undefined> {
  const { access, decisions, group, replica, settings, view, znode } = candidacy;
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
      else afterCatchUp(replica, turn.signal, () => endTurn({ cause: 'shutdown' }));
    }),
    decisions.watch((step) => {
      void term?.repair();
      const isAsked = step.kind === 'step-down' && step.id === settings.id;
      const waitsFor = isAsked && (step.cause === 'switchover' || step.cause === 'fail-back') ? step.to : undefined;
      const hasCaughtUp = replica?.hasCaughtUp(waitsFor) !== false;
      if (replica?.isLettingGo === true && view.state.maintenance !== undefined) turn.abort();
      else if (isAsked && hasCaughtUp && step.askedBy !== undefined) void followRequest();
      else if (isAsked && hasCaughtUp) endTurn(step);
      else if (!isChosen(candidacy, step) && activeIn(view.state)?.id !== settings.id) turn.abort();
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
      settings.logger('info', 'became active', { group, id: settings.id, cause });
      end = await term.act(
        () => demotingAfter(replica, grant, () => action({ signal: grant.signal, fence: grant.fence, cause })),
        () => handover ?? (grant.signal.aborted ? undefined : { cause: 'shutdown', atMs: settings.wallClockMs() }),
      );
      settings.logger('info', 'stepped down', { group, id: settings.id, cause: handover?.cause });
    } catch (error) {
      const isLost = error instanceof SessionExpiredError || error instanceof FencedError || grant.signal.aborted;
      if (!isLost) end = { kind: 'failed', error };
    } finally {
      // Without the abort, the election would make this candidate campaign again at once.
      turn.abort();
      if (replica !== undefined) await replica.release(grant, false).catch(() => undefined);
    }
  };
  try {
    await access.lead(lead, turn.signal);
  } catch (error) {
    if (!turn.signal.aborted) throw error;
  } finally {
    for (const stop of stops) stop();
    znode.update({ isStopping: false, isHandingOver: undefined });
  }
  return end;
}

/** Calls `shutDown` at once, unless a database has to wait for its standbys first. */
function afterCatchUp(replica: ManagedDatabase | undefined, signal: AbortSignal, shutDown: () => void): void {
  const catchingUp = replica?.awaitSuccessor(signal);
  if (catchingUp === undefined) shutDown();
  else void catchingUp.then(shutDown);
}

/** The database is demoted after the action in a planned handover, and at once when the grant is lost. */
function demotingAfter<T>(
  replica: ManagedDatabase | undefined,
  grant: Grant,
  action: () => Promise<T> | T,
): Promise<T> | T {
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

/**
 * Resolves with the step by which the active follows an operator's request, unless that was withdrawn.
 *
 * The active announces its intent and then reads the request again, while the operator deletes the request and then reads the announcement. At least
 * one of them sees what the other has written, so a request that is reported as withdrawn is never followed.
 */
async function acceptRequest(
  { decisions, settings, view, znode }: Candidacy,
  signal: AbortSignal,
): Promise<Extract<Step, { kind: 'step-down' }> | undefined> {
  znode.update({ isHandingOver: true });
  try {
    await znode.settled();
    await view.refresh({ signal });
    const step = decisions.now();
    if (step.kind === 'step-down' && step.id === settings.id) return step;
  } catch {
    // The error can be ignored, because the next change of the group calls this function again.
  }
  znode.update({ isHandingOver: undefined });
  return undefined;
}
