/** Which of a provider's tokens the console sends, and when it renews that one. */

const MARGIN_MS = 60_000;
/** Timers overflow after 24 days. */
const DELAY_MS_MAX = 86_400_000;

interface Claims {
  readonly aud?: unknown;
  readonly exp?: number;
  readonly iat?: number;
}

/** The access token if it is meant for the platform. Many providers issue opaque ones; then the ID token serves. */
export function tokenOf(
  {
    access_token: access,
    id_token: identity = access,
  }: { readonly access_token: string; readonly id_token?: string | undefined },
  audience: string,
): string {
  return [claimsOf(access).aud].flat().includes(audience) ? access : identity;
}

/**
 * A minute before the token expires, or after half of a short life. A provider's `expires_in` is no guide: it describes the access token
 * alone. `isNew`: it was issued just now, so the browser's clock, which may be wrong, is not needed.
 */
export function renewalDelayMs(
  token: string,
  { isNew, nowMs }: { readonly isNew: boolean; readonly nowMs: number },
): number | undefined {
  const { exp, iat = nowMs / 1000 } = claimsOf(token);
  if (exp === undefined) return undefined;
  const lifetimeMs = (exp - iat) * 1000;
  const leftMs = isNew ? lifetimeMs : exp * 1000 - nowMs;
  return Math.min(Math.max(leftMs - Math.min(MARGIN_MS, lifetimeMs / 2), isNew ? 1000 : 0), DELAY_MS_MAX);
}

function claimsOf(token: string): Claims {
  try {
    return { ...(JSON.parse(atob(token.split('.')[1]!.replaceAll('-', '+').replaceAll('_', '/'))) as Claims) };
  } catch {
    return {};
  }
}
