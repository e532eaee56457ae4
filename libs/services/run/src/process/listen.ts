import { describeSystemError } from '@corral/primitives';
import { once } from 'node:events';
import type { Server } from 'node:net';
import { type Address, formatAddress } from './address.js';
import { AgentSetupError } from './setup-error.js';

/** @throws AgentSetupError */
export async function listen(server: Server, address: Address): Promise<void> {
  try {
    await once(server.listen(address.port, address.host), 'listening');
  } catch (cause) {
    throw new AgentSetupError(
      `failed to listen: ${describeSystemError(cause, formatAddress(address)) ?? (cause as Error).message}`,
      { cause },
    );
  }
}
