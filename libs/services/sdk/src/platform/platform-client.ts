import { InvalidOptionError } from '@corral/client';
import {
  InvalidPlatformOptionError,
  PlatformClient,
  type PlatformClientOptions,
  tokenFromFile,
} from '@corral/platform-client';
import { decodeText, messageOf } from '@corral/primitives';
import { readFileSync } from 'node:fs';
import type { Credentials } from '../connection/credentials.js';
import type { Platforms } from '../connection/resolve-connection.js';

/** The files of TLS are read again after this time, so that a rotated certificate needs no restart. */
const REREAD_MS = 10_000;

/** Each option may also have come from its variable, so errors name both. */
const SOURCES: Readonly<Record<string, string>> = {
  urls: 'url or CORRAL_URL',
  token: 'token or CORRAL_TOKEN',
  tokenFile: 'tokenFile or CORRAL_TOKEN_FILE',
};

/** @throws InvalidOptionError, also if a file cannot be read */
export function platformClientOf({ caFile, certFile, token, tokenFile, url }: Platforms): PlatformClient {
  const tls = tlsFromFiles({ caFile, certFile });
  try {
    return new PlatformClient({
      urls: url,
      startsAtRandom: true,
      token: tokenFile === undefined ? token : tokenFromFile(tokenFile),
      tls,
      // A service must be able to start from a platform's last known state while the ensemble is unreachable.
      acceptStale: true,
    });
  } catch (error) {
    if (!(error instanceof InvalidPlatformOptionError)) throw error;
    throw new InvalidOptionError(SOURCES[error.option] ?? error.option, error.reason, { cause: error });
  }
}

/** Returns the option `tls` of a client that follows changes of the files. @throws InvalidOptionError if a file cannot be read */
export function tlsFromFiles({ caFile, certFile }: Credentials): PlatformClientOptions['tls'] {
  const ca = followFile('caFile or CORRAL_CA_FILE', caFile || undefined);
  const own = followFile('certFile or CORRAL_CERT_FILE', certFile || undefined);
  return () => ({ ca: ca(), cert: own(), key: own() });
}

/** Returns a function that gives the current text of the file, or the previous text while the file is being replaced. */
function followFile(option: string, file: string | undefined): () => string | undefined {
  if (file === undefined) return () => undefined;
  let text: string;
  try {
    text = decodeText(readFileSync(file), file);
  } catch (cause) {
    throw new InvalidOptionError(option, messageOf(cause), { cause });
  }
  let readAtMs = performance.now();
  return () => {
    if (performance.now() - readAtMs < REREAD_MS) return text;
    readAtMs = performance.now();
    try {
      text = decodeText(readFileSync(file), file) || text;
    } catch {
      // The last text stays in use.
    }
    return text;
  };
}
