import { isCurrent } from '@corral/client/internal';
import type { SubscriptionFailure } from '@corral/live-config';
import type { InstanceHealth } from '@corral/registry';
import { Connection, type ConnectionStatus, ExclusiveJobs } from '@corral/sdk/internal';
import { Inject, Injectable } from '@nestjs/common';
import { LiveConfigService } from '../config/live-config.service.js';
import { ServiceRegistrar } from '../registration/service-registrar.js';

/** What the indicator reports. */
export interface CorralHealth {
  /** The client's state: `connected`, `suspended`, … */
  readonly connection: string;
  /** Why the ensemble has permanently refused this process, for example because of wrong credentials. */
  readonly refusal?: string;
  /** The state of the registration. It is absent if this process registers no service. */
  readonly registration?: string;
  /** The result of this instance's health checks. It is absent until there is a result. */
  readonly check?: { readonly health: InstanceHealth; readonly reason?: string };
  /** The jobs that the credentials of this process may not run, each with the reason. */
  readonly refusedJobs?: Readonly<Record<string, string>>;
  /** The state of the configuration. It is absent if the application uses no configuration. */
  readonly config?: {
    readonly release: number;
    readonly isStale: boolean;
    /** The newest release, if this application did not apply it. */
    readonly lastFailure?: SubscriptionFailure;
  };
}

/** A health result in the form that `@nestjs/terminus` 11 and 12 accept. */
export type CorralHealthResult<Key extends string> = Record<
  Key,
  CorralHealth & { readonly status: 'up' | 'down'; readonly isDegraded: boolean }
>;

/**
 * A health indicator for `@nestjs/terminus`. It reports the connection, the registration, the instance's own checks, and whether the
 * configuration is stale.
 *
 * A service that cannot reach its ensemble keeps working with its last known state, so it is `up` with `isDegraded: true`. An orchestrator
 * that restarted it would turn a lost ensemble into a second outage. With `{ strict: true }`, such a service is `down`. A service whose
 * credentials the ensemble has refused is always `down`, because it will never connect. For readiness, see `CorralReadinessIndicator`.
 *
 * A failing check only sets `isDegraded`: the check may probe this very indicator, and could then never pass again.
 *
 * @example
 * ```ts
 * import { CorralHealthIndicator } from '@corral/nest';
 * import { Injectable } from '@nestjs/common';
 * import { HealthCheckService } from '@nestjs/terminus';
 *
 * @Injectable()
 * class Health {
 *   constructor(
 *     private readonly health: HealthCheckService,
 *     private readonly corral: CorralHealthIndicator,
 *   ) {}
 *
 *   check() {
 *     return this.health.check([() => this.corral.check()]);
 *   }
 * }
 * ```
 */
@Injectable()
export class CorralHealthIndicator {
  @Inject(ExclusiveJobs) private readonly jobs!: ExclusiveJobs;

  constructor(
    @Inject(Connection) private readonly connection: ConnectionStatus,
    private readonly config: LiveConfigService,
    private readonly registrar: ServiceRegistrar,
  ) {}

  /** Returns the result for Terminus, as in `HealthCheckService.check([() => corral.check()])`. */
  check<const Key extends string = 'corral'>(
    key: Key = 'corral' as Key,
    { strict = false }: { readonly strict?: boolean } = {},
  ): CorralHealthResult<Key> {
    const health = this.health();
    const isDetached =
      !isCurrent(this.connection.state) ||
      (health.registration !== undefined && health.registration !== 'registered') ||
      health.config?.isStale === true;
    const isDegraded = isDetached || health.check?.health === 'failing' || health.refusedJobs !== undefined;
    const isDown = (isDetached && strict) || health.refusal !== undefined;
    const result = { status: isDown ? 'down' : 'up', isDegraded, ...health };
    return { [key]: result } as CorralHealthResult<Key>;
  }

  /** Returns the details that `check` reports, without `status` and `isDegraded`. */
  health(): CorralHealth {
    const registration = this.registrar.state;
    const { health = 'unknown', healthReason: reason } = this.registrar.registration?.instance ?? {};
    return {
      connection: this.connection.state,
      ...(this.connection.refusal !== undefined && { refusal: this.connection.refusal }),
      ...(registration === 'none' ? {} : { registration }),
      ...(health === 'unknown' ? {} : { check: { health, ...(reason !== undefined && { reason }) } }),
      ...(this.jobs.refusals.size ? { refusedJobs: Object.fromEntries(this.jobs.refusals) } : {}),
      ...(this.config.isUsed ? { config: this.#config() } : {}),
    };
  }

  #config(): CorralHealth['config'] {
    const { release, isStale, lastFailure } = this.config;
    return { release, isStale, ...(lastFailure === undefined ? {} : { lastFailure }) };
  }
}
