import type { TrafficSource } from '@corral/api/internal';
import type { Reach } from '@corral/recipes/internal';
import type { InstancePool, InstanceSpec, PoolOptions, Registration } from '@corral/registry';

/** Registers this instance, and finds those of other services. */
export abstract class Discovery {
  /** Says which instances the pools of this process may use. */
  abstract readonly reach: Reach;
  /** Waits while Corral is unreachable. The instance then stays registered across outages, until it leaves. */
  abstract register(
    spec: InstanceSpec,
    call: { readonly signal: AbortSignal; readonly traffic?: TrafficSource },
  ): Promise<Registration>;
  /** The pool confirms drains in the name of this process. */
  abstract pool(service: string, options: PoolOptions): InstancePool;
}
