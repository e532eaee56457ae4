import type { RunHost } from '@corral/run';
import type { ClientOptions } from '@corral/client';
import type { PlatformClientOptions } from '@corral/platform-client';
import type * as probes from '@corral/probes';
import type { StartGuard } from '../grants/guard-message.js';

export type Probes = Pick<typeof probes, 'commandProbe' | 'grpcProbe' | 'httpProbe' | 'tcpProbe'>;

/** What commands that wait or keep running take from their machine: the operating system's parts, or a simulator's. */
export interface CommandHost extends RunHost {
  /** Writes to standard error. */
  readonly writeError: (text: string) => void;
  readonly probes: Probes;
  readonly startGuard: StartGuard;
  /** Replace TCP, for the ensemble and for platforms. */
  readonly transport?: ClientOptions['transport'];
  readonly createConnection?: PlatformClientOptions['createConnection'];
}
