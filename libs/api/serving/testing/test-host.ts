import type { Client } from '@corral/client';
import { PlatformMembership } from '@corral/presence';
import { silentLogger } from '@corral/primitives';
import { SessionlessSubscribers, type SessionlessSubscribersOptions } from '@corral/serving';

/** Returns the part of a platform that hosts subscribers. */
export function testHost(
  client: Client,
  options: Pick<SessionlessSubscribersOptions, 'clock'> = {},
): SessionlessSubscribers {
  const membership = new PlatformMembership(
    client,
    { platforms: '/platforms' },
    client.lifetime.host.newId(),
    silentLogger,
  );
  return new SessionlessSubscribers(client, { ...options, membership });
}
