/** Planned changes of the leader, as `corral members lead` makes them. */
import { Client } from '@corral/client';
import { transferLeadership } from '@corral/client/internal';
import { digestOf, type ProcessEnsemble } from '../../../harness/index.js';
import { eventually } from './eventually.js';

/** `changeLeader` needs this line in every member's `zoo.cfg`. */
export const SUPERUSER_LINE = `DigestAuthenticationProvider.superDigest=${digestOf('super', 'secret')}`;

/** A superuser's client, connected to one member. */
export function operatorAt(ensemble: ProcessEnsemble, id: number): Promise<Client> {
  return Client.connect({ connect: `127.0.0.1:${ensemble.clientPort(id)}`, auth: 'digest:super:secret' });
}

/** Transfers the leadership to another member, and returns when that one leads. */
export async function changeLeader(ensemble: ProcessEnsemble, from: number, to: number): Promise<void> {
  const operator = await operatorAt(ensemble, from);
  await transferLeadership(operator, to);
  await operator.close();
  await eventually('the other member leads', async () => (await ensemble.mode(to)) === 'leader');
}
