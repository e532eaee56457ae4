/**
 * A rotation is a schedule that is written once. Every platform then follows it by its clock, with or without the ensemble.
 *
 * A workload gets the trust bundle with each certificate. So one lifetime after a root was added, every workload with a valid certificate trusts
 * it, even one that was disconnected for part of that time. Only then does the new root sign. One lifetime later, the old root's last
 * certificate has expired, and it leaves the bundle.
 */
import { RotationConflictError } from './errors.js';
import { CLOCK_SKEW_MS, type Issuer } from './issuer.js';

/** An issuer's place in the schedule. In a list, `signsFromMs` ascends, and only the last one has no `trustedUntilMs`. */
export interface Authority extends Issuer {
  readonly signsFromMs: number;
  readonly trustedUntilMs?: number;
}

export interface RotationTerms {
  readonly nowMs: number;
  readonly lifetimeMs: number;
}

export function trustedAt(authorities: readonly Authority[], nowMs: number): readonly Authority[] {
  return authorities.filter(({ trustedUntilMs = Infinity }) => nowMs < trustedUntilMs);
}

/** A platform whose clock is behind the writer's may see no authority as started; the oldest one signs then. */
export function signingAt(authorities: readonly Authority[], nowMs: number): Authority {
  return authorities.findLast(({ signsFromMs }) => signsFromMs <= nowMs) ?? authorities[0]!;
}

/** When the signer or the bundle changes next; `Infinity` if never. */
export function nextStepMs(authorities: readonly Authority[], nowMs: number): number {
  const times = authorities.flatMap(({ signsFromMs, trustedUntilMs = Infinity }) => [signsFromMs, trustedUntilMs]);
  return Math.min(...times.filter((timeMs) => timeMs > nowMs));
}

/** The schedule that hands over to `next` without a failed handshake. @throws RotationConflictError */
export function rotated(authorities: readonly Authority[], next: Issuer, terms: RotationTerms): readonly Authority[] {
  const { lifetimeMs, nowMs } = terms;
  const trusted = trustedAt(authorities, nowMs);
  const current = trusted.at(-1)!;
  if (current.id === next.id) return trusted;
  if (current !== signingAt(trusted, nowMs)) {
    const until = new Date(current.signsFromMs).toISOString();
    throw new RotationConflictError(`a rotation is in progress until ${until}; wait for it, or force this one`);
  }
  const waitMs = lifetimeMs + Math.min(CLOCK_SKEW_MS, lifetimeMs / 10);
  const hasSameRoot = current.chain.at(-1) === next.chain.at(-1);
  // No certificate outlives its issuer: if that expires soon, workloads need the new one in time to renew.
  const signsFromMs = hasSameRoot ? nowMs : Math.max(nowMs, Math.min(nowMs + waitMs, current.expiresAtMs - waitMs / 2));
  if (next.expiresAtMs < signsFromMs + lifetimeMs) {
    const needed = new Date(signsFromMs + lifetimeMs).toISOString();
    throw new RotationConflictError(`the new CA expires too soon; it must be valid until ${needed}`);
  }
  return [
    ...trusted.slice(0, -1).filter(({ id }) => id !== next.id),
    { ...current, trustedUntilMs: Math.ceil(signsFromMs + waitMs) },
    { ...next, signsFromMs: Math.ceil(signsFromMs) },
  ];
}
