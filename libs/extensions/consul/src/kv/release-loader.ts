import type { Scope } from '@corral/live-config';
import { checkScope, describeScope, type ReleaseNumbers, ScopeReader } from '@corral/live-config/internal';
import { type Caller, FeedPool, hasRole } from '@corral/serving';
import { inBatches } from '@corral/timing';
import { Injectable, type OnApplicationShutdown } from '@nestjs/common';
import { ConsulPlatform, Ensemble } from '../platform.js';
import { KeyHistory, type KeysState } from './indexes/key-history.js';
import { ReleaseTimeline } from './indexes/release-timeline.js';

const IDLE_MS = 60_000;
/** Each feed holds at most two histories, so the limit on feeds is normally reached first. */
const HISTORIES_MAX = 50_000;

/** The keys of a scope at its stable release. */
export interface StableKeys {
  readonly scope: Scope;
  readonly state: KeysState;
  readonly release: number;
  readonly isRemoved: boolean;
  /** The release that is being rolled out, if there is one. */
  readonly candidate: number | undefined;
}

/** Whether secrets must be masked for the caller, as they always are for viewers. */
export const masksSecrets = (caller: Caller, namespace: string): boolean =>
  !hasRole(caller, 'reader', { kind: 'namespace', namespace });

/** Reads the keys of releases. All readers and writers of a scope share one history of it. */
@Injectable()
export class ReleaseLoader implements OnApplicationShutdown {
  readonly #reader: ScopeReader;
  readonly #histories: FeedPool<KeyHistory>;

  constructor(
    private readonly ensemble: Ensemble,
    { config, keys, log }: ConsulPlatform,
  ) {
    this.#reader = new ScopeReader(ensemble.client, config.configRoot);
    const sources = { ensemble, reader: this.#reader, keys, dataFormat: config.consulDataFormat };
    this.#histories = new FeedPool(
      (name) => new KeyHistory(new ReleaseTimeline(checkScope(name), sources), ensemble, log),
      {
        feedsMax: HISTORIES_MAX,
        idleMs: IDLE_MS,
        clock: ensemble.clock,
      },
    );
  }

  load(scope: Scope, revision: ReleaseNumbers, isMasked: boolean): Promise<KeysState> {
    return this.#histories.during(describeScope(scope), (history) => history.load(revision, isMasked));
  }

  /** Keeps a scope's history in memory until `ended` resolves, so that its next release needs no replay. */
  retain(scope: Scope, ended: Promise<void>): void {
    this.#histories.during(describeScope(scope), () => ended).catch(() => undefined);
  }

  /** Reads the releases that the platform's member has now, as the caller may see them. */
  async loadStable(caller: Caller, scopes: readonly Scope[]): Promise<StableKeys[]> {
    const names = [...new Set(scopes.flatMap((scope) => [describeScope(scope), scope.namespace]))];
    const read = await inBatches(names, (name) => this.#reader.current(checkScope(name), this.ensemble.deadline()));
    const currents = new Map(names.map((name, at) => [name, read[at]!.current]));
    const releaseOf = (name: string): number => currents.get(name)!.stable?.release ?? 0;
    return inBatches(scopes, async (scope) => {
      const name = describeScope(scope);
      const revision = { release: releaseOf(name), defaultsRelease: releaseOf(scope.namespace) };
      const state = await this.load(scope, revision, masksSecrets(caller, scope.namespace));
      const { removal, rollout } = currents.get(name)!;
      return {
        scope,
        state,
        release: revision.release,
        isRemoved: removal !== undefined,
        candidate: rollout?.state.release,
      };
    });
  }

  /** Reads the schemas of a scope's release, by their names. Only writes need them. */
  async loadSchemas({ scope, state }: StableKeys): Promise<Map<string, unknown>> {
    const schemas = new Map<string, unknown>();
    for (const [name, ref] of Object.entries(state.moment[0].record.schemas))
      schemas.set(name, JSON.parse(await this.#reader.content(scope, ref, {}, this.ensemble.deadline())));
    return schemas;
  }

  onApplicationShutdown(): void {
    this.#histories.close();
  }
}
