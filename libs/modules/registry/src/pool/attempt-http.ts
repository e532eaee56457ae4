import { unlessAborted } from '@corral/timing';
import { subscribe } from 'node:diagnostics_channel';
import type { Socket } from 'node:net';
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

// Limits the time in which a call connects. A host that has vanished refuses nothing, so the call would otherwise wait for its whole
// timeout. Neither `fetch` nor axios has such a limit, so it acts on the sockets that they open.

/** This limit leaves time to repeat one lost packet, which TCP does after a second. */
export const CONNECT_MS_MAX = 1500;

/** The open attempts for each `HOST:PORT`. Each is a function that tells whether its call has another instance to try. */
const attempts = new Map<string, Set<() => boolean>>();
let isSubscribed = false;

/** Limits connections to the host and port of the URL, until the returned function is called. */
export function limitConnecting(url: string, hasAlternative: () => boolean): () => void {
  const target = url.replace(/^\w+:\/\/|[[\]]/g, '').toLowerCase();
  if (!isSubscribed) subscribe('net.client.socket', watchSocket);
  isSubscribed = true;
  const open = attempts.get(target) ?? new Set();
  attempts.set(target, open.add(hasAlternative));
  return () => {
    open.delete(hasAlternative);
    if (open.size === 0) attempts.delete(target);
  };
}

function watchSocket(message: unknown): void {
  if (attempts.size === 0) return;
  const { socket } = message as { readonly socket: Socket };
  let name: string | undefined;
  socket.once('lookup', (_error, _address, _family, host) => (name = host));
  socket.once('connectionAttempt', (address: string, port: number) => {
    const target = `${name ?? address}:${port}`;
    if (!attempts.has(target)) return;
    // After a blocked event loop, timers run before the connections that have succeeded meanwhile are seen.
    const timer = setTimeout(() => setImmediate(() => giveUp(socket, target)), CONNECT_MS_MAX).unref();
    socket.once('connect', () => clearTimeout(timer));
  });
}

/** A slow instance is better than none, so the calls keep waiting if they have no alternative. */
function giveUp(socket: Socket, target: string): void {
  const open = [...(attempts.get(target) ?? [])];
  if (!socket.connecting || !open.some((hasAlternative) => hasAlternative())) return;
  const error = new Error(`no connection to ${target} within ${CONNECT_MS_MAX} ms`);
  socket.destroy(Object.assign(error, { code: 'ETIMEDOUT', syscall: 'connect' }));
}
