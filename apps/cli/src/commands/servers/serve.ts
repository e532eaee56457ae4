import { type DefineCommand, notes } from '../../command-line/command-table.js';
import { CommandFailedError } from '../../command.js';

const DESCRIPTION = `Run a server in the foreground. Without a file, it listens for clients at
127.0.0.1:2181 and for admins at 127.0.0.1:8180, and keeps its data in ./data. It
also runs a platform, with HTTP at 127.0.0.1:8181 and gRPC at 127.0.0.1:8182. With
a corral.yaml it does so if platform.enabled is true. With a host's directory
from "corral cluster", it runs that host's member and platform.

SIGTERM and SIGINT shut it down gracefully; a second signal exits immediately.`;

/** `corral serve [FILE]` */
export const serve: DefineCommand = (command) =>
  command
    .description(DESCRIPTION)
    .argument('[file]', "a host's directory, a corral.yaml, or ZooKeeper's zoo.cfg")
    .option('--insecure', 'allow ports on the network without authentication or TLS [CORRAL_INSECURE]')
    .addHelpText('after', notes({ examples: ['corral serve', 'corral serve zoo.cfg'] }))
    .action(async (file, { insecure }) => {
      requireSupportedSystem();
      if (insecure) process.env['CORRAL_INSECURE'] = 'true';
      const { runServer } = await import('./run-server.js');
      await runServer(file);
    });

/**
 * A member makes new files durable by syncing their directory, which Windows does not allow.
 * `config/release/check-system.js` calls this function too.
 * @throws CommandFailedError on native Windows
 */
export function requireSupportedSystem(): void {
  if (process.platform !== 'win32') return;
  throw new CommandFailedError(
    'the server does not run on native Windows; use WSL 2 or the container image (see docs/guide/install.md#supported-systems)',
  );
}
