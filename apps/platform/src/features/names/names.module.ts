import { type NameOperations, NAMES } from '@corral/api/internal';
import type { Client } from '@corral/client';
import { encodeUser, type NameUser, type UsedName, useName } from '@corral/recipes/internal';
import { Injectable, Module } from '@nestjs/common';
import { createHash } from 'node:crypto';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { StateFeed } from '../../core/feeds/state-feed.js';
import { ApiService, type Served } from '../../core/operations/api.service.js';
import { apiControllers } from '../../transport/api-controller.js';

/** Lists one user of a name until it is closed, and follows all its users. The replicas of a service at this platform share it. */
class NameFeed extends StateFeed {
  watcherCount = 0;
  readonly #closed = new AbortController();

  /** Runs until the feed is closed or has failed, and never rejects. */
  async drive(client: Client, used: UsedName, user: NameUser): Promise<void> {
    try {
      for await (const users of useName(client, used, user, this.#closed.signal)) {
        const revision = createHash('sha256').update(users.map(encodeUser).sort().join('/')).digest('hex').slice(0, 16);
        this.put({ revision, kind: 'full', text: JSON.stringify({ users }) });
      }
      this.end(new DOMException('the watch has ended', 'AbortError'));
    } catch (error) {
      this.end(error);
    }
  }

  close(): void {
    this.#closed.abort();
  }
}

/** Publishes the names of a process without a session, for as long as that process watches them. */
@Injectable()
export class NamesService extends ApiService<NameOperations> {
  readonly #feeds = new Map<string, NameFeed>();

  protected readonly operations: Served<NameOperations> = {
    watchUsers: async ({ isShared = false, kind, name, namespace, service }, { call }, { follow }) => {
      // The stream limit is checked first, so that a caller that is refused is not listed as a user of the name.
      call.checkRoom?.();
      const key = JSON.stringify([kind, name, service, namespace, isShared]);
      const feed = this.#feeds.get(key) ?? new NameFeed();
      const close = (): void => {
        feed.close();
        if (this.#feeds.get(key) === feed) this.#feeds.delete(key);
      };
      this.#feeds.set(key, feed);
      if ((feed.watcherCount += 1) === 1)
        void feed.drive(this.ensemble.client, { kind, name }, { service, namespace, isShared }).then(close);
      try {
        await feed.ready(this.ensemble.deadline());
        await follow(feed);
      } finally {
        if ((feed.watcherCount -= 1) === 0) close();
      }
    },
  };

  constructor(ensemble: Ensemble) {
    super(NAMES, ensemble);
  }
}

@Module({ controllers: apiControllers(NAMES, NamesService), providers: [NamesService], exports: [NamesService] })
export class NamesModule {}
