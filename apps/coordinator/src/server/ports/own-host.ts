/**
 * Returns the name of this member's machine. Clients name their machines by the same rules in `@corral/recipes`, which a server may not
 * import.
 */
import { hostname, networkInterfaces } from 'node:os';

export function ownHostName(): string {
  return process.env['CORRAL_HOST_NAME'] || hostname();
}

/** Returns the addresses by which other machines may know this one, which excludes loopback and link-local addresses. */
export function ownHostAddresses(): string[] {
  try {
    return Object.values(networkInterfaces())
      .flatMap((entries) => entries ?? [])
      .filter(({ address, internal }) => !internal && !/^(?:fe80:|169\.254\.)/i.test(address))
      .map(({ address }) => address);
  } catch {
    // A sandbox, such as systemd's RestrictAddressFamilies, may forbid the query.
    return [];
  }
}
