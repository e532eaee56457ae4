import { describeSystemError, formatHost } from '@corral/primitives';
import { once } from 'node:events';
import type { Server } from 'node:net';

/** @throws AgentSetupError */
export async function listen(server: Server, address: Address): Promise<void> {
  try {
    await once(server.listen(address.port, address.host), 'listening');
  } catch (cause) {
    throw new AgentSetupError(
      `failed to listen: ${describeSystemError(cause, formatHost(address)) ?? (cause as Error).message}`,
      { cause },
    );
  }
}

export interface Address {
  readonly host: string;
  readonly port: number;
}

/** Reads `host:port` or `[::1]:port`. The host has no character that needs quoting in a connection string. */
export function parseAddress(text: string | undefined): Address | undefined {
  const [, name, ipv6, port] = /^(?:(\w[\w.-]*)|\[([\da-fA-F:.]+)\]):(\d{1,5})$/.exec(text ?? '') ?? [];
  const host = name ?? ipv6;
  return host === undefined || Number(port) < 1 || Number(port) > 65_535 ? undefined : { host, port: Number(port) };
}

/** @throws if the candidate has no usable address */
export function addressOf({ address, id }: { readonly id: string; readonly address?: string }): Address {
  const parsed = parseAddress(address);
  if (parsed === undefined) throw new Error(`${id} has no address of the form HOST:PORT`);
  return parsed;
}

/** The agent cannot start. The message names the cause and the remedy. */
export class AgentSetupError extends Error {
  override readonly name = 'AgentSetupError';
}
