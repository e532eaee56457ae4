import { isProblem } from '../../contract/problem.js';

/** Platforms of release 263d0b71 take no heartbeats, and those of 14f5a8b7 have only the watch. */
export type Protocol = 'heartbeats' | 'events' | 'watch';

/** Returns the protocol to fall back to, if the error shows that the platform is of an earlier release. */
export function earlierProtocol(protocol: Protocol, error: unknown): Protocol | undefined {
  if (protocol !== 'watch' && isProblem(error, 'not-found')) return 'watch';
  return protocol === 'heartbeats' && isProblem(error, 'invalid-input') ? 'events' : undefined;
}
