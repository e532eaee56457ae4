/** Asks the operating system for the local address of the route to the ensemble. */
import { createSocket } from 'node:dgram';
import { lookup } from 'node:dns/promises';
import type { HostAddress } from '@corral/client';
import { isLoopback } from '@corral/primitives';
import { ownHostAddresses } from './process-identity.js';

/** Debian gives this address to the machine's own name, which other machines resolve to a real one. */
const OWN_NAME_ADDRESS = '127.0.1.1';

/**
 * Returns the local address of the route to the first host on another machine. It is loopback only if Corral runs on this machine alone,
 * and `undefined` if no host can be resolved or routed to. Connecting a datagram socket chooses the route and sends nothing.
 *
 * If Corral is reached only by the machine's own name, the result is an outward address, unless the program `mayListenOnLoopback` alone.
 */
export async function addressTowards(
  hosts: readonly HostAddress[],
  { mayListenOnLoopback = false } = {},
  system = { routeTo, ownHostAddresses },
): Promise<string | undefined> {
  let local: string | undefined;
  let outward: string | undefined;
  for (const { host, port } of hosts) {
    try {
      const { address, own } = await system.routeTo({ host, port });
      if (!isLoopback(own)) return own;
      local ??= own;
      if (address === OWN_NAME_ADDRESS && host !== address)
        outward = system.ownHostAddresses().find((each) => !each.includes(':'));
    } catch {
      // No name or no route: the next host may have both.
    }
  }
  return mayListenOnLoopback ? local : (outward ?? local);
}

async function routeTo({ host, port }: HostAddress): Promise<Readonly<Record<'address' | 'own', string>>> {
  const { address, family } = await lookup(host);
  const socket = createSocket(family === 6 ? 'udp6' : 'udp4');
  const own = await new Promise<string>((resolve, reject) => {
    socket.once('error', reject);
    socket.connect(port, address, (error?: Error) => (error ? reject(error) : resolve(socket.address().address)));
  }).finally(() => socket.close());
  return { address, own };
}
