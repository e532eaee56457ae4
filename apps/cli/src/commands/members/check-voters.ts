import type { Client } from '@corral/client';
import type { EnsembleServer } from '@corral/model';
import { sendFourLetterWord } from '@corral/net';
import { CommandFailedError } from '../../command.js';
import { connectOptionsOf, tlsOf } from '../../ensemble/connect-options.js';
import type { ConnectionOptions } from '../../ensemble/connection-options.js';

/**
 * Checks that a majority of the new voters answers. The leader itself takes a member that stands still for one that follows, until it has timed out. A
 * change that needs its vote would leave the ensemble without a leader until it returns.
 * @throws CommandFailedError that names the silent members
 */
export async function checkVoters(
  client: Client,
  after: readonly EnsembleServer[],
  options: ConnectionOptions,
): Promise<void> {
  const { memberAddresses } = await import('@corral/platform/internal');
  const configuration = Buffer.from((await client.getConfig()).data).toString();
  const addresses = memberAddresses(configuration, connectOptionsOf(options).connect);
  const tls = tlsOf(options);
  const isSilent = async ({ id }: EnsembleServer): Promise<boolean> => {
    const address = addresses.find((each) => each.id === id);
    if (address?.port === undefined) return false;
    const reply = await sendFourLetterWord(address.host, address.port, 'srvr', tls);
    // One that has ended is known to the leader. One whose port cannot be reached from here may be well.
    return reply.kind === 'silent' && reply.isFrozen === true;
  };
  const voters = after.filter(({ role }) => role === 'participant');
  const answers = await Promise.all(voters.map(isSilent));
  const silent = voters.filter((_, at) => answers[at]).map(({ id }) => id);
  if (silent.length === 0 || voters.length - silent.length > voters.length / 2) return;
  const all = voters.map(({ id }) => id).join(', ');
  throw new CommandFailedError(
    `nothing was changed: a majority of the members ${all} has to answer, and ${silent.join(', ')} does not`,
  );
}
