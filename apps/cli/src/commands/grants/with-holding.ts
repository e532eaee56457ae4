import { hostOf } from '../../host/system-host.js';
import type { PlatformOptions } from '../../platform/platform-options.js';
import { withEither } from '../../platform/with-either.js';
import { ensembleHolding, type HeldKind, type HoldingPort } from './holding-port.js';
import { platformHolding } from './platform-holding.js';

/** Runs with the locks, elections or semaphores of the ensemble or of a platform. */
export function withHolding<T>(
  options: PlatformOptions,
  kind: HeldKind,
  run: (holding: HoldingPort) => Promise<T>,
): Promise<T> {
  return withEither(options, {
    ensemble: (client) => run(ensembleHolding(client, kind)),
    platform: (platform) => run(platformHolding(platform, hostOf(options).clock, kind)),
  });
}
