import { decodeText } from '@corral/primitives';
import { readFileSync, statSync } from 'node:fs';
import { InvalidPlatformOptionError } from './errors.js';
import { checkToken, isToken } from './options.js';

/** How long a file that may be half-written must stay unchanged. */
const SETTLE_MS = 1000;

/**
 * A function that returns the current token of a file, for the option `token`. It keeps the last good token while the file is missing,
 * empty or half-written. A call costs one `stat`, which follows symbolic links, such as those that Kubernetes swaps.
 *
 * ```ts
 * const platform = new PlatformClient({ urls, token: tokenFromFile('/var/run/secrets/corral/token') });
 * ```
 * @throws InvalidPlatformOptionError if the file has no token at first
 */
export function tokenFromFile(path: string): () => string {
  let token: string;
  try {
    token = readText(path).trim();
  } catch {
    // The path is left out, in case it is the token.
    throw new InvalidPlatformOptionError('tokenFile', 'must be a readable file in UTF-8 with the token');
  }
  checkToken(token);
  let readVersion: string | undefined;
  return () => {
    try {
      const stats = statSync(path);
      const version = `${stats.ino} ${stats.size} ${stats.mtimeMs} ${stats.ctimeMs}`;
      // A pipe can be read only once.
      if (version === readVersion || !stats.isFile()) return token;
      const text = readText(path);
      const found = text.trim();
      // Timestamps are coarse, so a recent file can change again without a new version.
      const isSettled = Math.abs(Date.now() - stats.mtimeMs) >= SETTLE_MS;
      if (isSettled) readVersion = version;
      if (isToken(found) && (isSettled || text.endsWith('\n') || found.length >= token.length)) token = found;
    } catch {
      // The file is being replaced.
    }
    return token;
  };
}

const readText = (path: string): string => decodeText(readFileSync(path), path);
