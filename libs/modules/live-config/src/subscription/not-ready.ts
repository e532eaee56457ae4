/** Why a subscriber has no configuration to start with, in words. */
import { CallTimeoutError, type UnreachedServer } from '@corral/client';
import type { SubscriptionFailure } from '../records/types.js';
import { ConfigNotReadyError } from '../values/errors.js';
import { describeScope, type Scope } from '../values/names.js';

/** No release was acceptable. `rejections` begins with the current one. */
export function startRejected(scope: Scope, rejections: readonly SubscriptionFailure[]): ConfigNotReadyError {
  const releasesByError = new Map<string, string[]>();
  for (const rejection of rejections) {
    const releases = releasesByError.get(rejection.error) ?? [];
    releasesByError.set(rejection.error, [...releases, describeReleases(rejection)]);
  }
  const reasons = [...releasesByError].map(([error, releases]) => `${releases.join(', ')}: ${error}`);
  const remedy =
    rejections[0]?.keyMissing === true ? 'Pass a key ring with that key in the option keys' : 'Publish a valid one';
  return new ConfigNotReadyError(
    `no configuration of ${describeScope(scope)} is acceptable: ${reasons.join('; ')}. ${remedy}`,
  );
}

function describeReleases({ release, defaultsRelease }: SubscriptionFailure): string {
  const own = release === 0 ? 'no release yet' : `release ${release}`;
  return defaultsRelease === 0 ? own : `${own}, defaults ${defaultsRelease}`;
}

/** No configuration could be read in time: there is no connection, or what was read is damaged. */
export function startTimedOut(
  scope: Scope,
  timeoutMs: number,
  unreached: readonly UnreachedServer[],
  fault: string | undefined,
): ConfigNotReadyError {
  const { message, cause } = new CallTimeoutError(`subscribe to ${describeScope(scope)}`, timeoutMs, unreached);
  const isConnected = unreached.length === 0;
  return new ConfigNotReadyError(isConnected ? `${message}: ${fault ?? 'the servers did not answer'}` : message, {
    cause,
  });
}
