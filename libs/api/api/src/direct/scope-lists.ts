/** Reads many scopes for one request, because a client that asked for each would wait for a round trip each time. */
import type { ConfigStore, ReleaseInfo, Scope, SubscriberInfo } from '@corral/live-config';
import { inBatches } from '@corral/timing';
import type { NamespaceContents, Rejection, ScopeContents, ScopeList } from '../contract/config/responses.js';
import { DEFAULTS } from '../contract/config/scope.js';

/** A page ends with the scopes that take it beyond this length. */
const PAGE_LENGTH = 4 * 1024 * 1024;
const TOGETHER_MAX = 50;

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

/** Only small scopes are read together, so that a page holds little more than its limit in memory. */
export async function readContents(
  store: ConfigStore,
  namespace: string,
  after: string | undefined,
  call: Call,
): Promise<NamespaceContents> {
  const names = [DEFAULTS, ...(await store.listApplications(namespace, call))].sort();
  const wanted = names.filter((each) => after === undefined || each > after);
  const scopes: ScopeContents[] = [];
  let length = 0;
  while (wanted.length > 0) {
    const listed = await inBatches(wanted.splice(0, TOGETHER_MAX), (name) =>
      listScope(store, { namespace, ...(name !== DEFAULTS && { application: name }) }, call),
    );
    const isSmall = listed.every(({ info }) => bytesOf(info) < PAGE_LENGTH / TOGETHER_MAX);
    for (const some of isSmall ? [listed] : listed.map((each) => [each])) {
      if (length > PAGE_LENGTH) return { scopes, next: scopes.at(-1)!.application ?? DEFAULTS };
      const read = (await inBatches(some, (each) => readListed(store, each, call))).filter(
        ({ release }) => release > 0,
      );
      scopes.push(...read);
      length += JSON.stringify(read).length;
    }
  }
  return { scopes };
}

export const readScopeContents = async (store: ConfigStore, scope: Scope, call: Call): Promise<ScopeContents> =>
  readListed(store, await listScope(store, scope, call), call);

/** A scope with its release in force, if it has one. */
interface Listed {
  readonly scope: Scope;
  readonly info: ReleaseInfo | undefined;
}

const bytesOf = (info: Listed['info']): number => info?.documents.reduce((sum, each) => sum + each.sizeBytes, 0) ?? 0;

async function listScope(store: ConfigStore, scope: Scope, call: Call): Promise<Listed> {
  const { release } = await store.status(scope, call);
  return { scope, info: release === 0 ? undefined : await store.release(scope, release, call) };
}

async function readListed(store: ConfigStore, { info, scope }: Listed, call: Call): Promise<ScopeContents> {
  const { application } = scope;
  if (info === undefined) return { application, release: 0, documents: [], schemas: {} };
  const { release } = info;
  const documents = await inBatches(info.documents, ({ name, profile }) =>
    store.getDocument(scope, { name, profile }, { release, ...call }),
  );
  const schemas = await inBatches(
    info.schemas,
    async (name) => [name, await store.getSchema(scope, name, call)] as const,
  );
  return { application, release, documents, schemas: Object.fromEntries(schemas) };
}
