import { Client } from '@corral/client';
import { memberAddresses } from '@corral/platform/internal';
import { formatHost } from '@corral/primitives';
import { connectOptionsOf } from './connect-options.js';
import type { ConnectionOptions } from './connection-options.js';
import { withClient } from './with-client.js';

/** A member, and a client that is connected to it alone. */
export interface MemberClient {
  /** `host:port` */
  readonly address: string;
  readonly client: Client;
}

/**
 * Runs with a client for each member of the ensemble, also of those that `--server` does not name, and with one that is connected already. A client connects
 * once its member answers.
 */
export function withMemberClients<T>(
  options: ConnectionOptions,
  run: (members: readonly MemberClient[], known: Client) => Promise<T>,
): Promise<T> {
  return withClient(options, async (known) => {
    const target = connectOptionsOf(options);
    const members = (await addressesOf(known, target.connect)).map((address): MemberClient => ({
      address,
      client: new Client({ ...target, connect: address, followMembers: false }).start(),
    }));
    try {
      return await run(members, known);
    } finally {
      await Promise.allSettled(members.map(({ client }) => client.close()));
    }
  });
}

/** Where the members serve clients, as `host:port`, as far as that is known. `connect` is what the client has connected by. */
export async function addressesOf(client: Client, connect: string): Promise<string[]> {
  const configuration = (await client.getConfig()).data.toString();
  return memberAddresses(configuration, connect).flatMap(({ host, port }) =>
    port === undefined ? [] : formatHost({ host, port }),
  );
}
