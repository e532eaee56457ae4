import { InvalidIdentityInputError } from './errors.js';

/** A path segment of a SPIFFE ID. The specification allows no percent-encoding. */
const SEGMENT = /^(?!\.{1,2}$)[A-Za-z0-9._-]{1,255}$/;

/** @throws InvalidIdentityInputError if the name cannot be part of a SPIFFE ID */
export function spiffeIdOf(trustDomain: string, service: string): string {
  if (SEGMENT.test(service)) return `spiffe://${trustDomain}/service/${service}`;
  throw new InvalidIdentityInputError('service', 'must be 1 to 255 of A-Z a-z 0-9 . _ - to have a SPIFFE ID');
}
