import {
  BackgroundWork,
  candidacy,
  Connection,
  Coordination,
  type CorralOptions,
  CorralProcess,
  type Duty,
  type DutyContext,
  election,
  fullNameOf,
  type ServedGroup,
  servedGroup,
} from '@corral/sdk/internal';
import type { ShardWorker } from '@corral/sharding';
import { type BeforeApplicationShutdown, Inject, Injectable, type OnApplicationBootstrap } from '@nestjs/common';
import { DiscoveryService } from '@nestjs/core';
import { OPTIONS_IN_FORCE } from '../corral-options.js';
import { activeMethods } from '../failover/run-while-active.decorator.js';
import { leaderMethods } from '../jobs/leader.decorator.js';
import { ProcessHealth } from '../lifecycle/process-health.js';
import { StartGuard } from '../lifecycle/start-guard.js';
import { log } from '../nest-logging.js';
import { ServiceRegistrar } from '../registration/service-registrar.js';
import { shardMethods } from './serve-shards.decorator.js';

/** Runs the methods with `@Leader`, `@RunWhileActive` and `@ServeShards`, from the start of the application until it shuts down. */
@Injectable()
class MethodRunner implements OnApplicationBootstrap, BeforeApplicationShutdown {
  protected served: readonly ServedGroup[] = [];
  #work: BackgroundWork | undefined;
  @Inject(CorralProcess) private readonly identity!: CorralProcess;
  @Inject(ProcessHealth) private readonly state!: ProcessHealth;
  @Inject(Connection) private readonly connection!: Connection;

  constructor(
    private readonly discovery: DiscoveryService,
    @Inject(Coordination) private readonly coordination: Coordination,
    @Inject(ServiceRegistrar) private readonly registrar: ServiceRegistrar,
    @Inject(OPTIONS_IN_FORCE) private readonly options: CorralOptions,
    @Inject(StartGuard) private readonly guard: StartGuard,
  ) {}

  /** @throws InvalidOptionError; ConfigUsageError if two methods are for the same group */
  onApplicationBootstrap(): void {
    const { coordination, discovery, registrar, state } = this;
    const { clock } = this.connection;
    const { host, incarnation, name } = this.identity;
    const role = { id: registrar.instanceId ?? name, incarnation, host };
    const context = { coordination, state, clock, uses: this.options, registrar, processName: name, role, log };
    this.#work = new BackgroundWork(context);
    try {
      this.served = shardMethods
        .onePerGroup(discovery)
        .map(({ call, mark }) => servedGroup(context, mark.group, call, mark.options));
      const duties = [
        ...elections(discovery, context),
        ...activeMethods
          .onePerGroup(discovery)
          .map(({ call, mark }) => candidacy(context, mark.group, call, mark.options)),
        ...this.served,
      ];
      for (const duty of duties) this.#work.begin(duty);
    } catch (error) {
      this.guard.fail();
      throw error;
    }
  }

  /** Hands all work over, so that other instances continue it at once. Only the first call waits, so that no hook outlasts the time limit. */
  async beforeApplicationShutdown(): Promise<void> {
    await this.#work?.stop();
  }
}

/** The methods with the same name share one election. @throws ConfigUsageError */
function elections(discovery: DiscoveryService, context: DutyContext): Duty[] {
  const methods = leaderMethods.in(discovery).map(({ call, mark }) => ({ call, name: fullNameOf(mark, context.uses) }));
  return [...new Set(methods.map(({ name }) => name))].map((name) =>
    election(context, name, (leadership) =>
      Promise.all(methods.filter((method) => method.name === name).map(async ({ call }) => call(leadership))),
    ),
  );
}

/** Gives access to the workers behind the methods with `@ServeShards`. */
@Injectable()
export class ShardWorkers extends MethodRunner {
  /** The worker of a group, to report loads and capacities: `workers.of('indexer')?.update({ shardLoads })`. */
  of(group: string): ShardWorker | undefined {
    return this.served.find((each) => each.group === group)?.worker;
  }
}
