/**
 * A bad variable may end a process before it subscribes, and `/env` is then the only part of Corral that has run. So while a release that
 * changes variables is watched, `/env` stands in for the subscriber: it reports a failed start, and goes back with the processes that start.
 */
import type { ConfigSnapshot, Scope, ScopeStatus } from '@corral/live-config';
import { basesOf, isSame, type ReleaseNumbers } from '@corral/live-config/internal';
import { defaultProcessName } from '@corral/recipes/internal';
import type { OwnConnection } from './own-connection.js';

type Watch = NonNullable<ScopeStatus['watch']>;

/** A start goes on without the watch after this time. It is generous, because processes that crash again and again load their host. */
const CALL = { timeoutMs: 10_000 };
const TOP_LEVEL_POINTER = /^\/[\w-]+$/;

/** Returns the watches of the application and its defaults whose releases change a variable. A rollout suspends them. */
export async function watchesOfVariables({ api, config }: OwnConnection): Promise<Watch[]> {
  const { application, namespace } = config;
  const scopes: Scope[] = [{ namespace, application }, { namespace }];
  const signal = AbortSignal.timeout(CALL.timeoutMs);
  const statuses = await Promise.all(
    scopes.map((scope) => api.config.status(scope, { signal }).catch(() => undefined)),
  );
  if (statuses.some((status) => status?.rollout !== undefined)) return [];
  const watches: Watch[] = [];
  for (const [i, status] of statuses.entries()) {
    const watch = status?.watch;
    if (watch?.status !== 'watching') continue;
    const releases = { ...scopes[i]!, from: basesOf(watch).at(-1)!, to: watch.release };
    const diff = await api.config.diff(releases, { signal }).catch(() => undefined);
    const changes = diff?.documents.flatMap(({ values }) => values) ?? [];
    if (
      changes.some(({ after, before, path }) => TOP_LEVEL_POINTER.test(path) && typeof (after ?? before) !== 'object')
    )
      watches.push(watch);
  }
  return watches;
}

/**
 * Subscribes for a moment, and returns the release that a new process is given. If that is `failedOn`, the subscriber ends as lost. It has a
 * name of its own, because a script may share `CORRAL_PROCESS_NAME` with a running replica.
 */
export async function visit(own: OwnConnection, failedOn?: ReleaseNumbers): Promise<ConfigSnapshot> {
  const subscription = await own.subscribe({ ...CALL, instanceId: defaultProcessName(), localCopy: undefined });
  const { current } = subscription;
  await subscription.close?.({ isFailure: failedOn !== undefined && isSame(current, failedOn) });
  return current;
}
