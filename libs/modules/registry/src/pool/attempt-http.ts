import { unlessAborted } from '@corral/timing';
import { limitConnecting } from './connect-limit.js';
import { discard, isClientError, isServerError, wasNotSent } from './http.js';
import { watchRedirects } from './redirects.js';
import type { Attempt, AttemptLimits } from './try-instances.js';

/** HTTP allows a client to repeat any request that has this status, because the server has not acted on it. */
export const MISDIRECTED = 421;

/** Runs `send`, which makes an HTTP request to the origin with any client, and says how that has ended. */
export async function attemptHttp<T>(
  origin: string,
  send: () => T | Promise<T>,
  { hasAlternative, signal }: AttemptLimits,
): Promise<Attempt<T>> {
  const redirects = watchRedirects(origin);
  const endLimit = limitConnecting(origin, () => !redirects.hasRedirected && hasAlternative());
  const isMisdirected = (response: unknown): boolean =>
    !redirects.hasRedirected && (Object(response) as { status?: unknown }).status === MISDIRECTED;
  try {
    const value = await unlessAborted(Promise.resolve(send()), signal);
    const isFailure = isServerError(value);
    return {
      answer: { value },
      error: isFailure ? new Error(`status ${value.status}`) : undefined,
      isFailure,
      isMisdirected: isMisdirected(value),
      discard: () => discard(value),
    };
  } catch (error) {
    return {
      error,
      isFailure: !isClientError(error),
      isUnsent: wasNotSent(error) && !redirects.hasRedirected,
      isMisdirected: isMisdirected((Object(error) as { response?: unknown }).response),
    };
  } finally {
    endLimit();
    redirects.end();
  }
}
