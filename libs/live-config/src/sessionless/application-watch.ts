import type { Znode } from '@corral/client';
import { type HostClock, pauseUnlessAborted } from '@corral/client/internal';
import type { ConfigClient } from '../ensemble/client-port.js';
import type { ScopeReader } from '../ensemble/scope-reader.js';
import { type CurrentRelease, releaseFor } from '../layout/current-release.js';
import { decodePreflightRequest, type PreflightRequest } from '../layout/preflight-request.js';
import type { Scope } from '../names.js';
import type { InstanceIdentity } from '../rollout/spec.js';
import type { Level } from '../rollout/trials.js';
import type { ReleaseNumbers } from '../subscription/types.js';

const RETRY_MS = 1000;

export interface ApplicationWatchInputs {
  readonly client: ConfigClient;
  readonly reader: ScopeReader;
  readonly clock: HostClock;
}

/** Follows what the subscribers of one application are asked: its rollouts and its preflight. All of them at a platform share it. */
export class ApplicationWatch {
  /** Set only during a rollout: a current release embeds its documents, and a platform follows thousands. */
  readonly current: Partial<Record<Level, CurrentRelease>> = {};
  readonly #stable: Record<Level, number> = { defaults: 0, own: 0 };
  preflight: PreflightRequest | undefined;
  readonly #in: ApplicationWatchInputs;
  readonly #abort = new AbortController();

  /** `changed` is not called for a release without a rollout. */
  constructor(inputs: ApplicationWatchInputs, scope: Scope, changed: () => void) {
    const { reader } = (this.#in = inputs);
    const scopes = { defaults: { namespace: scope.namespace }, own: scope };
    for (const level of ['defaults', 'own'] as const) {
      void this.#follow(reader.paths(scopes[level]).current, async (znode) => {
        const before = this.current[level]?.rollout;
        const { current } = await reader.pointerIn(scopes[level], znode, this.#abort.signal);
        this.current[level] = current.rollout && current;
        this.#stable[level] = current.stable?.release ?? 0;
        if ((before ?? current.rollout) !== undefined) changed();
      });
    }
    void this.#follow(reader.paths(scope).preflight, async (znode) => {
      this.preflight = znode && decodePreflightRequest(znode.data);
      if (this.preflight !== undefined) changed();
    });
  }

  /** The releases that a connected subscriber is given now. */
  releasesFor(instance: InstanceIdentity): ReleaseNumbers {
    const at = (level: Level): number => {
      const current = this.current[level];
      return (current && releaseFor(current, instance)?.release) ?? this.#stable[level];
    };
    return { release: at('own'), defaultsRelease: at('defaults') };
  }

  close(): void {
    this.#abort.abort();
  }

  async #follow(path: string, take: (znode: Znode | undefined) => Promise<void>): Promise<void> {
    const { client, clock } = this.#in;
    const { signal } = this.#abort;
    while (!signal.aborted && client.state !== 'closed') {
      try {
        for await (const znode of client.watchData(path, { signal })) await take(znode);
        return;
      } catch {
        await pauseUnlessAborted(clock, RETRY_MS, signal);
      }
    }
  }
}
