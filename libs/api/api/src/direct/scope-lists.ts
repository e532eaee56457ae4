/** Reads many scopes for one request, because a client that asked for each would wait for a round trip each time. */
import type { ConfigStore, Scope, SubscriberInfo } from '@corral/live-config';
import { inBatches } from '@corral/timing';
import type { NamespaceContents, Rejection, ScopeContents, ScopeList } from '../contract/config/responses.js';
import { DEFAULTS } from '../contract/config/scope.js';

/** A page ends with the scope that takes it beyond this length. */
const PAGE_LENGTH = 4 * 1024 * 1024;

type Call = { readonly signal: AbortSignal | undefined };

/** Returns the subscribers that reject this release of the scope. One that runs the release has rejected a change of the other level. */
export function rejectionsOf(subscribers: readonly SubscriberInfo[], scope: Scope, release: number): Rejection[] {
  const level = scope.application === undefined ? 'defaultsRelease' : 'release';
  return subscribers.flatMap(({ failed, instanceId, ...running }) =>
    failed?.[level] === release && running[level] !== release ? { instanceId, error: failed.error } : [],
  );
}

export async function listScopes(
  store: ConfigStore,
  mayRead: (scope: Scope) => boolean,
  call: Call,
): Promise<ScopeList> {
  const found = await inBatches((await store.listScopes(call)).filter(mayRead), async (scope) => {
    const own = scope.application === undefined ? [] : store.subscribers(scope, call);
    const [status, subscribers] = await Promise.all([store.status(scope, call), own]);
    return { status, subscribers };
  });
  const scopes = found.flatMap(({ status, subscribers: own }) => {
    const { application, namespace } = status.scope;
    const subscribers =
      application !== undefined
        ? own
        : found.flatMap((each) => (each.status.scope.namespace === namespace ? each.subscribers : []));
    const rejectedBy = rejectionsOf(subscribers, status.scope, status.release);
    return status.lastRelease === 0 ? [] : { ...status, ...(rejectedBy.length > 0 && { rejectedBy }) };
  });
  const orderOf = ({ scope }: { readonly scope: Scope }): string => `${scope.namespace}\0${scope.application ?? ''}`;
  return { scopes: scopes.sort((a, b) => (orderOf(a) < orderOf(b) ? -1 : 1)) };
}

/** The scopes are read one by one, so that a page holds little more than its limit in memory. */
export async function readContents(
  store: ConfigStore,
  namespace: string,
  after: string | undefined,
  call: Call,
): Promise<NamespaceContents> {
  const names = [DEFAULTS, ...(await store.listApplications(namespace, call))].sort();
  const scopes: ScopeContents[] = [];
  let length = 0;
  for (const name of names.filter((each) => after === undefined || each > after)) {
    if (length > PAGE_LENGTH) return { scopes, next: scopes.at(-1)!.application ?? DEFAULTS };
    const scope = { namespace, ...(name !== DEFAULTS && { application: name }) };
    const contents = await readScopeContents(store, scope, call);
    if (contents.release === 0) continue;
    scopes.push(contents);
    length += JSON.stringify(contents).length;
  }
  return { scopes };
}

export async function readScopeContents(store: ConfigStore, scope: Scope, call: Call): Promise<ScopeContents> {
  const [{ application }, { release }] = [scope, await store.status(scope, call)];
  if (release === 0) return { application, release, documents: [], schemas: {} };
  const [at, info] = [{ release, ...call }, await store.release(scope, release, call)];
  const documents = await inBatches(info.documents, ({ name, profile }) =>
    store.getDocument(scope, { name, profile }, at),
  );
  const schemas = await inBatches(
    info.schemas,
    async (name) => [name, await store.getSchema(scope, name, call)] as const,
  );
  return { application, release, documents, schemas: Object.fromEntries(schemas) };
}
