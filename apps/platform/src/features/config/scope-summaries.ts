import { DEFAULTS } from '@corral/api/internal';
import { ConfigStore, LiveConfigError, type ReleaseInfo, type Scope, type ScopeStatus } from '@corral/live-config';
import { scopePaths } from '@corral/live-config/internal';
import { inBatches } from '@corral/timing';
import { Inject, Injectable } from '@nestjs/common';
import { PLATFORM_CONFIG } from '../../core/core.tokens.js';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { sharedRead } from '../../core/feeds/shared-read.js';
import type { PlatformConfig } from '../../core/settings/load-platform-configuration.js';

const RELEASES_MAX = 5;

export interface ScopeSummary {
  readonly scope: Scope;
  /** `namespace/application` */
  readonly name: string;
  /** Changes with every release and every step of a rollout. */
  readonly version: number | undefined;
  /** Absent if the scope cannot be read. */
  readonly status?: ScopeStatus;
  readonly failure?: string;
  /** The newest first. */
  readonly releases: readonly Omit<ReleaseInfo, 'documents' | 'changes'>[];
}

/** The state of all applications. One that has not changed since the last time costs a single `exists`. */
@Injectable()
export class ScopeSummaries {
  #known: ReadonlyMap<string, ScopeSummary> = new Map();

  constructor(
    private readonly ensemble: Ensemble,
    private readonly store: ConfigStore,
    @Inject(PLATFORM_CONFIG) private readonly config: PlatformConfig,
  ) {}

  readonly all = sharedRead(
    0,
    () => this.ensemble.clock.nowMs(),
    async (): Promise<readonly ScopeSummary[]> => {
      const scopes = await this.store.listScopes({ signal: this.ensemble.deadline() });
      const summaries = await inBatches(scopes, (scope) => this.#summaryOf(scope));
      this.#known = new Map(summaries.map((summary) => [summary.name, summary]));
      return summaries;
    },
  );

  async #summaryOf(scope: Scope): Promise<ScopeSummary> {
    const call = { signal: this.ensemble.deadline() };
    const name = `${scope.namespace}/${scope.application ?? DEFAULTS}`;
    const stat = await this.ensemble.client.exists(scopePaths(this.config.configRoot, scope).current, call);
    const version = stat?.mzxid;
    const known = this.#known.get(name);
    if (known?.status !== undefined && known.version === version) return known;
    try {
      const status = await this.store.status(scope, call);
      const history = await this.store.history(scope, { limit: RELEASES_MAX, ...call });
      return {
        scope,
        name,
        version,
        status,
        releases: history.map(({ documents: _, changes: _changes, ...release }) => release),
      };
    } catch (error) {
      // One damaged application must not hide the others.
      if (!(error instanceof LiveConfigError)) throw error;
      return { scope, name, version, failure: error.message, releases: [] };
    }
  }
}
