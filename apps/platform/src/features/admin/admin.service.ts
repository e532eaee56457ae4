import { ProblemError } from '@corral/api';
import { anyGrant, everything, type Feature, type Nothing, type Operation } from '@corral/api/internal';
import { ANONYMOUS, mayDo } from '@corral/serving';
import { Inject, Injectable } from '@nestjs/common';
import { PLATFORM_CONFIG } from '../../core/core.tokens.js';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { InitialLoad } from '../../core/initial-load.js';
import { OpenStreams } from '../../core/limits/open-streams.js';
import { ApiService, type Served } from '../../core/operations/api.service.js';
import type { PlatformConfig } from '../../core/settings/load-platform-configuration.js';
import { EnsembleAccess } from './ensemble-access.js';
import type { Me, Readiness } from './responses.js';

/**
 * A platform with a region stays ready for this long without a connection. The time covers an election, and the delay until a member that
 * is cut off becomes read-only.
 */
const READY_GRACE_MS = 30_000;

export interface CallerOperations {
  /** Returns the caller's identity and roles, so that a program can offer only what its user may do. */
  readonly me: Operation<Nothing, Me>;
}

export const CALLER: Feature<CallerOperations> = {
  name: 'caller',
  tag: 'operation',
  operations: {
    me: {
      id: 'getCaller',
      summary: "Get the caller's identity and roles",
      http: 'GET /v1/me',
      role: 'reader',
      on: anyGrant,
    },
  },
};

/** Reports the platform's readiness, and tells a caller its own identity. */
@Injectable()
export class AdminService extends ApiService<CallerOperations> {
  protected readonly operations: Served<CallerOperations> = {
    me: (_request, { call: { caller } }) => {
      const isAdminOfEverything = mayDo(caller, 'admin', everything());
      return { name: caller.name, isAuthenticated: caller !== ANONYMOUS, isAdminOfEverything, grants: caller.grants };
    },
  };

  /** When a member was last known to answer. */
  #answeredAtMs = -Infinity;

  constructor(
    ensemble: Ensemble,
    private readonly access: EnsembleAccess,
    private readonly streams: OpenStreams,
    private readonly load: InitialLoad,
    @Inject(PLATFORM_CONFIG) private readonly config: PlatformConfig,
  ) {
    super(CALLER, ensemble);
    ensemble.onConnection(() => (this.#answeredAtMs = this.ensemble.clock.nowMs()));
  }

  /** Checks that the platform is ready. It is not a declared operation, because load balancers have no token. @throws ProblemError */
  async readiness(): Promise<Readiness> {
    if (this.streams.isStopping) throw new ProblemError('stopping', 'the platform is stopping');
    const access = await this.access.check();
    if (access === 'denied') {
      const detail = `the ensemble denies this platform access to ${this.config.configRoot}; correct platform.auth.credentialFile`;
      throw new ProblemError('ensemble-refused', detail);
    }
    if (access === 'unknown' && this.ensemble.isConnected) {
      throw new ProblemError('ensemble-away', 'the ensemble has not answered a read yet');
    }
    if (this.load.isRunning && this.ensemble.isConnected) {
      throw new ProblemError('ensemble-away', 'the platform is still loading the fleet from the ensemble');
    }
    // All platforms of a region are cut off together, and a load balancer must not remove them all.
    const hasRegion = this.config.region !== undefined;
    if (hasRegion && (await this.ensemble.readStale(async () => true)) === true) {
      this.#answeredAtMs = this.ensemble.clock.nowMs();
      return { status: 'ready', ensemble: 'read-only' };
    }
    const { state } = this.ensemble;
    const isInGrace = hasRegion && this.ensemble.clock.nowMs() - this.#answeredAtMs < READY_GRACE_MS;
    if (!this.ensemble.isConnected && !isInGrace) {
      // Anyone may ask, so the answer names no address.
      const remedy = 'check platform.connect and the members; the log names each failed attempt';
      throw new ProblemError('ensemble-away', `the ensemble is not reached: the connection is ${state}; ${remedy}`);
    }
    return { status: 'ready', ensemble: state };
  }
}
