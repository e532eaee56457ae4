import type { Client } from '@corral/client';
import { checkClient } from '@corral/client/internal';
import type { HostClock } from '@corral/timing';

/** The clock of the host that a client runs on, unless the caller has passed another as an option. */
export function clockOf(client: Pick<Client, 'lifetime'>, option?: HostClock): HostClock {
  return option ?? checkClient(client).lifetime.host.clock;
}
