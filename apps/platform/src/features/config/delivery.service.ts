import { ConfigStore, type NamespacePlan, type ReleaseResult, type Scope } from '@corral/live-config';
import { followRollout, type RolloutProgress } from '@corral/live-config/internal';
import { Injectable } from '@nestjs/common';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { invalidField } from '../../core/errors/problem.js';
import { DEFAULTS } from '../../core/input/name.pipes.js';
import type { Call } from '../../core/operations/call.js';
import { Operation } from '../../core/operations/operation.decorator.js';
import type { Subject } from '../../core/security/access.js';
import { authorOf } from '../../core/security/author.js';
import { authorizeReader } from '../../core/security/authorize.js';
import { ConfigFeeds } from './config-feeds.js';
import { EmergencyRollbackDto, PlanDto } from './dto/delivery.dto.js';
import { changeOf } from './release-request.js';

const PLAN_MS_MAX = 60_000;
const RELEASE_MS_MAX = 10_000;

const theNamespace = (namespace: string): Subject => ({ kind: 'namespace', namespace });
const itsNamespace = ({ namespace }: Scope): Subject => theNamespace(namespace);

/** What a delivery pipeline needs besides publishing: a plan, the progress of a rollout, and a way back. */
@Injectable()
export class DeliveryService {
  constructor(
    private readonly store: ConfigStore,
    private readonly feeds: ConfigFeeds,
    private readonly ensemble: Ensemble,
  ) {}

  /** Writes nothing, and costs as much as publishing. It tells whether a guess equals a secret, so viewers may not use it. */
  @Operation({ role: 'reader', on: theNamespace, rate: 'writes' })
  plan(call: Call, namespace: string, input: PlanDto): Promise<NamespacePlan> {
    authorizeReader(call.caller, theNamespace(namespace), 'compare secrets');
    const scopes = input.scopes.map(({ documents, ...scope }, i) => ({
      ...scope,
      documents: documents.map(changeOf).map((change) => {
        if (change.delete === true) throw invalidField(`scopes[${i}].documents`, 'must not delete; use prune');
        return change;
      }),
    }));
    return call.whileConnected((connected) => {
      const signal = AbortSignal.any([connected, this.ensemble.deadline(PLAN_MS_MAX)]);
      return this.store.plan({ ...input, namespace, scopes }, { signal });
    });
  }

  @Operation({ role: 'reader', on: itsNamespace })
  watchRollout(
    call: Call,
    scope: Scope,
    release: number,
    send: (progress: RolloutProgress, signal: AbortSignal) => Promise<void>,
  ): Promise<void> {
    return call.whileConnected(async (signal) => {
      // A release that does not exist would be waited for without end.
      await this.store.release(scope, release, { signal: this.ensemble.deadline() });
      for await (const progress of followRollout(this.store, scope, release, { signal })) await send(progress, signal);
    });
  }

  @Operation({
    role: 'writer',
    on: itsNamespace,
    journal: ({ namespace, application = DEFAULTS }: Scope, release: number) => ({
      kind: 'application',
      name: `${namespace}/${application}`,
      text: `made an emergency rollback to release ${release}`,
    }),
  })
  emergencyRollback(
    { caller }: Call,
    scope: Scope,
    release: number,
    input: EmergencyRollbackDto,
  ): Promise<ReleaseResult> {
    const { author, reason, wait } = input;
    const signal = this.ensemble.deadline(RELEASE_MS_MAX + (wait?.timeoutMs ?? 0));
    const options = { author: authorOf(author, caller), signal, wait };
    return this.feeds.writing(this.store.emergencyRollback(scope, release, reason, options));
  }
}
