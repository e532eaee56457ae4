import { COORDINATION, type CoordinationOperations, coordinationOperations } from '@corral/api/internal';
import { Injectable } from '@nestjs/common';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { ApiService, type Served } from '../../core/operations/api.service.js';

/** The operations on locks, semaphores and elections that need no lease. */
@Injectable()
export class CoordinationService extends ApiService<CoordinationOperations> {
  protected readonly operations: Served<CoordinationOperations>;

  constructor(ensemble: Ensemble) {
    super(COORDINATION, ensemble);
    this.operations = coordinationOperations(ensemble.client);
  }
}
