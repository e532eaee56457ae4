import type { ReadinessOptions } from '@corral/sdk';
import { Connection, notReadyReason, ServerActivity } from '@corral/sdk/internal';
import { Injectable } from '@nestjs/common';
import { ServiceRegistrar } from '../registration/service-registrar.js';

/** A readiness result in the form that `@nestjs/terminus` 11 and 12 accept. `reason` says why the instance gets no calls. */
export type CorralReadinessResult<Key extends string> = Record<
  Key,
  { readonly status: 'up' | 'down'; readonly reason?: string }
>;

/**
 * A readiness indicator for `@nestjs/terminus`. It is `down` while Corral sends this instance no calls: before it is registered and its check
 * has passed, while it is drained or fails its check, and when the ensemble has refused its credentials. A rolling update that waits for it
 * stops an old instance only when the new one gets calls. An outage of Corral leaves the last verdict in force. A start during an outage is
 * `down`, or with `requireRegistration: false` it is `up` after three seconds.
 *
 * Do not use it for liveness, because a restart would end an operator's drain.
 *
 * @example
 * ```ts
 * import { CorralReadinessIndicator } from '@corral/nest';
 * import { Controller, Get } from '@nestjs/common';
 * import { HealthCheckService } from '@nestjs/terminus';
 *
 * @Controller()
 * class Probes {
 *   constructor(
 *     private readonly health: HealthCheckService,
 *     private readonly corral: CorralReadinessIndicator,
 *   ) {}
 *
 *   @Get('ready')
 *   ready() {
 *     return this.health.check([() => this.corral.check()]);
 *   }
 * }
 * ```
 */
@Injectable()
export class CorralReadinessIndicator {
  constructor(
    private readonly connection: Connection,
    private readonly registrar: ServiceRegistrar,
    private readonly activity: ServerActivity,
  ) {}

  /** Returns the result for Terminus, as in `HealthCheckService.check([() => corral.check()])`. */
  check<const Key extends string = 'corral'>(
    key: Key = 'corral' as Key,
    { requireRegistration = true }: ReadinessOptions = {},
  ): CorralReadinessResult<Key> {
    const { activity, connection, registrar } = this;
    const reason = notReadyReason({ activity, connection, registrar }, requireRegistration);
    const result = reason === undefined ? { status: 'up' } : { status: 'down', reason };
    return { [key]: result } as CorralReadinessResult<Key>;
  }
}
