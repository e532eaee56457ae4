import type { HostedConnection } from '@corral/serving';
import type { Ensemble } from '../../../core/ensemble/ensemble.js';
import type { FeedTarget } from './config-feeds.js';

/** A subscriber waits so long for the ensemble, as through an election, before it is served without a record. */
const WAIT_MS = 1_500;

/**
 * Registers a subscriber. During an outage it is served unregistered instead, and its registration counts as lost when the ensemble is back:
 * then its stream ends or its poll is answered, and it subscribes again.
 */
export async function registerUnlessOutage(
  ensemble: Ensemble,
  target: FeedTarget,
  register: () => Promise<HostedConnection>,
): Promise<HostedConnection> {
  if (!ensemble.isConnected) await ensemble.connected(WAIT_MS)?.catch(() => undefined);
  if (!ensemble.isConnected) return unregistered(ensemble, target);
  const registering = register();
  try {
    return await ensemble.within(registering);
  } catch (error) {
    registering.then((late) => late.end()).catch(() => undefined);
    if (ensemble.isConnected) throw error;
    return unregistered(ensemble, target);
  }
}

function unregistered(ensemble: Ensemble, { instanceId, labels, profiles }: FeedTarget): HostedConnection {
  const lost = new AbortController();
  return {
    known: { instanceId: instanceId!, labels, profiles, release: 0, defaultsRelease: 0 },
    lost: lost.signal,
    onRollCall: (listener) => (lost.signal.aborted ? listener() : lost.signal.addEventListener('abort', listener)),
    end: ensemble.onConnection(() => lost.abort()),
  };
}
