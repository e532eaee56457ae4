import { type HostsApi, ProblemError, type StopAnswer } from '@corral/api';
import {
  Evacuations,
  guardedMayStop,
  hostOperations,
  HOSTS,
  type MayStopOptions,
  type StopGuard,
} from '@corral/api/internal';
import { Registry } from '@corral/registry';
import { Injectable } from '@nestjs/common';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { ApiService, type Served } from '../../core/operations/api.service.js';
import { type Caller, mayDo } from '../../core/security/access.js';

/** Evacuations of hosts, and approvals of stops. */
@Injectable()
export class HostsService extends ApiService<HostsApi> {
  protected readonly operations: Served<HostsApi>;

  constructor(
    ensemble: Ensemble,
    private readonly registry: Registry,
    evacuations: Evacuations,
  ) {
    super(HOSTS, ensemble);
    this.operations = {
      ...hostOperations(ensemble.client, registry, evacuations),
      mayStop: ({ id, reserveMs }, { call, signal }) => this.mayStop(call.caller, id, { reserveMs, signal }),
    };
  }

  /** Every route that approves a stop calls this method, so that none reveals or reserves the instances of another team. */
  mayStop(caller: Caller, id: string, options: MayStopOptions): Promise<StopAnswer> {
    return guardedMayStop(this.ensemble.client, id, { ...options, registry: this.registry }, stopGuard(caller, id));
  }
}

/** A team may ask about the ids of its own services and groups. An id that nothing has may stop, and nothing is reserved for it. */
function stopGuard(caller: Caller, id: string): StopGuard {
  return (roles) => {
    if (roles.length === 0) return false;
    const subjects = roles.map(({ kind, name }) =>
      kind === 'service' ? { kind, service: name } : { kind, group: name },
    );
    if (subjects.every((subject) => mayDo(caller, 'writer', subject))) return true;
    throw new ProblemError(
      'forbidden',
      `asking whether ${id} may stop requires the writer role on each service and group that has this id`,
    );
  };
}
