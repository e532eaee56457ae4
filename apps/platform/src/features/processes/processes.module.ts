import type { LeaseView } from '@corral/api';
import { PROCESSES, type ProcessOperations, type ProcessHeartbeatReport, type RoleRenewal } from '@corral/api/internal';
import { Injectable, Module } from '@nestjs/common';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { ApiService, type Served } from '../../core/operations/api.service.js';
import { apiControllers } from '../../transport/api-controller.js';
import { ConfigModule } from '../config/config.module.js';
import { SubscriptionsService } from '../config/subscriptions/subscriptions.service.js';
import { InstanceLeases } from '../registry/instance-leases.js';
import { RegistryModule } from '../registry/registry.module.js';

/**
 * The time limit for each role of a process. A role that has to wait for the ensemble must not delay the answer for the others, which is
 * often known from memory.
 */
const ROLE_MS_MAX = 1000;
const NOT_RENEWED: RoleRenewal = { isRenewed: false };

const renewed = (view: unknown): RoleRenewal =>
  view === undefined ? { isRenewed: true } : { isRenewed: true, view: view as LeaseView };
const isSettled = (renewal: RoleRenewal | Promise<RoleRenewal>): renewal is RoleRenewal =>
  !(renewal instanceof Promise);

/** Serves the combined heartbeat of a process. Each instance and subscriber in it is passed to its own operation, which authorizes it. */
@Injectable()
export class ProcessesService extends ApiService<ProcessOperations> {
  protected readonly operations: Served<ProcessOperations> = {
    heartbeat: ({ instances = [], subscribers = [] }, { call }) => {
      const renewals = [
        ...instances.map((each) => this.#renew(() => this.leases.start(call, 'heartbeat', each))),
        ...subscribers.map((each) => this.#renew(() => this.subscriptions.start(call, 'heartbeat', each))),
      ];
      const report = (all: RoleRenewal[]): ProcessHeartbeatReport => ({
        instances: all.slice(0, instances.length),
        subscribers: all.slice(instances.length),
      });
      return renewals.every(isSettled)
        ? report(renewals)
        : Promise.all(renewals.map(async (each) => each)).then(report);
    },
  };

  constructor(
    ensemble: Ensemble,
    private readonly leases: InstanceLeases,
    private readonly subscriptions: SubscriptionsService,
  ) {
    super(PROCESSES, ensemble);
  }

  /** Nearly all roles are renewed from memory, and then cost neither a promise nor a timer. */
  #renew(start: () => unknown): RoleRenewal | Promise<RoleRenewal> {
    try {
      const answer = start();
      return answer instanceof Promise
        ? this.ensemble.within(answer, ROLE_MS_MAX).then(renewed, () => NOT_RENEWED)
        : renewed(answer);
    } catch {
      return NOT_RENEWED;
    }
  }
}

@Module({
  imports: [ConfigModule, RegistryModule],
  controllers: apiControllers(PROCESSES, ProcessesService),
  providers: [ProcessesService],
})
export class ProcessesModule {}
