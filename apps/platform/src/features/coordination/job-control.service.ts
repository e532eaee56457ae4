import { JOB_CONTROL, type JobControlOperations, jobControlOperations, Journal } from '@corral/api/internal';
import { Injectable } from '@nestjs/common';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { ApiService, type Served } from '../../core/operations/api.service.js';

/** Runs, pauses and stops jobs for operators. */
@Injectable()
export class JobControlService extends ApiService<JobControlOperations> {
  protected readonly operations: Served<JobControlOperations>;

  constructor(ensemble: Ensemble, journal: Journal) {
    super(JOB_CONTROL, ensemble);
    this.operations = jobControlOperations({ client: ensemble.client, journal });
  }
}
