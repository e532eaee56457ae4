/** The token of this browser tab. It is forgotten with the tab, and never part of a URL. */

const KEY = 'corral.token';
const listeners = new Set<() => void>();
const REFUSED = 'corral.refused';

/** `undefined`: not signed in, which is enough while authentication is off. */
export function currentToken(): string | undefined {
  return sessionStorage.getItem(KEY) ?? undefined;
}

/** Signs in with a token, or out without one. */
export function setToken(token: string | undefined): void {
  if (token === undefined) sessionStorage.removeItem(KEY);
  else sessionStorage.setItem(KEY, token);
  for (const listener of listeners) listener();
}

/** Replaces the token of the same user, without disturbing the page. */
export function renewToken(token: string): void {
  sessionStorage.setItem(KEY, token);
}

/** Reports that the platform has refused the token, as it does after a revocation. */
export const tellRefused = (): void => void dispatchEvent(new Event(REFUSED));

export function onRefused(listener: () => void): () => void {
  addEventListener(REFUSED, listener);
  return () => removeEventListener(REFUSED, listener);
}

/** Calls the listener after every sign-in and sign-out, until the function that comes back is called. */
export function onTokenChange(listener: () => void): () => void {
  listeners.add(listener);
  return () => listeners.delete(listener);
}
