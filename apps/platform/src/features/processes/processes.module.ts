import type { LeaseView } from '@corral/api';
import { PROCESSES, type ProcessOperations, type RoleRenewal } from '@corral/api/internal';
import { unlessAborted } from '@corral/client/internal';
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

/** Serves the combined heartbeat of a process. Each instance and subscriber in it is passed to its own operation, which authorizes it. */
@Injectable()
export class ProcessesService extends ApiService<ProcessOperations> {
  protected readonly operations: Served<ProcessOperations> = {
    heartbeat: async ({ instances = [], subscribers = [] }, { call }) => {
      const late = new AbortController();
      const cancel = this.ensemble.clock.after(ROLE_MS_MAX, () => late.abort('late'));
      const renewal = (renewing: Promise<LeaseView | void>): Promise<RoleRenewal> =>
        unlessAborted(renewing, late.signal).then(
          (view) => ({ isRenewed: true, ...(view !== undefined && { view }) }),
          () => ({ isRenewed: false }),
        );
      const renewals = await Promise.all([
        ...instances.map((each) => renewal(this.leases.run(call, 'heartbeat', each))),
        ...subscribers.map((each) => renewal(this.subscriptions.run(call, 'heartbeat', each))),
      ]);
      cancel();
      return { instances: renewals.slice(0, instances.length), subscribers: renewals.slice(instances.length) };
    },
  };

  constructor(
    ensemble: Ensemble,
    private readonly leases: InstanceLeases,
    private readonly subscriptions: SubscriptionsService,
  ) {
    super(PROCESSES, ensemble);
  }
}

@Module({
  imports: [ConfigModule, RegistryModule],
  controllers: apiControllers(PROCESSES, ProcessesService),
  providers: [ProcessesService],
})
export class ProcessesModule {}
