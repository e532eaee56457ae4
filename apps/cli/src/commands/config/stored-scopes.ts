import { type ConfigApi, isProblem, type ScopeContents } from '@corral/api';
import type { Scope } from '@corral/live-config';
import { checkScope, describeScope } from '@corral/live-config/internal';

export async function* contentsOf(store: ConfigApi, namespace: string): AsyncGenerator<ScopeContents> {
  let after: string | undefined;
  do {
    const { next, scopes } = await store.contents({ namespace, after });
    yield* scopes;
    after = next;
  } while (after !== undefined);
}

type Namespace = ReadonlyMap<string | undefined, ScopeContents>;

/** The scopes as they were before an import. Each namespace is read once and whole, because a request for each scope would be slow. */
export class StoredScopes {
  readonly #namespaces = new Map<string, Promise<Namespace | undefined>>();
  #released: Promise<ReadonlySet<string>> | undefined;

  constructor(readonly store: ConfigApi) {}

  async read(scope: Scope): Promise<ScopeContents> {
    const { application, namespace } = checkScope(scope);
    if (!this.#namespaces.has(namespace)) this.#namespaces.set(namespace, this.#load(namespace));
    const all = await this.#namespaces.get(namespace);
    if (all === undefined) return this.store.scopeContents({ namespace, application });
    return all.get(application) ?? { application, release: 0, documents: [], schemas: {} };
  }

  /** Whether the scope has never had a release. A removed application has had one, and its replicas may still run. */
  async isNew(scope: Scope): Promise<boolean> {
    if ((await this.read(scope)).release > 0) return false;
    this.#released ??= this.store
      .scopes({})
      .then(({ scopes }) => new Set(scopes.map((each) => describeScope(each.scope))));
    return !(await this.#released).has(describeScope(scope));
  }

  /** Returns `undefined` if the token covers only some applications, or if one that the import may not even touch is damaged. */
  async #load(namespace: string): Promise<Namespace | undefined> {
    const all = new Map<string | undefined, ScopeContents>();
    try {
      for await (const each of contentsOf(this.store, namespace)) all.set(each.application, each);
      return all;
    } catch (error) {
      if (!isProblem(error, 'forbidden', 'ensemble-refused')) throw error;
      return undefined;
    }
  }
}
