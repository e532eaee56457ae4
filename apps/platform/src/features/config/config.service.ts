import { CONFIG, type ConfigOperations, configOperations, type DeclaredOperation } from '@corral/api/internal';
import { ConfigStore, type Scope } from '@corral/live-config';
import { followRollout, type RolloutProgress } from '@corral/live-config/internal';
import { Journal } from '@corral/recipes/internal';
import { Inject, Injectable } from '@nestjs/common';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { ApiService, type Served, type ServedCall } from '../../core/operations/api.service.js';
import type { Call } from '../../core/operations/call.js';
import { Operation } from '../../core/operations/operation.decorator.js';
import { mayDo, type Subject } from '../../core/security/access.js';
import { authorize } from '../../core/security/authorize.js';
import { StoredDocuments } from './stored-documents.js';
import { ConfigFeeds } from './subscriptions/config-feeds.js';

const theNamespace = (namespace: string): Subject => ({ kind: 'namespace', namespace });

/** The operations of live configuration. */
@Injectable()
export class ConfigService extends ApiService<ConfigOperations> {
  @Inject(ConfigFeeds) private readonly feeds!: ConfigFeeds;
  protected readonly operations: Served<ConfigOperations>;

  constructor(
    private readonly store: ConfigStore,
    documents: StoredDocuments,
    ensemble: Ensemble,
    journal: Journal,
  ) {
    super(CONFIG, ensemble, { field: 'namespace', of: theNamespace });
    const direct = configOperations({ journal }, store);
    const on = (other: ConfigStore): typeof direct => (other === store ? direct : configOperations({ journal }, other));
    this.operations = {
      ...direct,
      publish: (request, served) =>
        request.emergency === undefined
          ? direct.publish(request, served)
          : this.#authorizeEmergency(request.namespace, served).then(() => direct.publish(request, served)),
      namespaces: async (request, served) => ({
        namespaces: this.readable(served.call, (await direct.namespaces(request, served)).namespaces),
      }),
      rollouts: async (request, served) => {
        const { rollouts } = await direct.rollouts(request, served);
        return {
          rollouts: rollouts.filter(({ scope }) => mayDo(served.call.caller, 'reader', theNamespace(scope.namespace))),
        };
      },
      documents: (request, served) =>
        documents.read(request.release, served, (from, call) => on(from).documents(request, call)),
      document: (request, served) =>
        documents.read(request.release, served, (from, call) => on(from).document(request, call)),
    };
  }

  @Operation({ role: 'reader', on: ({ namespace }: Scope) => theNamespace(namespace) })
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

  /** Otherwise any writer could get around the second identity that a namespace requires. @throws ProblemError */
  async #authorizeEmergency(namespace: string, { call, signal }: ServedCall): Promise<void> {
    // A damaged policy must not stop an admin.
    if (mayDo(call.caller, 'admin', theNamespace(namespace))) return;
    const { emergencyRequiresAdmin = false, requireApproval } = await this.store.policy(namespace, { signal });
    if (emergencyRequiresAdmin || requireApproval) authorize(call.caller, 'admin', theNamespace(namespace));
  }

  protected override observe<T>({ isRead }: DeclaredOperation, result: Promise<T>): Promise<T> {
    return isRead ? result : this.feeds.writing(result);
  }
}
