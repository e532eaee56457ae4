import type { MultiOperation } from '@corral/client';
import type { Stat } from '@corral/model';
import { type ConfigClient, withSignal } from '../../ensemble/client-port.js';
import { type CurrentZnode, intactCurrentRelease, type ScopeReader } from '../../ensemble/scope-reader.js';
import { NEVER_RELEASED } from '../../layout/current-release.js';
import type { Scope } from '../../names.js';
import type { NamespacePolicy } from '../../policy/policy.js';
import type { PolicyStore } from '../../policy/policy-store.js';
import type { Precondition } from './precondition.js';

/** What the connected member knew when a release began. Any of it may be outdated, so only a transaction that checks it may rely on it. */
export interface LocalView {
  readonly policy: NamespacePolicy;
  /** They fail unless the policy is still as it was read. */
  readonly policyChecks: readonly MultiOperation[];
  /** Intact, and with a release in force. */
  readonly from: CurrentZnode;
  /** The current release of the namespace's defaults. It is absent if its znode is damaged. */
  readonly defaults: CurrentZnode | undefined;
  /** This check fails if the defaults have had a release since the read, because that may have made a key secret. */
  readonly defaultsCheck: Precondition | undefined;
  /** The stats of the release's contents by path; `undefined` for one that is not stored. */
  readonly contents: ReadonlyMap<string, Stat | undefined>;
  /** Whether `from` still stood when the member had caught up. Ask only after `synced`. */
  readonly wasCurrent: () => Promise<boolean>;
}

export interface ReadAhead {
  /** Resolves without a quorum. `undefined` if a read failed, or the scope is new, removed or damaged. */
  readonly view: Promise<LocalView | undefined>;
  /** From here on, reads see all that was acknowledged before the release began. */
  readonly synced: Promise<unknown>;
}

export interface ReadAheadSources {
  readonly client: ConfigClient;
  readonly reader: ScopeReader;
  readonly policies: PolicyStore;
}

/**
 * Sends the reads that a release usually needs, and a sync behind them. Every later read waits for that sync, but a write does not. So a
 * release that needs no other read waits for a quorum once, and any other outcome is no slower than if the sync had come first.
 */
export function readAhead(
  sources: ReadAheadSources,
  scope: Scope,
  contentHashes: readonly string[],
  signal: AbortSignal | undefined,
): ReadAhead {
  const { client, policies, reader } = sources;
  const call = withSignal(signal);
  const paths = reader.paths(scope);
  const contentPaths = contentHashes.map((hash) => `${paths.contents}/${hash}`);
  const reads = Promise.all([
    policies.readWithChecks(scope.namespace, signal),
    client.getOrUndefined(paths.current, call),
    // ACLs may hide the defaults from a publisher.
    readDefaults(sources, scope, signal).catch(() => ({ defaults: undefined, defaultsCheck: undefined })),
    ...contentPaths.map((path) => client.exists(path, call)),
  ]);
  const synced = reader.sync(scope, signal);
  const afterSync = client.exists(paths.current, call).catch(() => undefined);
  // A release that commits never looks at it.
  synced.catch(() => undefined);

  const view = reads.then(([{ policy, checks }, current, defaults, ...stats]) => {
    const from = intactCurrentRelease(current, paths.current);
    if (from?.current.stable === undefined || from.current.removal !== undefined) return undefined;
    return {
      policy,
      policyChecks: checks,
      from,
      ...defaults,
      contents: new Map(contentPaths.map((path, index) => [path, stats[index]])),
      wasCurrent: async () => (await afterSync)?.mzxid === current!.stat.mzxid,
    };
  });
  // The reads after the sync report the failure, if it lasts.
  return { view: view.catch(() => undefined), synced };
}

async function readDefaults(
  { client, reader }: ReadAheadSources,
  { namespace }: Scope,
  signal: AbortSignal | undefined,
): Promise<Pick<LocalView, 'defaults' | 'defaultsCheck'>> {
  const paths = reader.paths({ namespace });
  const [home, current, backup] = await Promise.all([
    client.exists(paths.namespace, withSignal(signal)),
    client.getOrUndefined(paths.current, withSignal(signal)),
    client.exists(paths.releases, withSignal(signal)),
  ]);
  // An empty current release is damage only if its backup shows that there were releases.
  const isUnused = (current?.data.length ?? 0) + (backup?.dataLength ?? 0) + (backup?.numChildren ?? 0) === 0;
  const defaults = isUnused
    ? { current: NEVER_RELEASED, version: current?.stat.version }
    : intactCurrentRelease(current, paths.current);
  // No transaction can check that a znode is absent, but the first release of a scope changes the znode of its namespace.
  const [path, version] =
    current === undefined ? [paths.namespace, home?.version] : [paths.current, current.stat.version];
  return { defaults, defaultsCheck: defaults && { path, version } };
}
