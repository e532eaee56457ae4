/** An operator's requests to restart a database or to build it anew. */
import { type Client, NodeExistsError } from '@corral/client';
import { unlessAborted } from '@corral/timing';
import { comparePositions, type ReportedPosition } from '../database/position.js';
import { activeIn, type CandidateReport, type GroupState, type Reseed } from '../decision/group-state.js';
import { ReseedRejectedError, RestartFailedError } from '../errors.js';
import { whyCommitsNeed } from './commit-needs.js';
import { deleteOwn } from './delete-own.js';
import { statusOf } from './group-status.js';
import type { GroupView } from './group-view.js';
import type { Layout } from './layout.js';

const candidateIn = ({ candidates }: GroupState, id: string | undefined): CandidateReport | undefined =>
  candidates.find((candidate) => candidate.id === id);

function whyNoRestart(group: string, view: GroupView, id: string): string | undefined {
  const status = statusOf(group, view);
  const target = candidateIn(view.state, id);
  const abilities = target?.replication?.abilities;
  if (status.maintenance !== undefined) return 'the group is in maintenance mode; restart it by hand';
  if (status.active === undefined) return 'no candidate is active, and a failover may need this database';
  if (status.active.id === id) return `${id} is active; switch over instead`;
  if (target === undefined) return `${id} is not a candidate; start its agent`;
  if (abilities?.canRestart !== true) return `the driver of ${id} cannot do that; restart it by hand`;
  // Such a primary goes on answering writes while its standby is away.
  if (abilities.continuesAlone || abilities.answersAlone === true) return undefined;
  if (whyCommitsNeed(status, id) === undefined) return undefined;
  return `commits would wait while ${id} restarts; repair another standby first, or stop and start its agent`;
}

/**
 * Makes a standby restart its database, and resolves when the database has caught up. Only one request exists at a time, so two operators
 * cannot stop two standbys.
 */
export async function requestRestart({ client, group, layout, signal, view }: StandbyCall, id: string): Promise<void> {
  const failure = (reason: string): Error => new RestartFailedError(group, reason);
  const obstacle = whyNoRestart(group, view, id);
  if (obstacle !== undefined) throw failure(obstacle);
  try {
    await client.create(layout.restart, id, { mode: 'ephemeral', signal });
  } catch (error) {
    throw error instanceof NodeExistsError ? failure('another restart is under way') : error;
  }
  let goal: ReportedPosition | undefined;
  let error: string | undefined;
  const hasEnded = (state: GroupState): boolean => {
    const target = candidateIn(state, id);
    const active = candidateIn(state, activeIn(state)?.id);
    if (state.restart === undefined) error = 'the request was deleted';
    else if (target === undefined) error = `the agent of ${id} has ended`;
    else if (active === undefined || active === target) error = 'the group has lost or changed its active';
    else if (target.restart?.token !== state.restart.token) return false;
    else error = target.restart.error && `${id}: ${target.restart.error}`;
    goal ??= active?.replication?.position;
    const { position, role } = target?.replication ?? {};
    return error !== undefined || (role === 'standby' && comparePositions(position, goal) >= 0);
  };
  try {
    await view.refresh({ signal });
    await view.until(hasEnded, signal);
    if (error !== undefined) throw failure(error);
  } finally {
    await unlessAborted(deleteOwn(client, layout.restart), signal).catch(() => undefined);
  }
}

/** An operator's call that concerns one standby. */
interface StandbyCall {
  readonly client: Client;
  readonly group: string;
  readonly layout: Layout;
  readonly view: GroupView;
  readonly signal: AbortSignal | undefined;
}

function whyNoReseed(group: string, view: GroupView, id: string, isForced: boolean): string | undefined {
  const status = statusOf(group, view);
  const target = view.state.candidates.find((candidate) => candidate.id === id);
  if (status.maintenance !== undefined) return 'the group is in maintenance mode; end that first';
  if (status.active === undefined) return 'no candidate is active, so there is nothing to copy';
  if (status.active.id === id) return `${id} is active; switch over first`;
  if (target === undefined) return `${id} is not a candidate; start its agent`;
  if (target.replication?.abilities?.canReseed !== true)
    return `the driver or the release of ${id} cannot do that; stop its agent and empty it instead`;
  // A group that may continue alone has chosen to do without its standby when that is away.
  if (isForced || target.replication.abilities.continuesAlone || whyCommitsNeed(status, id) === undefined)
    return undefined;
  return `commits would wait until ${id} has its new copy; add or repair another standby first, or accept the wait with --force`;
}

/** Asks a standby to replace its data, and resolves when it has begun. */
export async function requestReseed(
  { client, group, layout, signal, view }: StandbyCall,
  id: string,
  isForced: boolean,
): Promise<Reseed> {
  const obstacle = whyNoReseed(group, view, id, isForced);
  if (obstacle !== undefined) throw new ReseedRejectedError(group, obstacle);
  try {
    await client.create(layout.reseed, id, { mode: 'ephemeral', signal });
  } catch (error) {
    throw error instanceof NodeExistsError ? new ReseedRejectedError(group, 'another request is under way') : error;
  }
  const answerIn = ({ candidates, reseed }: GroupState): Reseed | undefined => {
    const answer = candidates.find((candidate) => candidate.id === id)?.reseed;
    return answer?.token === reseed?.token ? answer : undefined;
  };
  try {
    let answer: Reseed | undefined;
    await view.until((state) => (answer = answerIn(state) ?? answer) !== undefined, signal);
    return answer!;
  } finally {
    await unlessAborted(deleteOwn(client, layout.reseed), signal).catch(() => undefined);
  }
}
