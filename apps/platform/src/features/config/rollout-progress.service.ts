import { type Feature, type ReleaseRef, type Stream, theNamespace } from '@corral/api/internal';
import { ConfigStore } from '@corral/live-config';
import { followRollout, type RolloutProgress } from '@corral/live-config/internal';
import { Injectable } from '@nestjs/common';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { ApiService, type Served, type ServedCall } from '../../core/operations/api.service.js';
import { WatchRolloutInput } from './dto/config.input.js';

/** This stream exists only in gRPC. Over HTTP, `awaitRelease` follows the status instead. */
export interface RolloutProgressOperations {
  readonly watch: Stream<ReleaseRef, RolloutProgress>;
}

export const ROLLOUT_PROGRESS: Feature<RolloutProgressOperations> = {
  name: 'rolloutProgress',
  grpcService: 'corral.config.v1.Config',
  operations: {
    watch: {
      id: 'watchRollout',
      summary: 'The progress of a staged release, until its rollout has ended',
      grpc: 'WatchRollout',
      message: WatchRolloutInput,
      events: ['progress'],
      role: 'reader',
      on: theNamespace,
      rate: 'reads',
    },
  },
};

/** Lets a pipeline follow its release. */
@Injectable()
export class RolloutProgressService extends ApiService<RolloutProgressOperations> {
  protected readonly operations: Served<RolloutProgressOperations> = {
    watch: (request, served) => this.#follow(request, served),
  };

  constructor(
    ensemble: Ensemble,
    private readonly store: ConfigStore,
  ) {
    super(ROLLOUT_PROGRESS, ensemble);
  }

  async *#follow({ release, ...scope }: ReleaseRef, { call, signal }: ServedCall): AsyncGenerator<RolloutProgress> {
    // A pipeline takes an error of this stream for a failed release, so rebalancing must not end it.
    call.isPinned = true;
    // The release is read first, because the stream would wait forever for one that does not exist.
    await this.store.release(scope, release, { signal: this.ensemble.deadline() });
    yield* followRollout(this.store, scope, release, { signal });
  }
}
