import { type Client, NodeExistsError } from '@corral/client';
import { unlessAborted } from '@corral/timing';
import type { GroupState, Reseed } from '../decision/group-state.js';
import { ReseedRejectedError } from '../errors.js';
import { whyCommitsNeed } from './commit-needs.js';
import { deleteOwn } from './delete-own.js';
import { statusOf } from './group-status.js';
import type { GroupView } from './group-view.js';
import type { Layout } from './layout.js';

/** An operator's call that concerns one standby. */
export interface StandbyCall {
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
