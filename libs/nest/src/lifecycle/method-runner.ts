import type { Client } from '@corral/client';
import { type BeforeApplicationShutdown, Inject, Injectable, type OnApplicationBootstrap } from '@nestjs/common';
import { DiscoveryService } from '@nestjs/core';
import { type CorralOptions, OPTIONS_IN_FORCE } from '../corral-options.js';
import { DirectCoordination } from '../direct/direct-coordination.js';
import { candidates } from '../failover/candidates.js';
import { elections } from '../jobs/elections.js';
import { Coordination } from '../ports/coordination.js';
import { ServiceRegistrar } from '../registration/service-registrar.js';
import { type ServedGroup, servedGroups } from '../sharding/served-groups.js';
import { BackgroundWork } from './background-work.js';
import { CorralProcess, processOf } from './corral-process.js';
import { StartGuard } from './start-guard.js';

/** Runs the methods with `@Leader`, `@RunWhileActive` and `@ServeShards`, from the start of the application until it shuts down. */
@Injectable()
export class MethodRunner implements OnApplicationBootstrap, BeforeApplicationShutdown {
  protected served: readonly ServedGroup[] = [];
  readonly #work = new BackgroundWork();
  /** The identity is absent if Nest did not create this runner. */
  @Inject(CorralProcess) private readonly identity?: CorralProcess;

  constructor(
    private readonly discovery: DiscoveryService,
    @Inject(Coordination) private readonly connection: Client | Coordination,
    @Inject(ServiceRegistrar) private readonly registrar: ServiceRegistrar,
    @Inject(OPTIONS_IN_FORCE) private readonly options: CorralOptions,
    @Inject(StartGuard) private readonly guard?: StartGuard,
  ) {}

  /** @throws InvalidOptionError; ConfigUsageError if two methods are for the same group */
  onApplicationBootstrap(): void {
    const { connection, discovery, registrar } = this;
    // Programs of release 263d0b71 that create the runner themselves pass a client.
    const coordination = 'inTurn' in connection ? connection : new DirectCoordination(connection);
    const { host, incarnation, name } = this.identity ?? processOf(this.options);
    // The worker takes the id of the instance, because clients look up the owner of a shard among the instances by id.
    const role = { id: registrar.instanceId ?? name, incarnation, host };
    try {
      this.served = servedGroups(discovery, coordination, this.options, role);
      const duties = [
        ...elections(discovery, coordination, this.options, name),
        ...candidates(discovery, coordination, registrar, role),
        ...this.served,
      ];
      for (const duty of duties) this.#work.begin(duty);
    } catch (error) {
      this.guard?.fail();
      throw error;
    }
  }

  /** Hands all work over, so that other instances continue it at once. The method is idempotent. */
  beforeApplicationShutdown(): Promise<void> {
    return this.#work.stop();
  }
}
