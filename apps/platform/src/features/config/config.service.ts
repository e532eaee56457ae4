import {
  CONFIG,
  type ConfigOperations,
  configOperations,
  type DeclaredOperation,
  Journal,
  theNamespace,
} from '@corral/api/internal';
import { ConfigStore } from '@corral/live-config';
import { choicesUnder } from '@corral/live-config/internal';
import { authorize, authorizeAllSections, mayDo, readable, rightsOf } from '@corral/serving';
import { Inject, Injectable } from '@nestjs/common';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { ApiService, type Served, type ServedCall } from '../../core/operations/api.service.js';
import { StoredDocuments } from './stored-documents.js';
import { ConfigFeeds } from './subscriptions/config-feeds.js';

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
    super(CONFIG, ensemble);
    const direct = configOperations({ journal }, store);
    const on = (other: ConfigStore): typeof direct => (other === store ? direct : configOperations({ journal }, other));
    const limitedTo = ({ call }: ServedCall): typeof direct =>
      configOperations({ journal }, store, (scope) => mayDo(call.caller, 'reader', theNamespace(scope)));
    const withRights = ({ call }: ServedCall): typeof direct => {
      const rights = rightsOf(call.caller);
      return configOperations({ journal }, store.limitedTo(rights), (scope) => rights.mayRead(scope));
    };
    this.operations = {
      ...direct,
      check: (request, served) => withRights(served).check(request, served),
      planRelease: (request, served) => withRights(served).planRelease(request, served),
      planReleases: (request, served) => withRights(served).planReleases(request, served),
      preflight: (request, served) => withRights(served).preflight(request, served),
      rollback: (request, served) => withRights(served).rollback(request, served),
      emergencyRollback: (request, served) => withRights(served).emergencyRollback(request, served),
      schedule: (request, served) => withRights(served).schedule(request, served),
      cancelScheduled: (request, served) => withRights(served).cancelScheduled(request, served),
      promote: (request, served) => {
        authorizeAllSections(served.call.caller, theNamespace(request));
        return direct.promote(request, served);
      },
      abort: (request, served) => {
        authorizeAllSections(served.call.caller, theNamespace(request));
        return direct.abort(request, served);
      },
      status: (request, served) => limitedTo(served).status(request, served),
      scopes: (request, served) => limitedTo(served).scopes(request, served),
      searchKeys: (request, served) => withRights(served).searchKeys(request, served),
      pendingApprovals: (request, served) => limitedTo(served).pendingApprovals(request, served),
      publish: (request, served) =>
        request.emergency === undefined
          ? withRights(served).publish(request, served)
          : this.#authorizeEmergency(request.namespace, served).then(() => withRights(served).publish(request, served)),
      namespaces: async (request, served) => {
        const { namespaces } = await direct.namespaces(request, served);
        return { namespaces: readable(served.call.caller, namespaces, (namespace) => theNamespace({ namespace })) };
      },
      rollouts: async (request, served) => {
        const { rollouts } = await direct.rollouts(request, served);
        return { rollouts: readable(served.call.caller, rollouts, ({ scope }) => theNamespace(scope)) };
      },
      documents: (request, served) =>
        documents.read(request.release, served, (from, call) => on(from).documents(request, call)),
      document: (request, served) =>
        documents.read(request.release, served, (from, call) => on(from).document(request, call)),
    };
  }

  /**
   * Requires the admin role for an emergency release if the namespace's policy says so or requires approval. Otherwise any writer could use
   * an emergency release to get around the approval. @throws ProblemError
   */
  async #authorizeEmergency(namespace: string, { call, signal }: ServedCall): Promise<void> {
    // A damaged policy must not stop an admin.
    if (mayDo(call.caller, 'admin', theNamespace({ namespace }))) return;
    const { emergencyRole } = choicesUnder(await this.store.policy(namespace, { signal }));
    if (emergencyRole === 'admin') authorize(call.caller, 'admin', theNamespace({ namespace }));
  }

  protected override observe({ isRead }: DeclaredOperation, answer: unknown): unknown {
    return isRead ? answer : this.feeds.writing(Promise.resolve(answer));
  }
}
