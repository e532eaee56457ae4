import { hostIn } from '@corral/registry/internal';
import type { IncomingMessage } from 'node:http';
import { isIP } from 'node:net';

const plain = (address: string): string => address.replace(/^::ffff:/i, '');

/**
 * Returns the address of a request's caller. Each proxy appends the address of its own peer to `X-Forwarded-For`, and the caller may have
 * written anything before that. So the list is read from its end, and only for as long as its entries come from trusted proxies.
 */
export function callerAddressOf(
  { headers, socket }: IncomingMessage,
  proxies: Pick<Set<string>, 'has'> | undefined,
): string {
  let address = plain(socket.remoteAddress ?? '');
  const forwarded = proxies && (headers['x-forwarded-for'] as string | undefined);
  for (const entry of forwarded?.split(',').reverse() ?? []) {
    // Some proxies add the port.
    const next = plain(isIP(entry.trim()) === 0 ? hostIn(entry.trim())! : entry.trim());
    if (isIP(address) === 0 || !proxies!.has(address) || isIP(next) === 0) break;
    address = next;
  }
  return address;
}
