import type { Ensemble } from '../ensemble/ensemble.js';
import type { Feed } from './feed.js';

/** Catching up changes no revision if nothing was missed, so a feed has no event for it. */
const CATCH_UP_POLL_MS = 200;

/**
 * Calls the listener when a feed becomes stale, at once if it is, and when it has caught up after the outage. The returned function stops that.
 */
export function followStaleness(
  ensemble: Pick<Ensemble, 'clock' | 'isConnected' | 'onConnection'>,
  feed: Pick<Feed, 'isStale'>,
  listener: (isStale: boolean) => void,
): () => void {
  let wasStale = false;
  let timer: unknown;
  const check = (): void => {
    ensemble.clock.clearTimeout(timer);
    const isStale = !ensemble.isConnected || feed.isStale === true;
    if (isStale && ensemble.isConnected) timer = ensemble.clock.setTimeout(check, CATCH_UP_POLL_MS);
    if (isStale !== wasStale) listener(isStale);
    wasStale = isStale;
  };
  const stop = ensemble.onConnection(check);
  check();
  return () => {
    stop();
    ensemble.clock.clearTimeout(timer);
  };
}
