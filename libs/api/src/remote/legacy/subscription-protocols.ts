import { isProblem } from '../../contract/problem.js';

/** Platforms of release 0.2.0 take no heartbeats, and those of 0.1.0 have only the watch. */
export type Protocol = 'heartbeats' | 'events' | 'watch';

/** Returns the protocol to fall back to, if the error shows that the platform is of an earlier release. */
export function earlierProtocol(protocol: Protocol, error: unknown): Protocol | undefined {
  if (protocol !== 'watch' && isProblem(error, 'not-found')) return 'watch';
  return protocol === 'heartbeats' && isProblem(error, 'invalid-input') ? 'events' : undefined;
}
