import { type NameOperations, NAMES, type NameUserList } from '@corral/api/internal';
import { type NameUser, useName } from '@corral/recipes/internal';
import { Injectable, Module } from '@nestjs/common';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { ApiService, type Served } from '../../core/operations/api.service.js';
import { apiControllers } from '../../transport/api-controller.js';

/** Publishes the names of a process without a session, for as long as that process watches them. */
@Injectable()
export class NamesService extends ApiService<NameOperations> {
  protected readonly operations: Served<NameOperations> = {
    watchUsers: ({ isShared = false, kind, name, namespace, service }, { call, signal }) => {
      // The stream limit is checked first, so that a caller that is refused is not listed as a user of the name.
      call.checkRoom?.();
      return listsOf(useName(this.ensemble.client, { kind, name }, { service, namespace, isShared }, signal));
    },
  };

  constructor(ensemble: Ensemble) {
    super(NAMES, ensemble);
  }
}

async function* listsOf(changes: AsyncIterable<readonly NameUser[]>): AsyncIterable<NameUserList> {
  for await (const users of changes) yield { users };
}

@Module({ controllers: apiControllers(NAMES, NamesService), providers: [NamesService] })
export class NamesModule {}
