import { Reach } from '@corral/recipes/internal';
import type { CallerIdentity, InstancePool, PoolOptions, RegistryOptions } from '@corral/registry';
import {
  checkCaller,
  checkLocalCopy,
  checkPoolOptions,
  checkServiceName,
  InstanceCopies,
  PoolCaller,
  SharedPools,
  ViewPool,
} from '@corral/registry/internal';
import { CallerProgress } from '../../contract/registry/caller-progress.js';
import type { RoleContext } from './retries.js';
import { WatchedInstances, type WatchedInstancesParts } from './watched-instances.js';

/** Opens the instance pools of the registry library, with instances that come from a platform. */
export class RemotePools {
  readonly reach: Reach;
  readonly #context: RoleContext;
  readonly #identity: CallerIdentity;
  readonly #region: string | undefined;
  readonly #localCopy: WatchedInstancesParts['localCopy'];
  readonly #shared = new SharedPools();

  /** @throws InvalidInstanceError */
  constructor(context: RoleContext, { caller, localCopy, region }: RegistryOptions) {
    this.#context = context;
    this.reach = new Reach(context.connection.clock);
    this.#identity = checkCaller(caller);
    this.#region = region;
    if (localCopy === undefined) return;
    const { afterMs, directory } = checkLocalCopy(localCopy);
    const copies = new InstanceCopies(directory, { logger: context.logger, timers: context.connection.clock });
    this.#localCopy = { copies, afterMs };
  }

  /** @throws InvalidInstanceError */
  open(service: string, options: PoolOptions): InstancePool {
    const { closed, connection } = this.#context;
    const checked = checkPoolOptions(options);
    return this.#shared.open(JSON.stringify([checkServiceName(service), checked]), () => {
      const { confirmsDrains: confirms = true, filter, portName } = checked;
      const caller = new PoolCaller(connection.clock, confirms);
      const progress = new CallerProgress('stream', this.#identity);
      progress.pool = { filter, portName };
      progress.set({ released: [], confirms });
      const source = new WatchedInstances(this.#context, service, { caller, progress, localCopy: this.#localCopy });
      const parts = {
        timers: connection.clock,
        random: connection.random,
        closed,
        region: this.#region,
        reach: this.reach,
      };
      return new ViewPool(source, checked, parts, caller);
    });
  }

  /** Resolves when the local copies are on disk. */
  async flush(): Promise<void> {
    await this.#localCopy?.copies.close();
  }
}
