import { ProblemError } from '@corral/api';
import { type DirectCall, TRY_AGAIN } from '@corral/api/internal';
import { NotReadOnlyError } from '@corral/client';
import { ConfigStore, NotFoundError } from '@corral/live-config';
import { linkSignals } from '@corral/timing';
import { Inject, Injectable } from '@nestjs/common';
import { PLATFORM_CONFIG } from '../../core/core.tokens.js';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import type { ServedCall } from '../../core/operations/api.service.js';
import type { PlatformConfig } from '../../core/settings/load-platform-configuration.js';

type Read<T> = (store: ConfigStore, call: DirectCall) => Promise<T>;

/** Documents as they were released. While the ensemble is unreachable, they come from a read-only member. */
@Injectable()
export class StoredDocuments {
  constructor(
    private readonly store: ConfigStore,
    private readonly ensemble: Ensemble,
    @Inject(PLATFORM_CONFIG) private readonly config: PlatformConfig,
  ) {}

  async read<T extends object>(
    release: number | undefined,
    { call, ...direct }: ServedCall,
    read: Read<T>,
  ): Promise<T> {
    const stale = this.ensemble.isConnected ? undefined : await this.#readStale(read, direct);
    if (stale !== undefined) {
      call.markStale?.();
      return stale;
    }
    // The member may lag behind a release that another platform has confirmed. A numbered release never changes, and the store syncs if it
    // lacks one.
    if (release === undefined) await this.ensemble.client.sync(this.config.configRoot, { signal: direct.signal });
    return read(this.store, direct);
  }

  /** `undefined`: the ensemble is back, or the deadline has passed. */
  async #readStale<T>(read: Read<T>, { actor, signal: deadline }: DirectCall): Promise<T | undefined> {
    const connected = new AbortController();
    const stopListening = this.ensemble.onConnection(() => connected.abort());
    const { release, signal } = linkSignals(connected.signal, deadline);
    try {
      return await this.ensemble.client.readStale(
        (member, ended) => read(new ConfigStore(member, { root: this.config.configRoot }), { actor, signal: ended }),
        { signal },
      );
    } catch (cause) {
      // It may have been released since the cut, so this is no 404. Looking for a missing release takes a sync, which the member rejects.
      if (!(cause instanceof NotFoundError || cause instanceof NotReadOnlyError)) throw cause;
      const detail = 'the ensemble is unreachable, and its last known state has no such document or release';
      throw new ProblemError('ensemble-away', detail, { ...TRY_AGAIN, cause, members: { reason: 'not-cached' } });
    } finally {
      stopListening();
      release();
    }
  }
}
