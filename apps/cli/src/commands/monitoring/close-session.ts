import { type Command, InvalidArgumentError } from '@commander-js/extra-typings';
import { localAuthor } from '@corral/api/internal';
import { UnimplementedError, UnknownSessionError } from '@corral/client';
import { endSession } from '@corral/client/internal';
import { formatSessionId, type SessionId, sessionIdOf } from '@corral/primitives';
import { Journal } from '@corral/recipes/internal';
import { CommandFailedError } from '../../command.js';
import { notes } from '../../command-line/help-text.js';
import { connected } from '../../ensemble/connection-options.js';
import { withClient } from '../../ensemble/with-client.js';

const DESCRIPTION = `Close the session of another client. Its ephemeral znodes are deleted, and with
them its locks and registrations; it begins a new session. Requires a Corral member and the admin
permission on /zookeeper.`;

/** `corral session close ID` */
export function defineClose(group: Command): void {
  connected(group.command('close'))
    .summary('close the session of another client')
    .description(DESCRIPTION)
    .argument('<session>', 'its id, as "corral session list" prints it', parseSession)
    .addHelpText('after', notes({ examples: ['corral session close 0x10000abcd0000'] }))
    .action((id, options) =>
      withClient(options, async (client) => {
        try {
          await endSession(client, id);
          const journal = new Journal(client, (error) =>
            console.error(`corral: the journal lacks the change: ${String(error)}`),
          );
          journal.record({ kind: 'session', name: formatSessionId(id), text: 'closed the session' }, localAuthor());
          await journal.flush();
        } catch (error) {
          if (error instanceof UnknownSessionError) {
            throw new CommandFailedError(`there is no session ${formatSessionId(id)}`, { cause: error });
          }
          if (!(error instanceof UnimplementedError)) throw error;
          throw new CommandFailedError('Apache ZooKeeper cannot close the session of another client', { cause: error });
        }
      }),
    );
}

function parseSession(text: string): SessionId {
  if (/^0x[\da-f]{1,16}$/i.test(text)) return sessionIdOf(BigInt(text));
  throw new InvalidArgumentError('It must be an id such as 0x10000abcd0000.');
}
