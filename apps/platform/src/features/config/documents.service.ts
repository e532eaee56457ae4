import type { DocumentList } from '@corral/api';
import { NotReadOnlyError } from '@corral/client';
import { linkSignals } from '@corral/client/internal';
import { ConfigStore, NotFoundError, type Scope } from '@corral/live-config';
import type { StoredDocument } from '@corral/live-config/internal';
import { Inject, Injectable } from '@nestjs/common';
import { PLATFORM_CONFIG } from '../../core/core.tokens.js';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { ProblemError } from '../../core/errors/problem.js';
import type { Call } from '../../core/operations/call.js';
import { Operation } from '../../core/operations/operation.decorator.js';
import type { Subject } from '../../core/security/access.js';
import type { PlatformConfig } from '../../core/settings/load-platform-configuration.js';
import { DocumentQuery, ReleaseQuery } from './dto/queries.dto.js';

const READER = { role: 'reader', on: ({ namespace }: Scope): Subject => ({ kind: 'namespace', namespace }) } as const;

export interface Stored<T> {
  readonly value: T;
  /** It was read from a member without a quorum. */
  readonly isStale: boolean;
}

type Read<T> = (store: ConfigStore, signal: AbortSignal) => Promise<T>;

/** Documents as they were released. While the ensemble is unreachable, they come from a read-only member. */
@Injectable()
export class DocumentsService {
  constructor(
    private readonly store: ConfigStore,
    private readonly ensemble: Ensemble,
    @Inject(PLATFORM_CONFIG) private readonly config: PlatformConfig,
  ) {}

  @Operation(READER)
  documents(_call: Call, scope: Scope, { release }: ReleaseQuery): Promise<Stored<DocumentList>> {
    return this.#read(release, async (store, signal) => ({
      documents: await store.listDocuments(scope, { release, signal }),
    }));
  }

  @Operation(READER)
  document(
    _call: Call,
    scope: Scope,
    name: string,
    { profile, release }: DocumentQuery,
  ): Promise<Stored<StoredDocument>> {
    return this.#read(release, (store, signal) => store.getDocument(scope, { profile, name }, { release, signal }));
  }

  async #read<T extends object>(release: number | undefined, read: Read<T>): Promise<Stored<T>> {
    const deadline = this.ensemble.deadline();
    const stale = this.ensemble.isConnected ? undefined : await this.#readStale(read, deadline);
    if (stale !== undefined) return { value: stale, isStale: true };
    // The member may lag behind a release that another platform has confirmed. A numbered release never changes, and the store syncs if it
    // lacks one.
    if (release === undefined) await this.ensemble.client.sync(this.config.configRoot, { signal: deadline });
    return { value: await read(this.store, deadline), isStale: false };
  }

  /** `undefined`: the ensemble is back, or the deadline has passed. */
  async #readStale<T>(read: Read<T>, deadline: AbortSignal): Promise<T | undefined> {
    const connected = new AbortController();
    const stopListening = this.ensemble.onConnection(() => connected.abort());
    const { release, signal } = linkSignals(deadline, connected.signal);
    try {
      return await this.ensemble.client.readStale(
        (member, ended) => read(new ConfigStore(member, { root: this.config.configRoot }), ended),
        { signal },
      );
    } catch (cause) {
      // It may have been released since the cut, so this is no 404. Looking for a missing release takes a sync, which the member rejects.
      if (!(cause instanceof NotFoundError || cause instanceof NotReadOnlyError)) throw cause;
      const detail = 'the ensemble is unreachable, and its last known state has no such document or release';
      throw new ProblemError('ensemble-away', detail, { cause, headers: { 'Retry-After': '1' } });
    } finally {
      stopListening();
      release();
    }
  }
}
