import { Inject, Injectable } from '@nestjs/common';
import { PLATFORM_CONFIG } from '../../core/core.tokens.js';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { ProblemError } from '../../core/errors/problem.js';
import { OpenStreams } from '../../core/limits/open-streams.js';
import type { Call } from '../../core/operations/call.js';
import { anyGrant, everything, Operation } from '../../core/operations/operation.decorator.js';
import { ANONYMOUS, type Grant, mayDo } from '../../core/security/access.js';
import type { PlatformConfig } from '../../core/settings/load-platform-configuration.js';
import type { Readiness } from './health/health-response.dto.js';

/** The caller and its roles. */
export interface Me {
  readonly name: string;
  readonly isAuthenticated: boolean;
  /** May look at and change znodes and sessions. */
  readonly isAdminOfEverything: boolean;
  readonly grants: readonly Grant[];
}

/** What a platform says of itself and of its caller. */
@Injectable()
export class AdminService {
  constructor(
    private readonly ensemble: Ensemble,
    private readonly streams: OpenStreams,
    @Inject(PLATFORM_CONFIG) private readonly config: PlatformConfig,
  ) {}

  @Operation({ role: 'reader', on: anyGrant })
  me({ caller }: Call): Me {
    const isAdminOfEverything = mayDo(caller, 'admin', everything());
    return { name: caller.name, isAuthenticated: caller !== ANONYMOUS, isAdminOfEverything, grants: caller.grants };
  }

  /** Not an operation: load balancers have no token. @throws ProblemError */
  async readiness(): Promise<Readiness> {
    if (this.streams.isStopping) throw new ProblemError('stopping', 'the platform is stopping');
    // All platforms of a region are cut off together, and a load balancer must not remove them all.
    const servesStale = this.config.region !== undefined && (await this.ensemble.readStale(async () => true));
    if (servesStale === true) return { status: 'ready', ensemble: 'read-only' };
    const { state } = this.ensemble;
    if (!this.ensemble.isConnected) {
      throw new ProblemError('ensemble-away', `the ensemble is not reached: the connection is ${state}`);
    }
    return { status: 'ready', ensemble: state };
  }
}
