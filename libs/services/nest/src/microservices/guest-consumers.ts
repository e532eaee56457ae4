/**
 * A guest reads the team's configuration, and with it the address of the team's broker. A broker gives each message to one consumer, so a
 * guest that consumed would take the team's messages. The address cannot show whose broker it is, because a tunnel also ends on loopback.
 */
import { mayConsume } from '@corral/sdk/internal';
import { log } from '../nest-logging.js';
import { protocolOf } from './transport-servers.js';
import type { Server } from './types.js';

export function logIdle(transport: string): void {
  const remedy = 'give this process a broker of its own, and set CORRAL_GUEST=consumer';
  log('warn', 'a guest takes no messages from a broker', { transport, remedy });
}

/** A custom transport counts as a broker's. This function must be called before anything else wraps `listen`. */
export function idleIfGuest(server: Server): void {
  if (mayConsume() || protocolOf(server) !== undefined) return;
  server.listen = (callback: () => unknown): unknown => {
    logIdle(server.constructor.name);
    return callback();
  };
}
