/** Locks, semaphores and elections on a direct connection. They use the same znodes as the recipes do. */
import { CallTimeoutError, type Client, isConnected } from '@corral/client';
import { Election, ForeignZnodeError, type Grant, GrantLostError, Mutex, Semaphore } from '@corral/recipes';
import { TooManyLeasesError } from '@corral/presence';
import { CONFIRMATIONS_PER_INTERVAL, isRevokedPath, listJobs, readContenders } from '@corral/recipes/internal';
import {
  type AcquireRequest,
  COORDINATION,
  type CoordinationApi,
  type CoordinationOperations,
  heldProblem,
  type Hold,
  type Holdable,
  type HoldingKind,
  pluralOf,
  termsOf,
} from '../contract/coordination/coordination.js';
import { JOB_CONTROL } from '../contract/coordination/job-control.js';
import type { ContenderInfo } from '../contract/coordination/responses.js';
import { invalidField, ProblemError } from '../contract/problem.js';
import type { OpenHandles } from '../open-handles.js';
import { type Actor, DirectCalls, type DirectParts, type Implementation } from './calls.js';
import { jobControlOperations } from './job-control.js';
import { namesBelow } from './names-below.js';
import { TRY_AGAIN } from './problems.js';

export const coordinationOperations = (client: Client): Implementation<CoordinationOperations> => ({
  resize: ({ name, permits }, { signal }) =>
    new Semaphore(client, znodeOf({ kind: 'semaphore', name }), { permits }).resize(permits, { signal }),
});

export function directCoordination(parts: DirectParts, actor: Actor, handles: OpenHandles): CoordinationApi {
  const { client } = parts;
  const calls = new DirectCalls(client, actor, coordinationProblem);
  return {
    ...calls.operations(COORDINATION, coordinationOperations(client)),
    ...calls.operations(JOB_CONTROL, jobControlOperations(parts)),
    list: ({ kind }, options) =>
      calls.run('list', options, async (signal) => ({ names: await namesBelow(client, `/${pluralOf(kind)}`, signal) })),
    holders: (holdable, options) =>
      calls.run('holders', options, async (signal) => {
        const lists = await Promise.all(
          contenderLists(holdable).map((path) => readContenders(client, path, { signal })),
        );
        return divideContenders(holdable.kind, lists);
      }),
    jobs: (_request, options) =>
      calls.run('jobs', options, async (signal) => ({
        jobs: await listJobs(client, client.lifetime.host.clock.wallClockMs(), { signal }),
      })),
    acquire: (request, options) =>
      calls.run('acquire', options, async (signal) => {
        termsOf(request);
        const grant = await obtainGrant(client, request, signal);
        handles.add(grant.signal, () => grant.release());
        return holdOf(client, grant);
      }),
  };
}

/** Returns the path of the znode that has the contenders below it. @throws ProblemError invalid-input */
export function znodeOf({ kind, name }: Holdable): string {
  if (typeof name !== 'string' || name === '') throw invalidField('name', 'must not be empty');
  return name.startsWith('/') ? name : `/${pluralOf(kind)}/${name}`;
}

/** The znodes whose children are contenders. */
export function contenderLists(holdable: Holdable): string[] {
  const path = znodeOf(holdable);
  return holdable.kind === 'semaphore' ? [`${path}/leases`, `${path}/locks`] : [path];
}

/** Divides the contenders in these lists into holders, waiters, and those that only keep the place of a revoked holder. */
export function divideContenders<Contender extends ContenderInfo & { readonly path?: string }>(
  kind: HoldingKind,
  [first = [], next = []]: readonly (readonly Contender[])[],
): Record<'holders' | 'waiting', readonly Contender[]> & { readonly revoked?: readonly Contender[] } {
  // The first waiter of a semaphore has already created its znode among the permits, but is not a holder yet.
  const last = first.at(-1);
  const isWaiting = next[0] !== undefined && last?.id === next[0].id && last.token > next[0].token;
  const granted = kind !== 'semaphore' ? first.slice(0, 1) : isWaiting ? first.slice(0, -1) : first;
  const revoked = granted.filter(({ path }) => path !== undefined && isRevokedPath(path));
  return {
    holders: granted.filter((each) => !revoked.includes(each)),
    waiting: kind === 'semaphore' ? next : first.slice(1),
    ...(revoked.length > 0 && { revoked }),
  };
}

/** @throws ProblemError `held` when `waitMs` is over */
export async function obtainGrant(
  client: Client,
  request: AcquireRequest,
  signal: AbortSignal | undefined,
): Promise<Grant> {
  const { id, kind, permits = 1, waitMs } = request;
  const path = znodeOf(request);
  const recipe =
    kind === 'election'
      ? new Election(client, path, { id })
      : kind === 'lock'
        ? new Mutex(client, path, { id })
        : new Semaphore(client, path, { id, permits });
  if (waitMs === 0) {
    const grant = await (recipe instanceof Election ? recipe.tryCampaign({ signal }) : recipe.tryAcquire({ signal }));
    if (grant === undefined) throw heldProblem(request, waitMs);
    return grant;
  }
  try {
    const call = { signal, timeoutMs: waitMs };
    return await (recipe instanceof Election ? recipe.campaign(call) : recipe.acquire(call));
  } catch (error) {
    throw error instanceof CallTimeoutError && isConnected(client.state) ? heldProblem(request, waitMs!) : error;
  }
}

function holdOf(client: Client, grant: Grant): Hold {
  const { lifetime } = client;
  return {
    fence: grant.fence,
    signal: grant.signal,
    confirm: async (signal) => ({
      heldUntilMs: await lifetime.confirm({ signal }),
      lifetimeMs: client.sessionTimeoutMs,
      // A watchdog must confirm as often as the grant itself does, or it would stop the work during an outage that the grant survives.
      againInMs: lifetime.confirmIntervalMs / CONFIRMATIONS_PER_INTERVAL,
    }),
    release: () => grant.release(),
  };
}

export function coordinationProblem(error: unknown): ProblemError | undefined {
  const cause = { cause: error };
  if (error instanceof ForeignZnodeError)
    return new ProblemError('conflict', `${error.message}. Use another name, or delete it`, cause);
  if (error instanceof TooManyLeasesError) return new ProblemError('too-many-requests', error.message, cause);
  if (!(error instanceof GrantLostError)) return undefined;
  return new ProblemError('ensemble-away', 'the session with the ensemble was lost; acquire again', {
    ...TRY_AGAIN,
    ...cause,
  });
}
