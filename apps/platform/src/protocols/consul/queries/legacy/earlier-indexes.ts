import type { HostClock } from '@corral/client/internal';
import type { Registry } from '@corral/registry';

const PAUSE_MS = 1000;

/**
 * Platforms of release 0.2.0 give the same result another hash. A client that alternates between such a platform and this one would
 * get a higher index from each at once, and would poll without a pause. So this platform waits before it outbids an index that it does
 * not recognize, for as long as one of them is running.
 */
export async function paceBesideEarlierPlatforms({ membership }: Registry, clock: HostClock): Promise<void> {
  if (membership.earlier.length > 0) await clock.sleep(PAUSE_MS);
}
