import type { ConnectionState, HostAddress } from '@corral/client';
import type { HostClock } from '@corral/timing';

/** What the health indicator reads of a connection. */
export interface ConnectionStatus {
  readonly state: ConnectionState;
  /** Why the servers have permanently refused this process, for example because of wrong credentials. An outage never sets this field. */
  readonly refusal?: string | undefined;
}

/**
 * The connection of the application to Corral. The module's features use Corral only through this class and the others in this folder.
 * These classes mention no session and no znode, so that a platform can provide them too.
 */
export abstract class Connection implements ConnectionStatus {
  abstract readonly state: ConnectionState;
  abstract readonly refusal: string | undefined;
  abstract readonly clock: HostClock;
  /** The route to these servers decides which address of this machine is registered. */
  abstract readonly servers: readonly HostAddress[];
  /** Ends the registrations and pools. Then it closes the connection, unless the application provided the connection itself. */
  abstract close(): Promise<void>;
}
