import type { HostAddress } from '@corral/client';
import { isLoopback } from '@corral/primitives';
import { addressTowards, ownHostAddresses } from '@corral/recipes/internal';
import { isIP } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { DEFAULT_SERVER, variablesOf } from '../../ensemble/connection-options.js';
import { type PlatformOptions, platformUrlsOf } from '../../platform/platform-options.js';

const LOOKUP_MS_MAX = 2000;
const DISCARD_PORT = 9;

function serversOf(options: PlatformOptions): HostAddress[] {
  const servers =
    platformUrlsOf(options) ?? (options.server ?? (variablesOf(options)['CORRAL_SERVER'] || DEFAULT_SERVER)).split(',');
  return servers.flatMap((server) => {
    const [, ipv6, host = ipv6] = /^(?:\w+:\/\/)?(?:\[([^\]]+)\]|([^:/]+))/.exec(server.trim()) ?? [];
    return host === undefined ? [] : { host, port: DISCARD_PORT };
  });
}

export const namesOnlyLoopback = (options: PlatformOptions): boolean =>
  serversOf(options).every(({ host }) => isLoopback(host));

/** Whether a command reaches all its servers by loopback, so that there is probably only one machine. */
export async function isAllLocal(options: PlatformOptions): Promise<boolean> {
  const others = serversOf(options).filter(({ host }) => !isLoopback(host));
  return others.length === 0 || (others.every(({ host }) => isIP(host) === 0) && isLoopback(await ownAddress(options)));
}

/** The local address of the route to the servers that a command uses. */
export async function ownAddress(options: PlatformOptions): Promise<string> {
  const found = await Promise.race([
    // The program has not started yet, so nothing shows where it will listen.
    addressTowards(serversOf(options), { mayListenOnLoopback: true }),
    sleep(LOOKUP_MS_MAX, undefined, { ref: false }),
  ]);
  // During an outage the server's name may not resolve.
  return found ?? ownHostAddresses().find((address) => !address.includes(':')) ?? '127.0.0.1';
}
