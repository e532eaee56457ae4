import type { ClientOptions } from '@corral/client';
import type { CorralUses, PlatformOptions, SharedApi, SharedClient } from './corral-options.js';
import type { HttpOptions } from './http/http-options.js';

/** How to reach Corral. Every option has a default, and the connection's options come from the environment. */
export interface ConnectOptions
  extends
    PlatformOptions,
    Partial<Pick<ClientOptions, 'connect' | 'logger'> & SharedApi & SharedClient>,
    Pick<CorralUses, 'leaseMs' | 'processName' | 'roles' | 'shutdownStreamTimeoutMs' | 'shutdownTimeoutMs'> {
  /** How `fetch` chooses instances. `services` is needed only for names that have a dot, or capitals that a `URL` would drop. */
  readonly http?: Partial<HttpOptions> | undefined;
  /** A directory for the last known configuration and instances, from which the service can start while Corral is unreachable. */
  readonly localCopy?: string | undefined;
}
