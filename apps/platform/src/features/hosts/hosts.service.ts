import { type HostsApi, ProblemError } from '@corral/api';
import { Evacuations, guardedMayStop, hostOperations, HOSTS, type StopGuard } from '@corral/api/internal';
import { Registry } from '@corral/registry';
import { type Caller, mayDo } from '@corral/serving';
import { Injectable } from '@nestjs/common';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { ApiService, type Served } from '../../core/operations/api.service.js';

/** Evacuations of hosts, and approvals of stops. */
@Injectable()
export class HostsService extends ApiService<HostsApi> {
  protected readonly operations: Served<HostsApi>;

  constructor(ensemble: Ensemble, registry: Registry, evacuations: Evacuations) {
    super(HOSTS, ensemble);
    this.operations = {
      ...hostOperations(ensemble.client, registry, evacuations),
      mayStop: ({ id, reserveMs }, { call, signal }) =>
        guardedMayStop(ensemble.client, id, { registry, reserveMs, signal }, stopGuard(call.caller, id)),
    };
  }
}

/** A team may ask about the ids of its own services and groups. An id that nothing has may stop, and nothing is reserved for it. */
function stopGuard(caller: Caller, id: string): StopGuard {
  return (roles) => {
    if (roles.length === 0) return { isReserving: false };
    const subjects = roles.map(({ kind, name }) =>
      kind === 'service' ? { kind, service: name } : { kind, group: name },
    );
    if (subjects.every((subject) => mayDo(caller, 'writer', subject))) return { isReserving: true };
    throw new ProblemError(
      'forbidden',
      `asking whether ${id} may stop requires the writer role on each service and group that has this id`,
    );
  };
}
