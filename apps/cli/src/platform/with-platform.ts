import {
  InvalidPlatformOptionError,
  PlatformClient,
  PlatformError,
  PlatformProblemError,
  PlatformUnreachableError,
  tokenFromFile,
} from '@corral/platform-client';
import { CommandFailedError, UsageError } from '../command.js';
import { tlsOf } from '../ensemble/connect-options.js';
import { hostOf } from '../host/system-host.js';
import type { PlatformOptions } from './platform-options.js';

const OPTION_NAMES: Readonly<Record<string, string>> = {
  urls: '--url or CORRAL_URL',
  token: 'the token of --token-file or CORRAL_TOKEN',
};

/** Runs with a client of the platforms, and closes it. Its errors become a `CommandFailedError` or a `UsageError`. */
export async function withPlatform<T>(
  urls: readonly string[],
  options: PlatformOptions,
  run: (platform: PlatformClient) => Promise<T>,
): Promise<T> {
  const token = tokenOf(options);
  const { ca, cert, key } = tlsOf(options) ?? {};
  const { clock: timers, createConnection, random } = hostOf(options);
  let platform: PlatformClient | undefined;
  try {
    platform = new PlatformClient({
      urls,
      token,
      tls: { ca, cert, key },
      acceptStale: options.readOnly,
      createConnection,
      random,
      timers,
    });
    return await run(platform);
  } catch (error) {
    if (error instanceof InvalidPlatformOptionError) {
      throw new UsageError(`${OPTION_NAMES[error.option] ?? error.option} ${error.reason}`);
    }
    if (!(error instanceof PlatformError)) throw error;
    throw new CommandFailedError(inWords(error, token !== undefined), { cause: error });
  } finally {
    platform?.close();
    if (platform?.hasAcceptedStale === true) {
      console.error('corral: the platform cannot reach the ensemble; this is its last known state, which may be stale');
    }
  }
}

/** The token of a file is a function, which follows a replaced file. */
export function tokenOf({ tokenFile }: PlatformOptions): string | (() => string) | undefined {
  if (tokenFile === undefined) return process.env['CORRAL_TOKEN']?.trim() || undefined;
  try {
    return tokenFromFile(tokenFile);
  } catch (error) {
    const { option, reason } = error as InvalidPlatformOptionError;
    if (option === 'token') throw new UsageError(`${OPTION_NAMES[option]} ${reason}`);
    // The name is left out, in case it is the token.
    throw new CommandFailedError('failed to read the file of --token-file; it must be a text file with the token');
  }
}

function inWords(error: PlatformError, hasToken: boolean): string {
  if (error instanceof PlatformProblemError && error.kind === 'unauthenticated') {
    return hasToken
      ? `${error.url} rejected the token: ${error.message}; check CORRAL_TOKEN or --token-file`
      : `${error.url} requires a token; set CORRAL_TOKEN, or use --token-file`;
  }
  if (error.message.endsWith('last known state')) return `${error.message}; --read-only accepts that`;
  if (!(error instanceof PlatformUnreachableError)) return error.message;
  const isUntrusted = /self.signed|unable to (verify|get)/.test(error.message);
  return `${error.message}; ${isUntrusted ? 'give the certificate of its CA with --ca-file or CORRAL_CA_FILE' : 'check --url or CORRAL_URL'}`;
}
