import type { Duplex } from 'node:stream';
import type { SecureContextOptions } from 'node:tls';
import { InvalidPlatformOptionError } from './errors.js';
import type { PlatformTimers } from './timers.js';

export type TlsFiles = Pick<SecureContextOptions, 'ca' | 'cert' | 'key'>;

export interface PlatformClientOptions {
  /** Platforms of one ensemble, such as `https://corral-1:8181`. They are tried in order. */
  readonly urls: readonly string[];
  /** Try the `urls` in a random order, so that a fleet spreads over the platforms, also when one fails. Default: false. */
  readonly startsAtRandom?: boolean | undefined;
  /**
   * The bearer token, or a function that returns it. A function is called for every request and every reconnection of a stream; see
   * `tokenFromFile`.
   */
  readonly token?: string | (() => string) | undefined;
  /** A private CA, and a client certificate if the platforms require one. A function is called for every request, so that they can be rotated. */
  readonly tls?: TlsFiles | (() => TlsFiles) | undefined;
  /** Accept the last known state from a platform that cannot reach the ensemble. Default: false. */
  readonly acceptStale?: boolean | undefined;
  /** How long to keep retrying while platforms are rate-limited or have no ensemble. Default: 10000. */
  readonly retryMs?: number | undefined;
  /** Measures every timeout and pause. Default: the clock of this process. */
  readonly timers?: PlatformTimers | undefined;
  /** Numbers from 0 to 1, for jitter and for the choice of another platform. Default: `Math.random`. */
  readonly random?: (() => number) | undefined;
  /**
   * Opens a connection in place of TCP and TLS. A stream that is not connected yet has `connecting` set, and emits `connect` or `error`,
   * as a `net.Socket` does.
   */
  readonly createConnection?: ((target: { readonly host: string; readonly port: number }) => Duplex) | undefined;
}

export const isToken = (text: string): boolean => /^[!-~]+$/.test(text);

export function checkToken(text: string): string {
  if (isToken(text)) return text;
  throw new InvalidPlatformOptionError('token', 'must be one word of printable ASCII characters');
}

/**
 * Validates the options, and returns the URLs without a trailing slash. Errors do not quote invalid values, because those may hold a
 * secret.
 */
export function checkOptions({ token, urls }: PlatformClientOptions): string[] {
  if (typeof token === 'string') checkToken(token);
  if (urls.length === 0) throw new InvalidPlatformOptionError('urls', 'must name a platform');
  return urls.map((text) => {
    const url = URL.canParse(text) ? new URL(text) : undefined;
    if (url === undefined || !['http:', 'https:'].includes(url.protocol)) {
      throw new InvalidPlatformOptionError('urls', 'must begin with http:// or https://, as in https://corral-1:8181');
    }
    if (url.username + url.password + url.search + url.hash !== '') {
      throw new InvalidPlatformOptionError('urls', 'must not contain credentials, a query or a fragment');
    }
    return url.href.replace(/\/+$/, '');
  });
}
