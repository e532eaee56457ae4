/**
 * Tells a platform that is too old from a request that is wrong. Without this check, a user would see only that some route or field
 * does not exist. A platform names its version in a header of its streams and problem documents, so the check needs no request.
 */
import type { IncomingMessage } from 'node:http';
import { PlatformTooOldError } from './errors.js';

/** The oldest release whose platforms this client works with. */
const VERSION_MIN = '0.7.0';

/** Returns the platform's version. An answer without the header may be a proxy's, so it passes. @throws PlatformTooOldError */
export function checkVersion(url: string, response: IncomingMessage): string | undefined {
  const version = response.headers['x-corral-version'];
  if (typeof version !== 'string') return undefined;
  if (version.localeCompare(VERSION_MIN, 'en', { numeric: true }) >= 0) return version;
  response.destroy();
  throw new PlatformTooOldError(url, version, VERSION_MIN);
}
