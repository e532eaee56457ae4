import { type NameOperations, NAMES } from '@corral/api/internal';
import { Injectable, Module } from '@nestjs/common';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { ApiService, type Served } from '../../core/operations/api.service.js';
import { apiControllers } from '../../transport/api-controller.js';
import { NameFeed } from './name-feed.js';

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
