/**
 * Returns how long after its issue a certificate should be renewed, which is shortly before half of its lifetime. The jitter spreads out
 * workloads that started together.
 */
export function renewalDelayMs(
  { expiresAtMs, issuedAtMs }: { readonly expiresAtMs: number; readonly issuedAtMs: number },
  random: number = Math.random(),
): number {
  // Lifetimes shrink as the CA's own expiry approaches.
  return Math.max(1000, (expiresAtMs - issuedAtMs) * (0.4 + 0.1 * random));
}
