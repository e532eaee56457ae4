import type { ConnectionState } from '@corral/client';

/** The process answers. */
export interface Liveness {
  readonly status: 'live';
}

/** The platform can do its work. */
export interface Readiness {
  readonly status: 'ready';
  readonly ensemble: ConnectionState;
}
