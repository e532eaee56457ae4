import { type Feature, NAME, type NamespaceRef, type Operation, theNamespace } from '@corral/api/internal';
import { ConfigStore } from '@corral/live-config';
import { type Ack, loadTrafficCheck, TRAFFIC_APPLICATION } from '@corral/live-config/internal';
import { inboundPolicy, securityOf } from '@corral/mesh';
import { SessionlessSubscribers } from '@corral/serving';
import { type MeshStatus, type ProxyFacts, type ProxyStatus, SecretSources } from '@corral/xds';
import { Injectable } from '@nestjs/common';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { ApiService, type Served } from '../../core/operations/api.service.js';

export interface MeshStatusOperations {
  readonly status: Operation<NamespaceRef, MeshStatus>;
}

export const MESH_STATUS: Feature<MeshStatusOperations> = {
  name: 'mesh',
  names: { namespace: NAME },
  operations: {
    status: {
      id: 'getMeshStatus',
      summary: 'List the connected proxies and the authorization rules in force',
      http: 'GET /v1/mesh/namespaces/{namespace}',
      role: 'reader',
      on: theNamespace,
    },
  },
};

/** Reports on the mesh from the ensemble, so that every platform also lists the proxies of the others. */
@Injectable()
export class MeshStatusService extends ApiService<MeshStatusOperations> {
  protected readonly operations: Served<MeshStatusOperations> = { status: ({ namespace }) => this.#status(namespace) };

  constructor(
    ensemble: Ensemble,
    private readonly store: ConfigStore,
    private readonly hosted: SessionlessSubscribers,
    private readonly secrets: SecretSources,
  ) {
    super(MESH_STATUS, ensemble);
  }
  async #status(namespace: string): Promise<MeshStatus> {
    const check = await loadTrafficCheck();
    const scope = { namespace, application: TRAFFIC_APPLICATION };
    const options = { signal: this.ensemble.deadline() };
    const [{ release, values }, { rollout }, records] = await Promise.all([
      this.store.effective(scope, options),
      this.store.status(scope, options),
      this.hosted.list(scope, options.signal),
    ]);
    const { error, security } = securityOf(values, check);
    const { audit = false, defaultDeny = false, mtls = 'permissive', services = {} } = security;
    return {
      release,
      rolloutRelease: rollout?.release,
      error,
      trustDomain: this.secrets.trustDomain,
      defaults: { mtls, audit, defaultDeny },
      policies: Object.keys(services)
        .sort()
        .map((service) => ({ service, ...inboundPolicy(security, service) })),
      proxies: records.map(proxyStatus).sort((a, b) => (a.id < b.id ? -1 : 1)),
    };
  }
}

function proxyStatus({ facts, failed, host, instanceId, labels, release }: Ack): ProxyStatus {
  const { certificateError, certificateExpiresAtMs, hasIdentity, kind, service, ...known } = (facts ??
    {}) as Partial<ProxyFacts>;
  const { processIncarnation: incarnation, processName: name } = known;
  return {
    id: instanceId,
    service: service ?? labels['service'] ?? '',
    process: name === undefined || incarnation === undefined ? undefined : { name, incarnation, host },
    kind,
    hasIdentity: hasIdentity === true,
    release,
    rejection: failed && { release: failed.release, error: failed.error },
    certificateExpiresAtMs,
    certificateError,
  };
}
