import type { Scope } from '@corral/live-config';
import { NAME_PATTERN, scopePaths } from '@corral/live-config/internal';
import { TreeCache } from '@corral/recipes';
import { Injectable, type OnApplicationShutdown } from '@nestjs/common';
import { mayHoldPrefix, namespaceOfKey } from '../keys/key-place.js';
import { sharedBarrier, syncCaches } from '../queries/barrier.js';
import { DerivedViews, type ViewSource } from '../queries/derived-views.js';
import { ConsulPlatform, Ensemble } from '../platform.js';

/** A scope that has had a release. The version changes with each release, and with each step of a rollout. */
export interface VersionedScope extends Scope {
  readonly version: number;
}

/** Tracks the applications of all namespaces, for reads that name no application. It starts to watch at the first such read. */
@Injectable()
export class ScopeTree implements OnApplicationShutdown, ViewSource {
  /** The topics of these views are namespaces. */
  readonly views: DerivedViews<readonly VersionedScope[]>;
  readonly #root: string;
  #tree: TreeCache | undefined;

  constructor(
    private readonly ensemble: Ensemble,
    private readonly platform: ConsulPlatform,
  ) {
    this.#root = platform.config.configRoot;
    this.views = new DerivedViews(this, ensemble.clock);
  }

  get zxid(): number {
    return this.ensemble.client.lastZxid;
  }

  readonly catchUp = sharedBarrier(() => syncCaches(this.ensemble, this.ensemble.deadline()));

  async ready(): Promise<void> {
    if (this.#tree === undefined || this.#tree.state === 'closed') {
      const options = { maxDepth: 3, keepsData: false, logger: this.platform.libraryLogger('config') };
      this.#tree = new TreeCache(this.ensemble.client, this.#root, options);
      this.#tree.onChange(({ path }) => this.views.changed(path.slice(this.#root.length).split('/')[1] ?? ''));
    }
    if (this.#tree.state === 'filling') await this.#tree.ready({ signal: this.ensemble.deadline() });
  }

  /** Returns the defaults and the applications that may have keys with this prefix. */
  scopesBelow(prefix: string): VersionedScope[] {
    const named = namespaceOfKey(prefix);
    return (named === undefined ? this.#namesBelow(this.#root) : [named]).flatMap((namespace) =>
      [undefined, ...this.#namesBelow(`${this.#root}/${namespace}`)].flatMap((application) => {
        const scope = { namespace, application };
        const version = mayHoldPrefix(scope, prefix) ? this.versionOf(scope) : undefined;
        return version === undefined ? [] : [{ ...scope, version }];
      }),
    );
  }

  /** Returns `undefined` for a scope that has never had a release. */
  versionOf(scope: Scope): number | undefined {
    return this.#tree?.get(scopePaths(this.#root, scope).current)?.stat.mzxid;
  }

  onApplicationShutdown(): void {
    this.#tree?.close();
    this.views.close();
  }

  #namesBelow(path: string): string[] {
    return this.#tree?.children(path).filter((name) => NAME_PATTERN.test(name)) ?? [];
  }
}
