import { CommandFailedError } from '../command.js';

/**
 * A member makes new files durable by syncing their directory, which Windows does not allow.
 * @throws CommandFailedError on native Windows
 */
export function requireSupportedSystem(): void {
  if (process.platform !== 'win32') return;
  throw new CommandFailedError(
    'the server does not run on native Windows; use WSL 2 or the container image (see docs/guide/install.md#supported-systems)',
  );
}
