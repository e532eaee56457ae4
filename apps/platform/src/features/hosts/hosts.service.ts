import type { HostsApi } from '@corral/api';
import { Evacuations, hostOperations, HOSTS } from '@corral/api/internal';
import { Injectable } from '@nestjs/common';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { ApiService, type Served } from '../../core/operations/api.service.js';
import { everything } from '../../core/operations/operation.decorator.js';

/** A host may run the processes of any team, so its evacuation requires the role on everything. */
@Injectable()
export class HostsService extends ApiService<HostsApi> {
  protected readonly operations: Served<HostsApi>;

  constructor(ensemble: Ensemble, evacuations: Evacuations) {
    super(HOSTS, ensemble, { field: 'host', of: everything });
    this.operations = hostOperations(evacuations);
  }
}
