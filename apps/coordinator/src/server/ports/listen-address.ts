/** Addresses that a server listens on, as people write them and as Node takes them. */

const EVERY_ADDRESS: ReadonlySet<string> = new Set(['0.0.0.0', '::']);

/**
 * The host to give to Node. `undefined`: every address of this machine, IPv4 and IPv6. Java, and so ZooKeeper, takes 0.0.0.0 for both
 * families too, and does without IPv6 where there is none.
 */
export function listenHostOf(address: string): string | undefined {
  return EVERY_ADDRESS.has(address) ? undefined : address;
}

/** Where a member listens for others. One with several addresses, as `a:2888:3888|b:2888:3888`, is reached at each of them. */
export function memberListenHostOf(hosts: readonly string[]): string | undefined {
  return hosts.length === 1 ? listenHostOf(hosts[0]!) : undefined;
}

/** Returns the host at which a program on this machine reaches a server that listens on `address`. */
export function localHostOf(address: string): string {
  return EVERY_ADDRESS.has(address) ? '127.0.0.1' : address;
}

/** `host:port`, with IPv6 addresses in brackets. */
export function placeOf(address: string, port: number): string {
  return `${address.includes(':') ? `[${address}]` : address}:${port}`;
}
