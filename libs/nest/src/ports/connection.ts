import type { ConnectionState, HostAddress } from '@corral/client';
import type { HostClock } from '@corral/client/internal';

/** What the health indicator reads of a connection. */
export interface ConnectionStatus {
  readonly state: ConnectionState;
  /** Why the servers have refused this process for good, as with wrong credentials. No outage explains that. */
  readonly refusal?: string | undefined;
}

/**
 * The connection of the application to Corral. This class and the others in this folder are all that the module's features require of
 * it. They name no session and no znode, so that they can also be provided through a platform.
 */
export abstract class Connection implements ConnectionStatus {
  abstract readonly state: ConnectionState;
  abstract readonly refusal: string | undefined;
  abstract readonly clock: HostClock;
  /** The route to these servers decides which address of this machine is registered. */
  abstract readonly servers: readonly HostAddress[];
  /** Ends the registrations and pools, and then the connection, unless the application has provided that itself. */
  abstract close(): Promise<void>;
}
